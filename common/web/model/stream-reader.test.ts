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

test('StreamReader: only status events update a node’s known state, and an event with an already passed sequence number is a duplicate', () => {
  const stream = reader()
  stream.take(snapshot(4, 40), 1)
  stream.take(event(5, 'plain', { state: { value: 51 } }), 1)
  assert.deepEqual(stream.node('a')?.state, { value: 40 })
  assert.equal(stream.take(event(3, 'plain'), 1)?.repeated, true)
})

test('StreamReader: a jump in the sequence numbers of a node’s events is counted as that many missed events', () => {
  const stream = reader()
  stream.take(hello(1), 1)
  stream.take(snapshot(1, 0), 1)
  stream.take(event(2, 'plain'), 1)
  const taken = stream.take(event(6, 'plain'), 1)
  assert.equal(taken?.gap, 3)
  assert.equal(stream.node('a')?.missed, 3)
})

test('StreamReader: gaps in event sequence numbers count as lost events in the live stream, but not in the history replayed on connect', () => {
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

test('StreamReader: once a node has sent two status updates on a new connection, gaps in its event numbers count as lost events', () => {
  const stream = reader()
  stream.take(hello(1), 1)
  stream.take(snapshot(10, 1, 's1', 'b'), 1)
  stream.take(event(20, 'status', { state: { value: 2 } }, 'b'), 1)
  stream.take(event(22, 'status', { state: { value: 2 } }, 'b'), 1)
  assert.equal(stream.take(event(30, 'rare', {}, 'b'), 1)?.gap, 7)
})

test('StreamReader: events skipped in a node’s numbered event stream count as lost, even if the node’s full state arrived meanwhile', () => {
  const stream = reader()
  stream.take(hello(1), 1)
  stream.take(snapshot(1, 0), 1)
  stream.take(event(2, 'plain'), 1)
  stream.take(snapshot(8, 0), 1)
  assert.equal(stream.take(event(9, 'plain'), 1)?.gap, 6)
})

test('StreamReader: events missed while disconnected and resent on reconnect count as neither duplicates nor lost', () => {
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

test('StreamReader: after a reconnect, no events are counted as lost just because a node’s latest status update overtakes its older events', () => {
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

test('StreamReader: missed events are counted once, even if both a server notice and a gap in sequence numbers reveal them', () => {
  const stream = reader()
  stream.take(hello(1), 1)
  stream.take(snapshot(1, 0), 1)
  stream.take(event(2, 'plain'), 1)
  stream.take(event(2, 'dropped', { count: 5 }), 1)
  assert.equal(stream.take(event(8, 'plain'), 1)?.gap, 0)
  assert.equal(stream.node('a')?.missed, 5)
  assert.equal(stream.take(event(11, 'plain'), 1)?.gap, 2)
})

test('StreamReader: an event from a new process of the same node counts as a restart, and replaces the node’s known state', () => {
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

test('StreamReader: a malformed value in the server’s event stream, such as null or an object with missing fields, is ignored', () => {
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

test('StreamReader: the page keeps a node’s newest status update, even if updates arrive out of order', () => {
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
