import assert from 'node:assert/strict'
import { test } from 'node:test'
import { inBatches } from './multiplex-client.ts'

test('inBatches splits requests into batches that are limited in both count and total bytes', () => {
  const sizes = (items: number[]) =>
    inBatches(items, { bytesOf: (item) => item }).map(({ length }) => length)
  assert.deepEqual(sizes([10, 10, 10]), [3])
  assert.deepEqual(sizes(Array(257).fill(10)), [256, 1])
  assert.deepEqual(sizes(Array(5).fill(600_000)), [1, 1, 1, 1, 1])
  assert.deepEqual(sizes(Array(5).fill(400_000)), [2, 2, 1])
  assert.deepEqual(sizes([]), [])
})
