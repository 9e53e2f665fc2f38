// The directed runs of Raft's last stage, with many seeds.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { elections, raft } from '../raft/stages.ts'
import { UNUSUAL } from './election-styles.ts'
import { RIGHT, SLOW } from './right.ts'
import { verdictOf } from './samples.ts'
import { FORGOTTEN_VOTES, SAFE_TIMEOUTS } from './timeouts.ts'

const SEEDS = [...Array(20).keys()]
const lastStage = { ...elections, stages: elections.stages.slice(-1) }
const WHOLE = [...RIGHT, ...SLOW].filter(({ exercise }) => exercise === raft)

for (const right of [...WHOLE, ...UNUSUAL, ...SAFE_TIMEOUTS]) {
  test(`the last stage has no failure and no advice for a right solution: ${right.name}`, () => {
    for (const seed of SEEDS) {
      assert.equal(verdictOf({ ...right, exercise: lastStage }, seed).failure, null, `seed ${seed}`)
    }
  })
}

for (const wrong of FORGOTTEN_VOTES) {
  test(`${wrong.name} fails with every seed`, () => {
    for (const seed of SEEDS) {
      const { failure } = verdictOf({ ...wrong, exercise: lastStage }, seed)
      assert.equal(failure?.rule.name, 'Election Safety', `seed ${seed}`)
    }
  })
}
