import assert from 'node:assert/strict'
import { test } from 'node:test'
import { lengthOf, wantsMore } from './compare.ts'

test('bench: two systems are measured in rounds until the requested count or the time limit, which cannot stop them before round five', () => {
  const effort = { seconds: 0.1, rounds: 50, until: 100, failovers: 0 }
  assert.equal(wantsMore(effort, 49, 99), true)
  assert.equal(wantsMore(effort, 50, 99), false)
  assert.equal(wantsMore(effort, 5, 100), false)
  assert.equal(wantsMore(effort, 4, 500), true)
  assert.equal(wantsMore({ ...effort, rounds: 1 }, 1, 0), false)
})

test('bench: a measurement is lengthened until each concurrent client has time for at least three calls', () => {
  const task = { what: 'calls', operation: 'write', atATime: 1, warmUp: 1 } as const
  assert.deepEqual(lengthOf(task, 500, 0.1), { warmMs: 50, ms: 100 })
  assert.deepEqual(lengthOf({ ...task, atATime: 1000 }, 5000, 0.1), { warmMs: 50, ms: 600 })
  const deletes = { ...task, operation: 'delete' } as const
  assert.deepEqual(lengthOf(deletes, 305, 0.1), { calls: 31 })
  assert.deepEqual(lengthOf({ ...deletes, atATime: 128 }, 1000, 0.1), { calls: 384 })
})
