import assert from 'node:assert/strict'
import { test } from 'node:test'
import { readReplayCode, writeReplayCode } from '../search/replay-code.ts'
import { replay } from '../search/run.ts'
import { diagramOf } from '../verdict/diagram.ts'
import { FORGOTTEN_ANSWERS } from './asks-peers.ts'
import { verdictOf } from './samples.ts'
import { HELD_REPLIES, TIMER_RESETS, WRONG } from './wrong.ts'

for (const wrong of [...WRONG, ...HELD_REPLIES, ...FORGOTTEN_ANSWERS]) {
  test(`${wrong.name} gets a short counter-example, which its replay code repeats`, () => {
    const { run, failure } = verdictOf(wrong)
    assert(run !== null && failure !== null, 'it passes')
    assert.match(failure.rule.kind, /safety|progress/)
    const diagram = diagramOf(run)
    assert(diagram.rows.length <= 60, `${diagram.rows.length} rows`)
    assert.doesNotMatch(JSON.stringify(diagram), /step undefined/)
    if (failure.rule.kind === 'safety') assert.doesNotMatch(JSON.stringify(diagram), /more rows/)

    const read = readReplayCode(writeReplayCode(run), wrong.exercise, run.setup.solution)
    assert(read !== null)
    assert.deepEqual(diagramOf(replay(read.setup, read.steps, { isTraced: true })), diagram)
  })
}

for (const wrong of TIMER_RESETS) {
  test(`${wrong.name} gets advice`, () => {
    assert.equal(verdictOf(wrong).failure?.rule.kind, 'advice')
  })
}
