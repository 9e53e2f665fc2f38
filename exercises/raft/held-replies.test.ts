import assert from 'node:assert/strict'
import { test } from 'node:test'
import { check } from '../search/check.ts'
import { Solution } from '../solution/solution.ts'
import { type Sample, sample } from '../test/samples.ts'
import { HELD_REPLIES } from '../test/wrong.ts'

/** The rule that is broken in the scripted runs alone. */
function brokenRule({ exercise, source }: Sample): string | undefined {
  const stages = exercise.stages.flatMap((stage) =>
    stage.scenario ? { ...stage, runs: stage.scenario.runs } : [],
  )
  const solution = new Solution(source, '/mine.js', exercise.handlers)
  const [result] = check({ exercise: { ...exercise, stages }, solution, seed: 0, effort: 1 })
  return result?.failed?.world.failure?.rule.name
}

for (const wrong of HELD_REPLIES) {
  test(`${wrong.name} commits without a majority when its replies are held back`, () => {
    assert.equal(brokenRule(wrong), 'Commitment')
  })
}

test('a right solution ignores the replies that were held back', () => {
  assert.equal(brokenRule(sample('raft-plain')), undefined)
})
