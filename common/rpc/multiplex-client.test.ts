import assert from 'node:assert/strict'
import { test } from 'node:test'
import { inBatches } from './multiplex-client.ts'

test('requests of one event-loop turn are batched into a message well below the size limit', () => {
  const sizes = (items: number[]) =>
    inBatches(items, { bytesOf: (item) => item }).map(({ length }) => length)
  assert.deepEqual(sizes([10, 10, 10]), [3])
  assert.deepEqual(sizes(Array(257).fill(10)), [256, 1])
  assert.deepEqual(sizes(Array(5).fill(600_000)), [1, 1, 1, 1, 1])
  assert.deepEqual(sizes(Array(5).fill(400_000)), [2, 2, 1])
  assert.deepEqual(sizes([]), [])
})
