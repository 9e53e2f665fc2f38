import assert from 'node:assert/strict'
import { test } from 'node:test'
import fc from 'fast-check'
import { type AnyEvent, StreamReader } from './stream-reader.ts'

interface State {
  readonly value: number
}

function reader(): StreamReader<State> {
  return new StreamReader<State>(new Set(['rare']))
}

function event(
  sequence: number,
  kind: string,
  rest: object = {},
  node = 'a',
  start = 's1',
): AnyEvent {
  return { node, start, sequence, time: 1000 + sequence, kind, ...rest }
}

const hello = (sequence: number, resumed = 'fresh', start = 's1') =>
  event(sequence, 'hello', { stream: 'cluster', resumed, missed: 0 }, 'a', start)
const snapshot = (sequence: number, value: number, start = 's1', node = 'a') =>
  event(sequence, 'snapshot', { state: { value }, story: [] }, node, start)

test('StreamReader: a node’s state comes from its highest-numbered state event, even if an older one arrives later', () => {
  const stream = reader()
  stream.take(hello(4), 1)
  stream.take(snapshot(4, 40), 1)
  stream.take(event(5, 'status', { state: { value: 50 } }), 1)
  stream.take(snapshot(4, 40), 1)
  assert.deepEqual(stream.node('a')?.state, { value: 50 })
})

test('StreamReader: an ordinary event cannot overwrite a node’s last reported state, and an old sequence number marks a duplicate', () => {
  const stream = reader()
  stream.take(snapshot(4, 40), 1)
  stream.take(event(5, 'plain', { state: { value: 51 } }), 1)
  assert.deepEqual(stream.node('a')?.state, { value: 40 })
  assert.equal(stream.take(event(3, 'plain'), 1)?.repeated, true)
})

test('StreamReader: missing sequence numbers are counted as a gap', () => {
  const stream = reader()
  stream.take(hello(1), 1)
  stream.take(snapshot(1, 0), 1)
  stream.take(event(2, 'plain'), 1)
  const taken = stream.take(event(6, 'plain'), 1)
  assert.equal(taken?.gap, 3)
  assert.equal(stream.node('a')?.missed, 3)
})

test('StreamReader: skipped sequence numbers count as lost events, except in the partial history that the server sends on connect', () => {
  const stream = reader()
  stream.take(hello(1), 1)
  stream.take(snapshot(10, 1, 's1', 'b'), 1)
  for (const sequence of [14, 19]) {
    assert.equal(stream.take(event(sequence, 'rare', {}, 'b'), 1)?.gap, 0)
  }
  assert.equal(stream.take(event(30, 'status', { state: { value: 3 } }, 'b'), 1)?.gap, 0)
  assert.equal(stream.take(event(33, 'plain', {}, 'b'), 1)?.gap, 0, 'the stream goes on there')
  assert.equal(stream.take(event(36, 'plain', {}, 'b'), 1)?.gap, 2)
})

test('StreamReader: a node’s second status event ends the initial catch-up, after which skipped sequence numbers count as lost events', () => {
  const stream = reader()
  stream.take(hello(1), 1)
  stream.take(snapshot(10, 1, 's1', 'b'), 1)
  stream.take(event(20, 'status', { state: { value: 2 } }, 'b'), 1)
  stream.take(event(22, 'status', { state: { value: 2 } }, 'b'), 1)
  assert.equal(stream.take(event(30, 'rare', {}, 'b'), 1)?.gap, 7)
})

test('StreamReader: a gap in sequence numbers counts as lost events even if a state snapshot arrived during the gap', () => {
  const stream = reader()
  stream.take(hello(1), 1)
  stream.take(snapshot(1, 0), 1)
  stream.take(event(2, 'plain'), 1)
  stream.take(snapshot(8, 0), 1)
  assert.equal(stream.take(event(9, 'plain'), 1)?.gap, 6)
})

test('StreamReader: after a reconnect, missed events delivered after a newer state snapshot count as neither duplicates nor lost', () => {
  const stream = reader()
  stream.take(hello(1), 1)
  stream.take(snapshot(1, 0), 1)
  stream.take(event(2, 'plain'), 1)
  stream.take(hello(5, 'continued'), 1)
  stream.take(snapshot(5, 50), 1)
  const taken = [3, 4, 5, 6].map((sequence) => stream.take(event(sequence, 'plain'), 1))
  assert.deepEqual(
    taken.map((each) => [each?.repeated, each?.gap]),
    Array.from({ length: 4 }, () => [false, 0]),
  )
  assert.deepEqual(stream.node('a')?.state, { value: 50 })
  assert.equal(stream.node('a')?.missed, 0)
})

test('StreamReader: after a reconnect, a node’s latest status arriving ahead of its older events is not counted as a sequence gap', () => {
  const stream = reader()
  stream.take(hello(1), 1)
  stream.take(snapshot(7, 0, 's1', 'b'), 1)
  stream.take(event(8, 'plain', {}, 'b'), 1)
  stream.take(hello(2, 'continued'), 1)
  stream.take(snapshot(5, 50, 's1', 'b'), 1)
  assert.equal(stream.take(event(9, 'rare', {}, 'b'), 1)?.gap, 0)
  assert.equal(stream.take(event(30, 'status', { state: { value: 30 } }, 'b'), 1)?.gap, 0)
  const taken = stream.take(event(10, 'plain', {}, 'b'), 1)
  assert.deepEqual([taken?.repeated, taken?.gap], [false, 0])
  assert.deepEqual(stream.node('b')?.state, { value: 30 })
  assert.equal(stream.take(event(14, 'plain', {}, 'b'), 1)?.gap, 3)
})

test('StreamReader: sequence numbers skipped across a reconnect are counted as lost events', () => {
  const stream = reader()
  stream.take(hello(1), 1)
  stream.take(event(2, 'plain'), 1)
  stream.take(hello(9, 'continued'), 1)
  assert.equal(stream.take(event(9, 'plain'), 1)?.gap, 6)
})

test('StreamReader: events that the server reported as dropped are not counted again at the resulting gap in sequence numbers', () => {
  const stream = reader()
  stream.take(hello(1), 1)
  stream.take(snapshot(1, 0), 1)
  stream.take(event(2, 'plain'), 1)
  stream.take(event(2, 'dropped', { count: 5 }), 1)
  assert.equal(stream.take(event(8, 'plain'), 1)?.gap, 0)
  assert.equal(stream.node('a')?.missed, 5)
  assert.equal(stream.take(event(11, 'plain'), 1)?.gap, 2)
})

test('StreamReader: a new incarnation of a process counts as a restart and resets its state', () => {
  const stream = reader()
  stream.take(snapshot(900, 1), 1)
  const taken = stream.take(snapshot(2, 7, 's2'), 2)
  assert.equal(taken?.restarted, true)
  assert.equal(taken?.gap, 0)
  const { state, restarts, sequence } = stream.node('a') ?? {}
  assert.deepEqual([state, restarts, sequence], [{ value: 7 }, 1, 2])
})

test('StreamReader: an event from an earlier incarnation of a process does not count as a restart', () => {
  const stream = reader()
  stream.take(snapshot(900, 1), 1)
  stream.take(snapshot(2, 7, 's2'), 2)
  const late = stream.take(event(901, 'status', { state: { value: 9 } }), 3)
  assert.equal(late?.past, true)
  assert.equal(late?.restarted, false)
  assert.deepEqual(stream.node('a')?.state, { value: 7 })
  assert.equal(stream.node('a')?.restarts, 1)
})

test('StreamReader: the server’s counts of dropped events are added up, and a non-numeric count is ignored', () => {
  const stream = reader()
  stream.take(hello(1), 1)
  stream.take(event(1, 'dropped', { count: 40 }), 1)
  stream.take(event(1, 'dropped', { count: 2 }), 1)
  stream.take(event(1, 'dropped', { count: 'many' }), 1)
  assert.equal(stream.dropped, 42)
})

test('StreamReader: something that is not an event is ignored', () => {
  const stream = reader()
  for (const value of [null, 1, 'x', [], {}, { node: 'a' }, { ...event(1, 'x'), sequence: '1' }]) {
    assert.equal(stream.take(value, 1), null)
  }
  assert.deepEqual([...stream.nodes], [])
})

test('StreamReader: a status event with a null state leaves the node’s last known state unchanged', () => {
  const stream = reader()
  stream.take(snapshot(1, 5), 1)
  stream.take(event(2, 'status', { state: null }), 1)
  assert.deepEqual(stream.node('a')?.state, { value: 5 })
})

test('StreamReader: the status with the highest sequence number sets the state, in whatever order events arrive', () => {
  const order = fc.shuffledSubarray([1, 2, 3, 4, 5, 6, 7, 8], { minLength: 1 })
  fc.assert(
    fc.property(order, (sequences) => {
      const stream = reader()
      for (const sequence of sequences) {
        stream.take(event(sequence, 'status', { state: { value: sequence } }), 1)
      }
      assert.equal(stream.node('a')?.state?.value, Math.max(...sequences))
    }),
  )
})
