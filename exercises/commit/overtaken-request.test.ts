import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ASKS_PEERS, FORGETS_ITS_ANSWER } from '../test/asks-peers.ts'
import { sample, verdictOf } from '../test/samples.ts'
import { commit } from './stages.ts'

const stage = commit.stages.find(({ scenario }) => scenario !== undefined) ?? assert.fail()
const exercise = { ...commit, stages: [{ ...stage, runs: stage.scenario?.runs ?? 0 }] }
const SEEDS = [...Array(10).keys()]

test('a participant that answers "abort" before its vote fails with every seed, unless it persists that', () => {
  for (const seed of SEEDS) {
    const { failure } = verdictOf({ ...FORGETS_ITS_ANSWER, exercise }, seed)
    assert.equal(failure?.rule.name, 'Agreement', `seed ${seed}`)
    for (const right of [ASKS_PEERS, sample('2pc-textbook')])
      assert.equal(verdictOf({ ...right, exercise }, seed).failure, null, `seed ${seed}`)
  }
})
