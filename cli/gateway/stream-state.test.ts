import assert from 'node:assert/strict'
import { test } from 'node:test'
import { RAFT_RETAINED_KINDS } from '../../music-raft/server/event-stream/types.ts'
import { EventFactory, hello, leader, peer, state } from '../../music-raft/web/model/test/events.ts'
import { StreamState } from './stream-state.ts'

test('gateway: a new subscriber to the monitoring stream first gets each node’s state and past elections, except for long-silent nodes', () => {
  const [first, second, third] = [new EventFactory(1), new EventFactory(2), new EventFactory(3)]
  const known = new StreamState(hello(first), RAFT_RETAINED_KINDS)
  const won = second.tell('becameLeader', { term: 4 })
  for (const event of [
    first.snapshot(leader()),
    peer(first, 3, true, 0),
    third.snapshot(state(3)),
  ]) {
    known.take(event, 0)
  }
  const newest = state(2, { term: 4, notReadyBecause: '<b>' })
  for (const event of [
    peer(first, 2, true, 0),
    second.snapshot(state(2)),
    won,
    second.tell('committed'),
    second.status(newest),
  ]) {
    known.take(event, 20_000)
  }
  const texts = known.initialEvents(20_000)
  const events = texts.map((text) => JSON.parse(text))
  assert.deepEqual(
    events.map(({ node, kind }) => `${node} ${kind}`),
    ['1 snapshot', '1 peer', '2 snapshot'],
  )
  assert.deepEqual(events[2], second.snapshot(newest, [won]))
  assert.equal(known.sequence, first.sequence)
  assert.ok(!texts.join().includes('<'))
})
