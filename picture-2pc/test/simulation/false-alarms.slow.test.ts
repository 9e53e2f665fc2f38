import assert from 'node:assert/strict'
import { test } from 'node:test'
import { runSeed } from './run-seed.ts'

/** With these seeds the simulation itself was once wrong, and blamed the protocol. */
const SEEDS = {
  1239651380: 'a crash at the moment of a sync does not write its records twice',
  999438395: 'a copy that has not passed the handshake does not take the place of the right disk',
}

for (const [seed, rule] of Object.entries(SEEDS)) {
  test(`seed ${seed}, on which the 2PC simulator once raised a false alarm, finds no violation: ${rule}`, async () => {
    assert.deepEqual((await runSeed(Number(seed))).found, [])
  })
}
