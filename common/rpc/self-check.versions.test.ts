import assert from 'node:assert/strict'
import { test } from 'node:test'
import { checkPrivateFields } from './self-check.ts'

test('grpc-js and Node.js have every private field that this project reads, on both ends of a real call', async () => {
  assert.equal(await checkPrivateFields(), '')
})
