import assert from 'node:assert/strict'
import { test } from 'node:test'
import { runHalfFailures, runSeed } from './run-seed.ts'
import { story } from './simulate.ts'

/** `npm test` runs only these. simulation.slow.test.ts runs more clusters, and some new ones each time. */
const SEEDS = 2

test('a few seeded simulations are safe under random faults, and live once they are healed', async () => {
  for (let seed = 1; seed <= SEEDS; seed += 1) {
    const { failure } = await runSeed(seed)
    if (failure !== null) assert.fail(await story(seed))
  }
})

test('a few simulations with partial failures keep the readiness rules while the faults last', async () => {
  for (let seed = 1; seed <= SEEDS; seed += 1) {
    const { failure } = await runHalfFailures(seed)
    if (failure !== null) assert.fail(await story(seed, undefined, runHalfFailures))
  }
})
