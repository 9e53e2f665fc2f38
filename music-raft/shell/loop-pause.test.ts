import assert from 'node:assert/strict'
import { type TestContext, test } from 'node:test'
import { setImmediate as nextTurn } from 'node:timers/promises'
import type { Clock } from '../../common/clock.ts'
import { newCore, openLoop } from './test/open-loop.ts'

const TICK_MS = 10

/** Time passes only in `pass`. Then each timer that is due runs, as in Node.js after a pause. */
class TestClock implements Clock {
  /** How many timers have run. */
  wakes = 0
  #now = 0
  #timers: { readonly at: number; readonly run: () => void }[] = []
  #turn: (() => void)[] = []

  now(): number {
    return this.#now
  }

  after(ms: number, run: () => void): () => void {
    const timer = { at: this.#now + ms, run }
    this.#timers.push(timer)
    return () => {
      this.#timers = this.#timers.filter((each) => each !== timer)
    }
  }

  every(): () => void {
    throw new Error('the loop plans each tick')
  }

  soon(run: () => void): void {
    this.#turn.push(run)
  }

  pass(ms: number, arriving: () => void = () => undefined): void {
    this.#now += ms
    const due = this.#timers.filter(({ at }) => at <= this.#now)
    this.#timers = this.#timers.filter(({ at }) => at > this.#now)
    this.wakes += due.length
    for (const { run } of due) run()
    arriving()
    while (this.#turn.length > 0) for (const run of this.#turn.splice(0)) run()
  }
}

test('a follower that resumes from a pause handles the queued heartbeat first, and starts no election', (t) => {
  const clock = new TestClock()
  const { loop, events } = openLoop(t, { core: newCore(0), tickMs: TICK_MS, clock })
  let sequence = 0
  const heartbeat = () => {
    sequence += 1
    const message = {
      ...({ type: 'AppendEntries', from: 2, to: 1, term: 1, sequence } as const),
      prevLogIndex: 0,
      prevLogTerm: 0,
      entries: [],
      leaderCommit: 0,
      recoveryNonce: 0,
      recoveryBarrier: 0,
    }
    loop.submit({ kind: 'receive', message })
  }
  loop.start()
  clock.pass(0, heartbeat)
  for (let pause = 0; pause < 100; pause += 1) {
    clock.pass(40 * TICK_MS, heartbeat)
    for (let tick = 0; tick < 3; tick += 1) clock.pass(TICK_MS)
  }
  assert.deepEqual([loop.status.leaderId, loop.status.currentTerm], [2, 1])
  assert.deepEqual(
    events.filter(({ kind }) => kind === 'electionTimeout'),
    [],
  )
  for (let tick = 0; tick < 20; tick += 1) clock.pass(TICK_MS)
  assert.equal(events.filter(({ kind }) => kind === 'electionTimeout').length > 0, true, 'silence')
})

const timing = { heartbeatTicks: 10, electionTimeoutMinTicks: 15, electionTimeoutMaxTicks: 30 }

/** A loop that stands for election. Node 2 agrees to all that it asks while `follower.answers`, and node 3 is down. */
function leaderToBe(t: TestContext) {
  const clock = new TestClock()
  const follower = { answers: true }
  const heartbeats: number[] = []
  const { loop } = openLoop(t, {
    core: newCore(0, timing),
    tickMs: TICK_MS,
    heartbeatTicks: timing.heartbeatTicks,
    clock,
    peers: {
      send: (message) => {
        const { type, term, sequence } = message
        if (message.to !== 2 || !follower.answers) return
        const back = { from: 2, to: 1, term, sequence }
        if (type === 'RequestVote') {
          const { preVote } = message
          const vote = { type: 'RequestVoteResponse', voteGranted: true, preVote } as const
          loop.submit({ kind: 'receive', message: { ...back, ...vote } })
        }
        if (type !== 'AppendEntries') return
        heartbeats.push(clock.now())
        const accepted = { success: true, conflictIndex: 0, conflictTerm: 0, recovering: 0 }
        const matchIndex = message.prevLogIndex + message.entries.length
        loop.submit({
          kind: 'receive',
          message: { ...back, type: 'AppendEntriesResponse', ...accepted, matchIndex },
        })
      },
    },
  })
  loop.start()
  loop.submit({ kind: 'campaign' })
  const pass = async (turns: number, ms: number) => {
    for (let turn = 0; turn < turns; turn += 1) {
      clock.pass(ms)
      await nextTurn() // the disk has written
    }
  }
  return { clock, loop, follower, heartbeats, pass }
}

test('an idle leader wakes only for heartbeats, and still detects a lost quorum in time', async (t) => {
  const { clock, loop, follower, heartbeats, pass } = leaderToBe(t)
  await pass(50, TICK_MS)
  heartbeats.length = 0
  clock.wakes = 0
  await pass(10 * timing.heartbeatTicks, TICK_MS)
  assert.deepEqual([heartbeats.length, clock.wakes], [10, 10])

  while (heartbeats.at(-1) !== clock.now()) await pass(1, TICK_MS)
  follower.answers = false
  await pass(4, TICK_MS)
  assert.equal(loop.status.peers.find(({ id }) => id === 2)?.silentTicks, 4)
  await pass(timing.electionTimeoutMaxTicks - 5, TICK_MS)
  assert.equal(loop.status.role, 'leader')
  await pass(1, TICK_MS)
  assert.equal(loop.status.role, 'follower')
})

test('on a busy machine, where timers come late, the heartbeats of a leader still leave in time', async (t) => {
  const { loop, heartbeats, pass } = leaderToBe(t)
  await pass(200, 4 * TICK_MS)
  assert.equal(loop.status.role, 'leader')
  const gaps = heartbeats.map((at, place) => at - (heartbeats[place - 1] ?? at))
  const longest = Math.max(...gaps) / TICK_MS
  assert(longest < timing.electionTimeoutMinTicks, `${longest} ticks without a heartbeat`)
})
