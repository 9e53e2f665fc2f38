import assert from 'node:assert/strict'
import { test } from 'node:test'
import { runSeed } from './run-seed.ts'

/** `npm test` runs only these. simulation.slow.test.ts runs more clusters, and some new ones each time. */
const SEEDS = 10

test('a few seeded simulations commit atomically under random faults, and leave nothing locked', async () => {
  for (let seed = 1; seed <= SEEDS; seed += 1) {
    const { found } = await runSeed(seed)
    assert.deepEqual(found, [], `SEED=${seed} npm test -- picture-2pc/test/simulation`)
  }
})
