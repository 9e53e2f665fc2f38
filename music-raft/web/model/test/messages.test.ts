import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { MessageEvent } from '../../../server/event-stream/types.ts'
import { diagramOf, MAX_DRAWN, styleOf } from '../lanes.ts'
import { MessageLog } from '../messages.ts'
import { RoleHistory } from '../roles.ts'
import { DELAY_MS, SPAN_MS, ViewClock } from '../view-clock.ts'

const ALL = { heartbeats: true, answers: true }

function append(number: number, more: Partial<MessageEvent> = {}): MessageEvent {
  return {
    kind: 'message',
    direction: 'sent',
    type: 'AppendEntries',
    from: 1,
    to: 2,
    term: 1,
    number,
    entries: 1,
    ...more,
  }
}

test('message diagram: the send and receive events of a message make one arrow, in either order', () => {
  const log = new MessageLog()
  log.takeMessage(append(1), 100)
  log.takeMessage(append(1, { direction: 'received' }), 103)
  log.takeMessage(append(2, { direction: 'received' }), 205)
  log.takeMessage(append(2), 204)
  const ends = [...log.arrows].map(({ sentAt, receivedAt }) => [sentAt, receivedAt])
  assert.deepEqual(ends, [
    [100, 103],
    [204, 205],
  ])
})

test('message diagram: a request and its response are drawn as separate messages', () => {
  const log = new MessageLog()
  log.takeMessage(append(1, { type: 'RequestVote' }), 1)
  log.takeMessage(append(1, { type: 'RequestVoteResponse', from: 2, to: 1, success: false }), 3)
  assert.deepEqual([...log.arrows].map(styleOf), ['election', 'refusal'])
})

test('message diagram: a Raft message with a send event but no receive event yet has no arrival time', () => {
  const log = new MessageLog()
  log.takeMessage(append(1), 100)
  assert.equal(log.arrows.at(0)?.receivedAt, null)
})

test('message diagram: a message that nobody received is lost, once it has had the time to arrive', () => {
  const log = new MessageLog()
  const lost = () => [...diagramOf(log, 0, 5000, ALL).lost].map(({ to }) => to)
  log.takeMessage(append(1, { to: 2 }), 100)
  log.takeMessage(append(1, { to: 2, direction: 'received' }), 103)
  log.takeMessage(append(2, { to: 3 }), 100)
  assert.deepEqual(lost(), [], 'it may be under way')
  log.takeMessage(append(3, { to: 2 }), 1200)
  assert.deepEqual(lost(), [3])
  const counts = [{ direction: 'received', type: 'AppendEntries', peer: 1, count: 9 }] as const
  log.takeMessages(3, { kind: 'messages', spanMs: 100, counts }, 200)
  assert.deepEqual(lost(), [], 'it may be one of the nine')
})

test('message diagram: messages that one node counts as sent are drawn as lost if the other has not counted them as received seconds later', () => {
  const log = new MessageLog()
  const counts = [2, 3].map((peer) => ({
    direction: 'sent' as const,
    type: 'AppendEntries' as const,
    peer,
    count: 30,
  }))
  log.takeMessages(1, { kind: 'messages', spanMs: 100, counts }, 1100)
  const received = { direction: 'received', type: 'AppendEntries', peer: 1, count: 30 } as const
  log.takeMessages(2, { kind: 'messages', spanMs: 100, counts: [received] }, 1101)
  const lost = () =>
    diagramOf(log, 1000, 5000, ALL).groups.flatMap((group) => (group.lost ? group.to : []))
  assert.deepEqual(lost(), [], 'they may be under way')
  log.takeMessage(append(1), 4000)
  assert.deepEqual(lost(), [3])
})

test('message diagram: at low traffic, each message is drawn as its own arrow', () => {
  const log = new MessageLog()
  for (let number = 0; number < 50; number += 1) log.takeMessage(append(number), 1000 + number)
  const { arrows, groups, messages } = diagramOf(log, 1010, 1030, ALL)
  assert.deepEqual([arrows.length, groups.length, messages], [21, 0, 21])
})

test('message diagram: under heavy traffic, AppendEntries are drawn as groups with exact counts, but a RequestVote keeps its own arrow', () => {
  const log = new MessageLog()
  for (let number = 0; number < 5000; number += 1) log.takeMessage(append(number), 1000 + number)
  log.takeMessage(append(9, { type: 'RequestVote' }), 3000)
  const { arrows, groups, messages } = diagramOf(log, 1000, 7000, ALL)
  assert.equal(messages, 5001)
  assert.deepEqual(
    arrows.map(({ type }) => type),
    ['RequestVote'],
  )
  assert.ok(groups.length <= 26, `${groups.length}`)
  assert.equal(
    groups.reduce((sum, { count }) => sum + count, 0),
    5000,
  )
})

test('message diagram: when heavy traffic is drawn as bundles of messages, scrolling does not change which messages share a bundle', () => {
  const log = new MessageLog()
  for (let number = 0; number < 5000; number += 1) log.takeMessage(append(number), 1000 + number)
  const middle = (begin: number) =>
    diagramOf(log, begin, begin + 4800, ALL).groups.find((group) => group.begin === 3000)
  assert.deepEqual(middle(1000), middle(1077))
})

test('message diagram: Raft messages that appear in both the sender’s and the receiver’s traffic statistics are counted once', () => {
  const log = new MessageLog()
  const counts = (direction: 'sent' | 'received', peer: number) => ({
    kind: 'messages' as const,
    spanMs: 100,
    counts: [{ direction, peer, type: 'AppendEntries' as const, count: 30 }],
  })
  log.takeMessages(1, counts('sent', 2), 1100)
  log.takeMessages(2, counts('received', 1), 1101)
  log.takeMessages(3, counts('received', 1), 1101)
  const { groups, messages } = diagramOf(log, 1000, 1400, ALL)
  assert.equal(messages, 60, 'what only the receiver told counts too')
  assert.deepEqual(groups.map(({ from, to, count }) => [from, to, count]).toSorted(), [
    [1, 2, 30],
    [1, 3, 30],
  ])
})

test('message diagram: display filters can hide heartbeats and RPC responses', () => {
  const log = new MessageLog()
  log.takeMessage(append(1, { entries: 0 }), 10)
  log.takeMessage(append(1, { type: 'AppendEntriesResponse', from: 2, to: 1, success: true }), 11)
  log.takeMessage(append(2), 12)
  const drawn = (filter: { heartbeats: boolean; answers: boolean }) =>
    diagramOf(log, 0, 100, filter).arrows.map(styleOf).toSorted()
  assert.deepEqual(drawn({ heartbeats: false, answers: false }), ['entries'])
  assert.deepEqual(drawn({ heartbeats: true, answers: false }), ['entries', 'heartbeat'])
  assert.deepEqual(drawn(ALL), ['answer', 'entries', 'heartbeat'])
})

test('message diagram: the number of arrows in the diagram is bounded', () => {
  const log = new MessageLog()
  for (let number = 0; number < 3000; number += 1) {
    log.takeMessage(append(number, { type: 'RequestVote' }), 1000 + number)
  }
  assert.ok(diagramOf(log, 1000, 4000, ALL).arrows.length <= MAX_DRAWN)
})

test('message diagram: in live mode, the time axis lags the current time by a fixed delay', () => {
  const clock = new ViewClock()
  assert.equal(clock.end(10_000, 0), 10_000 - DELAY_MS)
  assert.equal(clock.span, SPAN_MS)
})

test('message diagram: pausing freezes the diagram, and resuming returns to the present', () => {
  const clock = new ViewClock()
  clock.end(10_000, 0)
  clock.pause(true)
  const held = clock.end(10_100, 0)
  assert.equal(clock.end(15_000, 0), held)
  clock.pause(false)
  assert.equal(clock.end(15_000, 0), 15_000 - DELAY_MS)
})

test('message diagram: slow motion at 0.1× scrolls ten times slower, and zooms the time axis in tenfold', () => {
  const clock = new ViewClock()
  clock.setSpeed(0.1)
  assert.equal(clock.span, SPAN_MS / 10)
  const begin = clock.end(10_000, 0)
  assert.equal(clock.end(11_000, 0), begin + 100)
  clock.setSpeed(1)
  assert.equal(clock.end(12_000, 0), 12_000 - DELAY_MS)
})

test('message diagram: slowed or paused playback always stays between the oldest stored event and the present', () => {
  const clock = new ViewClock()
  clock.setSpeed(0.01)
  clock.end(10_000, 0)
  assert.ok(clock.end(100_000, 90_000) >= 90_000)
  clock.stopAt(1e9)
  assert.equal(clock.end(100_000, 0), 100_000 - DELAY_MS)
})

test('message diagram: the slow-motion replay of an election starts where the election began, and runs 100 times slower', () => {
  const clock = new ViewClock()
  clock.end(60_000, 0)
  clock.playSlowlyFrom(40_000)
  const begin = clock.end(60_000, 0)
  assert.ok(begin - clock.span < 40_000 && 40_000 < begin)
  assert.equal(Math.round(clock.end(61_000, 0) - begin), 10)
  const roles = new RoleHistory()
  const told = [
    ['follower', 1],
    ['preCandidate', 10],
    ['candidate', 20],
    ['leader', 30],
    ['follower', 40],
  ] as const
  for (const [state, time] of told) roles.mark(2, { state, time, term: 1 })
  assert.equal(roles.electionBegan(2, 30), 10)
})

test('message diagram: stepping goes to the next message in time, and skips filtered ones', () => {
  const log = new MessageLog()
  log.takeMessage(append(1), 300)
  log.takeMessage(append(2), 100)
  log.takeMessage(append(3, { entries: 0 }), 200)
  const next = (from: Parameters<typeof log.next>[0], direction: 1 | -1) =>
    log.next(from, direction, ({ entries = 0 }) => entries > 0)
  const first = next(50, 1)
  assert.equal(first?.sentAt, 100)
  assert.equal(next(first ?? 0, 1)?.sentAt, 300)
  assert.equal(next(first ?? 0, -1), null)
  assert.equal(next(250, -1)?.sentAt, 100)
  assert.equal(next(50, -1), null)
  assert.equal(next(400, 1), null)
  assert.equal(next(400, -1)?.sentAt, 300)
})
