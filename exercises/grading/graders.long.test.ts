import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { temporaryFolder } from '../../test/support/leftovers.ts'
import { sample } from '../test/samples.ts'
import { gradeAll } from './graders.ts'

test('a file that hangs without a loop gets an error at the deadline, and the others their verdicts', async () => {
  const folder = temporaryFolder('graders-')
  const { source } = sample('elections-plain')
  const hangs = `${source}\nAtomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)`
  const jobs = [hangs, source].map((text, at) => {
    const path = join(folder, `${at}.js`)
    writeFileSync(path, text)
    return { exercise: 'elections', path, seed: 0, effort: 1, command: '' }
  })
  const grades = await Promise.all(gradeAll(join(import.meta.dirname, '../cli.js'), jobs))
  assert.deepEqual(
    grades.map(({ verdict, message }) => [verdict, message]),
    [
      ['error', 'A stage has not ended within 120 s.'],
      ['passed', null],
    ],
  )
})
