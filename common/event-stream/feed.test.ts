import assert from 'node:assert/strict'
import { test } from 'node:test'
import fc from 'fast-check'
import {
  EVICTABLE_AFTER_MS,
  HEARTBEAT_MS,
  LINGER_MS,
  MAX_VIEWERS,
  STALL_TIMEOUT_MS,
} from './feed.ts'
import { RingBuffer } from './ring-buffer.ts'
import { TestSink, testLog } from './test/world.ts'

/** Longer than new events wait for others. */
const FLUSH_MS = 30

test('event feed: while nobody is subscribed, only events flagged as worth keeping are stored and shown to the next subscriber', () => {
  const { log, clock, made, happen } = testLog()
  happen(100)
  assert.equal(log.active, false)
  assert.equal(log.sequence, 0)
  assert.equal(clock.waiting, 0)
  assert.equal(made.states, 0)
  log.emitRetained({ kind: 'thing', number: 1 })
  const sink = new TestSink()
  log.feed.attach(sink)
  const [hello, snapshot] = sink.events
  assert.deepEqual([hello?.kind, hello?.['resumed'], hello?.['missed']], ['hello', 'fresh', 0])
  assert.deepEqual(snapshot?.['state'], { states: 1 })
  assert.deepEqual(snapshot?.['story'], [
    { node: 'a', start: 'run1', sequence: 1, time: 1000, kind: 'thing', number: 1 },
  ])
  assert.equal(snapshot?.sequence, 1)
})

test('event feed: every subscriber gets all of a node’s events with consecutive sequence numbers, plus periodic status updates', () => {
  const { log, clock, happen } = testLog({ capacity: 100 })
  const sinks = [new TestSink(), new TestSink()]
  for (const sink of sinks) log.feed.attach(sink)
  happen(3)
  assert.deepEqual(sinks[0]?.kinds, ['hello', 'snapshot'])
  clock.advance(FLUSH_MS)
  happen(2)
  clock.advance(200)
  for (const sink of sinks) {
    const told = sink.events.slice(2)
    assert.deepEqual(
      told.map(({ sequence }) => sequence),
      [1, 2, 3, 4, 5, 6],
    )
    assert.deepEqual(told.map(({ kind }) => kind).slice(-2), ['thing', 'status'])
  }
  clock.advance(3000)
  const later = sinks[0]?.kinds.slice(8)
  assert.deepEqual(later, ['status', 'status', 'status'], 'and one in every quiet second')
})

test('event feed: a reconnecting subscriber resumes after its last event id, and is told how many events are no longer buffered', () => {
  const { log, clock, happen } = testLog({ capacity: 8 })
  const first = new TestSink()
  const attached = log.feed.attach(first)
  happen(3)
  clock.advance(FLUSH_MS)
  attached.detach()
  happen(4)
  const second = new TestSink()
  const again = log.feed.attach(second, { after: first.lastId })
  const [hello, snapshot, ...told] = second.events
  assert.deepEqual([hello?.['resumed'], hello?.['missed']], ['continued', 0])
  assert.equal(snapshot?.sequence, 7)
  assert.deepEqual(
    told.map(({ sequence }) => sequence),
    [4, 5, 6, 7],
  )
  again.detach()
  happen(10)
  const third = new TestSink()
  log.feed.attach(third, { after: second.lastId })
  assert.deepEqual([third.events[0]?.['resumed'], third.events[0]?.['missed']], ['continued', 2])
  assert.deepEqual(
    third.events.slice(2).map(({ sequence }) => sequence),
    [10, 11, 12, 13, 14, 15, 16, 17],
  )
})

test('event feed: a subscriber that reconnects after a server restart or a long absence is told that it missed an unknown number of events', () => {
  const { log, clock, happen } = testLog()
  const first = new TestSink()
  const attached = log.feed.attach(first)
  happen(3)
  clock.advance(FLUSH_MS)
  attached.detach()
  clock.advance(LINGER_MS + 1)
  assert.equal(log.active, false)
  assert.equal(clock.waiting, 0)
  happen(5)
  const late = new TestSink()
  log.feed.attach(late, { after: first.lastId })
  assert.deepEqual([late.events[0]?.['resumed'], late.events[0]?.['missed']], ['continued', null])
  for (const after of [
    'other-1',
    'run1-999',
    'nonsense',
    '-',
    'run1-1e3',
    `run1-${'9'.repeat(40)}`,
  ]) {
    const sink = new TestSink()
    log.feed.attach(sink, { after })
    assert.deepEqual(
      [sink.events[0]?.['resumed'], sink.events[0]?.['missed']],
      ['restarted', null],
      after,
    )
  }
})

test('event feed: events do not pile up for a subscriber that stops reading; when it reads again, it is told how many were dropped', () => {
  const { log, clock, happen } = testLog({ capacity: 64 })
  const dead = new TestSink(1)
  const attached = log.feed.attach(dead)
  const alive = new TestSink()
  log.feed.attach(alive)
  for (let round = 0; round < 1000; round += 1) {
    happen(20)
    clock.advance(FLUSH_MS)
  }
  assert.ok(
    dead.lines.length <= 2,
    `${dead.lines.length} lines were written to one that takes none`,
  )
  const things = alive.events.filter(({ kind }) => kind === 'thing')
  assert.equal(things.length, 20_000)
  dead.room = Number.POSITIVE_INFINITY
  attached.drained()
  const [dropped, ...rest] = dead.events.slice(dead.kinds.indexOf('dropped'))
  assert.equal(rest.length, 64)
  assert.equal(Number(dropped?.['count']) + 64, log.sequence)
  assert.equal(rest.at(-1)?.sequence, log.sequence)
})

test('event feed: a subscriber that reads nothing for a minute is disconnected, while the others get keepalives', () => {
  const { log, clock } = testLog()
  const dead = new TestSink(1)
  log.feed.attach(dead)
  const alive = new TestSink()
  log.feed.attach(alive)
  clock.advance(HEARTBEAT_MS * 2)
  assert.deepEqual([dead.beats, alive.beats, dead.ended], [0, 2, false])
  clock.advance(STALL_TIMEOUT_MS)
  assert.deepEqual([dead.ended, alive.ended, log.feed.viewers], [true, false, 1])
})

test('event feed: a stalled subscriber whose connection cannot be force-closed still counts towards the subscriber limit', () => {
  const { log, clock } = testLog()
  log.feed.attach({ write: () => false, heartbeat: () => assert.fail(), end: () => assert.fail() })
  log.feed.attach(new TestSink())
  clock.advance(STALL_TIMEOUT_MS * 3)
  assert.equal(log.feed.viewers, 2)
})

test('event feed: at the subscriber limit, another client is rejected, but another cluster node can still subscribe', () => {
  const { log } = testLog()
  const attached = Array.from({ length: MAX_VIEWERS }, () => log.feed.attach(new TestSink()))
  assert.throws(() => log.feed.attach(new TestSink()), { code: 'TOO_MANY_VIEWERS' })
  log.feed.attach(new TestSink(), { kind: 'relay' })
  attached[0]?.detach()
  log.feed.attach(new TestSink())
  assert.throws(() => log.feed.attach(new TestSink()), { code: 'TOO_MANY_VIEWERS' })
})

test('event feed: when all subscriber slots are held by long-standing connections, a new subscriber evicts the oldest', () => {
  const { log, clock, happen } = testLog()
  const silent = Array.from({ length: MAX_VIEWERS }, () => new TestSink())
  for (const sink of silent) log.feed.attach(sink)
  clock.advance(EVICTABLE_AFTER_MS)
  const newcomers = Array.from({ length: 3 }, () => new TestSink())
  for (const sink of newcomers) log.feed.attach(sink)
  assert.equal(log.feed.viewers, MAX_VIEWERS)
  assert.deepEqual(
    silent.map(({ ended }) => ended),
    silent.map((_, place) => place < newcomers.length),
    'who has looked longest makes room',
  )
  // A page that made room goes on where it was.
  happen()
  const back = new TestSink()
  log.feed.attach(back, { after: silent[0]?.lastId ?? '' })
  const [hello] = back.events
  assert.deepEqual([hello?.['resumed'], hello?.['missed']], ['continued', 0])
  assert.deepEqual(back.kinds.slice(-1), ['thing'])
})

test('event feed: closing ends every stream and leaves no timer', () => {
  const { log, clock } = testLog()
  const sink = new TestSink()
  log.feed.attach(sink)
  log.close()
  assert.deepEqual([sink.ended, log.active, clock.waiting], [true, false, 0])
  assert.throws(() => log.feed.attach(new TestSink()), { code: 'STOPPING' })
})

test('event feed: line breaks and HTML characters in user-supplied text are escaped in the serialized event', () => {
  const { log, clock } = testLog({ capacity: 1000 })
  const sink = new TestSink()
  log.feed.attach(sink)
  fc.assert(
    fc.property(fc.string({ unit: 'binary' }), (text) => {
      log.emit({ kind: 'thing', number: text as unknown as number })
      clock.advance(FLUSH_MS)
      const line = sink.lines.findLast((each) => each.text.includes('"thing"'))
      assert.match(line?.text ?? '', /^[^\r\n<>&\u2028\u2029]*$/u)
      assert.equal(JSON.parse(line?.text ?? '{}').number, text)
    }),
    {
      examples: [['<script>alert(1)</script>'], ['a\u2028b\u2029c\r\n\r\ndata: {}'], ['\u202e😀']],
    },
  )
})

test('a ring buffer keeps the most recent items', () => {
  fc.assert(
    fc.property(fc.integer({ min: 1, max: 9 }), fc.array(fc.boolean()), (capacity, steps) => {
      const ring = new RingBuffer<number>(capacity)
      let kept: number[] = []
      let pushed = 0
      for (const clears of steps) {
        if (clears) {
          ring.clear()
          kept = []
        } else {
          pushed += 1
          assert.equal(ring.push(pushed), pushed)
          kept = [...kept, pushed].slice(-capacity)
        }
        assert.equal(ring.last, pushed)
        assert.equal(ring.first, kept[0] ?? pushed + 1)
        const held = Array.from({ length: pushed + 2 }, (_, number) => ring.at(number))
        assert.deepEqual(
          held.filter((each) => each !== undefined),
          kept,
        )
      }
    }),
  )
})

test('event feed: gRPC clients, browsers and peer nodes have separate subscriber limits', () => {
  const { log } = testLog()
  for (const kind of ['program', 'relay', 'person'] as const) {
    for (let i = 0; i < MAX_VIEWERS; i += 1) log.feed.attach(new TestSink(), { kind })
    assert.throws(() => log.feed.attach(new TestSink(), { kind }), { code: 'TOO_MANY_VIEWERS' })
  }
})
