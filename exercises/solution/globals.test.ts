import assert from 'node:assert/strict'
import { test } from 'node:test'
import { commit } from '../commit/stages.ts'
import { World } from '../simulation/world.ts'
import { Solution } from './solution.ts'

function drawnWith(seed: number): readonly string[] {
  const source = 'function onTimer() { console.log(Math.random()); console.log(Math.random()) }'
  const solution = new Solution(source, '/mine.js', ['onTimer'])
  const { createJudge } = commit
  const world = new World({ solution, ids: ['C'], seed, isTraced: true, createJudge })
  world.node('C').setTimer('test', 1)
  world.fireTimers(world.node('C'), 0)
  return world.trace?.flatMap(({ prints }) => prints) ?? []
}

test('the seed alone decides what Math.random gives a solution', () => {
  assert.deepEqual(drawnWith(1), drawnWith(1))
  assert.equal(new Set([...drawnWith(1), ...drawnWith(2)]).size, 4)
})
