import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ASKS_PEERS, FORGOTTEN_ANSWERS } from '../test/asks-peers.ts'
import { sample, verdictOf } from '../test/samples.ts'
import { commit } from './stages.ts'

const stage = commit.stages.find(({ scenario }) => scenario !== undefined) ?? assert.fail()
const exercise = { ...commit, stages: [{ ...stage, runs: stage.scenario?.runs ?? 0 }] }
const SEEDS = [...Array(10).keys()]

for (const wrong of FORGOTTEN_ANSWERS) {
  test(`${wrong.name} fails in the directed runs of every seed`, () => {
    for (const seed of SEEDS) {
      const { failure } = verdictOf({ ...wrong, exercise }, seed)
      assert.equal(failure?.rule.name, 'Agreement', `seed ${seed}`)
    }
  })
}

for (const right of [ASKS_PEERS, sample('2pc-textbook')]) {
  test(`${right.name} passes the directed runs`, () => {
    for (const seed of SEEDS)
      assert.equal(verdictOf({ ...right, exercise }, seed).failure, null, `seed ${seed}`)
  })
}
