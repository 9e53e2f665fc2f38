import assert from 'node:assert/strict'
import { test } from 'node:test'
import { commit } from '../commit/stages.ts'
import { Solution } from '../solution/solution.ts'
import { LivenessPhase } from './liveness-phase.ts'
import { World } from './world.ts'

/** The failure within that time, if one node sends so many messages of this size every second. */
function failureOf(count: number, bytes: number, seconds = 60): string | undefined {
  const source = `function onMessage() {}
    function onTimer() {
      for (let n = 0; n < ${count}; n++) io.send('P1', { type: 'x', text: 'x'.repeat(${bytes}) })
      io.setTimer('again', 1000)
    }
    if (io.id === 'C') onTimer()`
  const solution = new Solution(source, '/mine.js', ['onMessage', 'onTimer'])
  const { createJudge } = commit
  const world = new World({ solution, ids: ['C', 'P1'], seed: 0, isTraced: false, createJudge })
  const phase = new LivenessPhase(world, { seed: 0, followsFaults: false, hasFullTimeout: true })
  phase.runUntil(seconds * 1000, () => false)
  return world.failure?.text
}

test('2 MB a second are no flood, and 3 MB are one', () => {
  assert.equal(failureOf(100, 20_000), undefined)
  assert.match(failureOf(150, 20_000) ?? '', /more than 2 MB a second/)
})

test('a burst may have 50 MB', () => {
  assert.equal(failureOf(5, 9_900_000, 0), undefined)
  assert.match(failureOf(6, 8_500_000, 0) ?? '', /more than 2 MB a second/)
})
