import assert from 'node:assert/strict'
import { test } from 'node:test'
import { isThorough } from '../../test/support/thorough.ts'
import { RIGHT, SLOW } from './right.ts'
import { verdictOf } from './samples.ts'

const FIRST_SEED = Number(process.env['SEED'] ?? 0)

for (let seed = FIRST_SEED; seed < FIRST_SEED + (isThorough ? 10 : 1); seed += 1) {
  for (const right of [...RIGHT, ...SLOW]) {
    const isSlow = SLOW.includes(right)
    test(`${right.name} passes ${isSlow ? 'with' : 'without'} advice (SEED=${seed})`, () => {
      const { failure, advice } = verdictOf(right, seed)
      assert.equal(failure, null)
      assert.equal(advice !== null, isSlow, advice ?? 'there is no advice')
    })
  }
}
