import assert from 'node:assert/strict'
import { test } from 'node:test'
import { sampleOf } from '../../../../test/support/thorough.ts'
import { holdAgainstTruth } from './truth.ts'

for (const seed of sampleOf([11, 12, 13, 14], 4)) {
  test(`cluster page: after each of 50 faults, it says what the nodes say (seed ${seed})`, {
    timeout: 900_000,
  }, async (t) => {
    const seen = await holdAgainstTruth(seed, 50)
    const led = seen.filter(({ leader }) => leader !== 'none').length
    t.diagnostic(
      `${led} steps ended with a leader, ${seen.filter((each) => !each.hasMajority).length} without a majority`,
    )
    assert.ok(led > 0 && led < seen.length)
  })
}
