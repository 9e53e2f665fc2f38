import assert from 'node:assert/strict'
import { randomInt } from 'node:crypto'
import { test } from 'node:test'
import { tortureRaft } from '../../../music-raft/test/torture/round.ts'
import { tortureTwoPhaseCommit } from '../../../picture-2pc/test/torture/round.ts'

const MIN_MS = 14_000
/** On a busy machine it takes longer until enough has happened. */
const MAX_MS = 60_000
const ENOUGH = 20
const KINDS_OF_FAULTS = 3

for (const torture of [tortureRaft, tortureTwoPhaseCommit]) {
  test(`${torture.name}: the guarantees hold while processes, network and disks fail at random under client load`, async (t) => {
    const seed = Number(process.env['SEED'] ?? randomInt(2 ** 31))
    t.diagnostic(`again: SEED=${seed} npm test -- torture`)
    const began = performance.now()
    let acknowledged = 0
    const over = (kinds: number) => {
      const spent = performance.now() - began
      const isEnough = acknowledged >= ENOUGH && kinds >= KINDS_OF_FAULTS
      return spent >= MAX_MS || (spent >= MIN_MS && isEnough)
    }
    const round = await torture({
      seed,
      over,
      answered: (outcome) => {
        if (outcome === 'acknowledged') acknowledged += 1
      },
    })
    assert(acknowledged >= ENOUGH, `only ${acknowledged} requests were acknowledged`)
    assert(round.faults.size >= KINDS_OF_FAULTS, `only ${[...round.faults.keys()]} happened`)
  })
}
