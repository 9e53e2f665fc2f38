import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ManualClock } from '../../common/event-stream/test/world.ts'
import { AppliedTimes } from './applied-times.ts'

test('AppliedTimes estimates which log index had been applied N ms ago, and never gives too high an index', () => {
  const clock = new ManualClock()
  const times = new AppliedTimes(clock)
  assert.equal(times.before(0), 0)
  for (let index = 1; index <= 100; index += 1) {
    clock.advance(30)
    times.applied({ index })
  }
  assert.equal(times.newest, 100)
  for (const ms of [0, 100, 1000, 2900]) {
    const then = 100 - Math.ceil(ms / 30)
    assert(times.before(ms) <= then && times.before(ms) >= then - 5, `${ms}: ${times.before(ms)}`)
  }
  assert.equal(times.before(10_000), 0)
})

test('looking up which log index had been applied some seconds ago gives the last entry of an earlier burst, even if the node was idle since', () => {
  const clock = new ManualClock()
  const times = new AppliedTimes(clock)
  for (let index = 1; index <= 50; index += 1) times.applied({ index })
  clock.advance(5000)
  assert.equal(times.before(4000), 50)
})

test('the times at which 9,000 log entries were applied are condensed to under 100 samples that never overstate an entry’s age', () => {
  const clock = new ManualClock()
  const times = new AppliedTimes(clock)
  for (let index = 1; index <= 9000; index += 1) {
    clock.advance(100)
    times.applied({ index })
  }
  assert(times.summary().length < 100)
  const next = new AppliedTimes(clock)
  next.resume(times.summary(), 0)
  for (let index = 1; index <= 9000; index += 1) next.applied({ index })
  for (let ms = 0; ms < 800_000; ms += 777) {
    assert(next.before(ms) <= times.before(ms), `${ms}`)
    assert(next.before(ms) >= times.before(ms * 1.1 + 200), `${ms}`)
  }
})
