import assert from 'node:assert/strict'
import { test } from 'node:test'
import { counted } from './wording.ts'

test('only a count of one has the singular', () => {
  const counts = [0, 1, 2, 1001].map((count) => counted(count, 'event'))
  assert.deepEqual(counts, ['0 events', '1 event', '2 events', '1\u202f001 events'])
  assert.equal(counted(1, 'row is', 'rows are'), '1 row is')
  assert.equal(counted(2, 'row is', 'rows are'), '2 rows are')
})
