import assert from 'node:assert/strict'
import { test } from 'node:test'
import { isThorough, sampleOf } from './support/thorough.ts'

test('no sample is empty, and consecutive seeds reach every item', {
  skip: isThorough && 'a thorough run takes no samples',
}, () => {
  assert.deepEqual([...sampleOf('abcde', 2, 0)], ['a', 'c', 'e'])
  for (let length = 1; length <= 12; length += 1) {
    const items = Array.from({ length }, (_, at) => at)
    for (let nth = 1; nth <= 7; nth += 1) {
      const samples = Array.from({ length: nth }, (_, at) => [...sampleOf(items, nth, 1000 + at)])
      assert(samples.every((sample) => sample.length > 0))
      assert.equal(new Set(samples.flat()).size, length)
    }
  }
})
