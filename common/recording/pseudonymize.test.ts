import assert from 'node:assert/strict'
import { Readable } from 'node:stream'
import { text } from 'node:stream/consumers'
import { test } from 'node:test'
import { pseudonymize } from './pseudonymize.ts'

test('pseudonymizing a recorded trace replaces a picture’s hash with the same pseudonym everywhere, including in If-Match conditions', async () => {
  const line = JSON.stringify([{ sha256: 'f1' }, { ifMatch: ['f2', 'f1'] }, { ifMatch: '*' }])
  const replaced = await text(pseudonymize(Readable.from([Buffer.from(`${line}\n`)])))
  assert.deepEqual(JSON.parse(replaced), [
    { sha256: 'aa' },
    { ifMatch: ['ab', 'aa'] },
    { ifMatch: '*' },
  ])
})
