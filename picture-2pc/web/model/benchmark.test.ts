import assert from 'node:assert/strict'
import { test } from 'node:test'
import { measured } from './benchmark.ts'

test('the page’s benchmark reports the response rate, and the median and 95th percentile latency', () => {
  // 1 to 100 ms, the largest first. If they were sorted as text, 100 would come before 2.
  const times = Array.from({ length: 100 }, (_, index) => 100 - index)
  assert.deepEqual(measured(times, 7, 2000), {
    answered: 100,
    failed: 7,
    perSecond: 50,
    medianMs: 50,
    slowMs: 95,
  })
  assert.deepEqual(measured([3], 0, 10), {
    answered: 1,
    failed: 0,
    perSecond: 100,
    medianMs: 3,
    slowMs: 3,
  })
})

test('the page’s benchmark reports a rate of 0 if no request was answered', () => {
  const none = { answered: 0, failed: 5, perSecond: 0, medianMs: 0, slowMs: 0 }
  assert.deepEqual(measured([], 5, 0), none)
  assert.deepEqual(measured([], 5, 100), none)
})
