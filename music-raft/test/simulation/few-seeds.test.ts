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

test('in a few simulations of partial failures, nodes that report ready serve requests, and a healthy majority reports ready', async () => {
  for (let seed = 1; seed <= SEEDS; seed += 1) {
    const { failure } = await runHalfFailures(seed)
    if (failure !== null) assert.fail(await story(seed, undefined, runHalfFailures))
  }
})
