import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { Random } from '../../../lab/world/random.ts'
import { FiveProperties } from '../../invariants/five-properties.ts'
import { FactCollector } from '../../shell/health/facts.ts'
import { leaderInputs } from '../../shell/health/hand-over.ts'
import type { Message } from '../messages.ts'
import { ids } from './build.ts'
import { Cluster } from './cluster.ts'

const TICK_MS = 5
const ELECTION_MIN_MS = 300
const TIMES = {
  heartbeatTicks: 100 / TICK_MS,
  electionTimeoutMinTicks: ELECTION_MIN_MS / TICK_MS,
  electionTimeoutMaxTicks: 600 / TICK_MS,
}

/** A save and a message take one tick. The fields `stalled`, `paused` and `far` hold the id of such a node, or 0. */
class TimedCluster extends Cluster {
  stalled = 0
  paused = 0
  far = 0
  now = 0
  readonly #due = new WeakMap<Message, number>()
  readonly #health = this.alive.map((server) => ({
    server: Object.assign(server, { slowDisk: true }),
    collector: new FactCollector({ ...TIMES, tickMs: TICK_MS, requestTimeoutMs: 5000 }),
    savingTicks: 0,
  }))

  override filter = (message: Message): boolean => {
    const isFar = message.from === this.far || message.to === this.far
    this.#due.set(message, this.now + (isFar ? 2000 : TICK_MS))
    return true
  }

  sleep(ms: number): void {
    for (const end = this.now + ms; this.now < end; ) {
      for (const each of this.#health.filter(({ server }) => server.id !== this.paused)) {
        if (each.server.id !== this.stalled) each.server.completeSaves()
        const { id, status } = each.server
        each.savingTicks = status.savedIndex < status.lastIndex ? each.savingTicks + 1 : 0
        const inputs = leaderInputs(each.collector.collect(status), each.savingTicks)
        this.step(id, ...inputs, { kind: 'tick' })
      }
      this.now += TICK_MS
      for (const message of this.network.splice(0)) {
        const waits = message.to === this.paused || (this.#due.get(message) ?? 0) > this.now
        if (waits) this.network.push(message)
        else this.deliver(message)
      }
    }
  }

  /** Returns how long it took. */
  until(what: string, isSo: () => boolean): number {
    const began = this.now
    for (; !isSo(); this.sleep(TICK_MS)) assert(this.now < began + 10_000, `not in 10 s: ${what}`)
    return this.now - began
  }

  /** Returns how long it takes until so many nodes have applied a new command. */
  write(nodes = 1): number {
    const leader = this.leader ?? assert.fail('nobody leads')
    const command = `at ${this.now}`
    const answer = this.answer(leader.id, this.propose(leader.id, command))
    assert(answer?.kind === 'accepted')
    const holders = () =>
      this.alive.filter(({ applied }) => applied[answer.index - 1]?.text === `ADD ${command}`)
    return this.until(`${nodes} nodes apply it`, () => holders().length >= nodes)
  }

  medianLatency(writes: number): number {
    const latencies = ids(writes).map(() => this.write())
    return latencies.sort((a, b) => a - b)[writes >> 1] ?? 0
  }

  get terms(): number[] {
    return [...new Set(this.alive.map(({ status }) => status.currentTerm))]
  }
}

/** A test for each of three seeds. `SEEDS` sets how many. In the end all nodes must agree on a command and on the term. */
function seeded(
  title: string,
  body: (cluster: TimedCluster, leader: number, seed: number) => void,
) {
  const { SEED, SEEDS = 3 } = process.env
  for (const seed of SEED === undefined ? ids(Number(SEEDS)) : [Number(SEED)]) {
    test(`${title} (SEED=${seed})`, () => {
      const perServer = Object.fromEntries(ids(5).map((id) => [id, { seed: seed * 100 + id }]))
      const watch = new FiveProperties((what) => assert.fail(what))
      const cluster = new TimedCluster({ size: 5, ...TIMES, perServer, watch })
      cluster.until('a node leads', () => cluster.leader !== null)
      cluster.write(5)
      body(cluster, cluster.waitForLeader().id, seed)
      Object.assign(cluster, { stalled: 0, paused: 0, far: 0 })
      cluster.sleep(2000)
      cluster.write(5)
      cluster.sleep(1000)
      assert.equal(cluster.terms.length, 1)
    })
  }
}

describe('one of five nodes is degraded', () => {
  for (const stall of [50, 200, 1000, 5000, 30_000]) {
    seeded(
      `a follower’s disk stall of ${stall} ms causes no election and does not slow down commits`,
      (cluster, leader) => {
        const { terms } = cluster
        const well = cluster.medianLatency(20)
        const ill = cluster.server((leader % 5) + 1)
        cluster.stalled = ill.id
        for (const end = cluster.now + stall; cluster.now < end; cluster.sleep(50)) {
          assert(cluster.write() <= well + TICK_MS)
        }
        assert(ill.status.savedIndex < ill.status.lastIndex, 'its disk stalls')
        cluster.stalled = 0
        cluster.write(5)
        assert.deepEqual(cluster.terms, terms)
      },
    )

    seeded(
      `a ${stall} ms stall of the leader’s disk: stalls below the election timeout cause no election, and stalls of 5 s or more do`,
      (cluster, leader) => {
        const { terms } = cluster
        cluster.stalled = leader
        cluster.propose(leader, 'unsaved')
        cluster.sleep(stall)
        if (stall < ELECTION_MIN_MS) assert.deepEqual(cluster.terms, terms)
        if (stall >= 5000) {
          assert.notDeepEqual(cluster.terms, terms)
          cluster.write(4)
        }
      },
    )
  }

  seeded(
    'pausing a random follower for 400 ms, a hundred times in a row, causes no election',
    (cluster, leader, seed) => {
      const { terms } = cluster
      const random = new Random(seed, 'pauses')
      for (let count = 0; count < 100; count += 1) {
        cluster.paused = ((leader + Math.floor(random.next() * 4)) % 5) + 1
        cluster.sleep(400)
        cluster.paused = 0
        cluster.sleep(50)
      }
      assert.deepEqual([cluster.terms, cluster.leader?.id], [terms, leader])
    },
  )

  seeded(
    'a follower whose messages are delayed by two seconds does not raise the median commit latency',
    (cluster, leader) => {
      const well = cluster.medianLatency(50)
      cluster.far = (leader % 5) + 1
      assert.equal(cluster.medianLatency(50), well)
      assert(cluster.write(5) >= 2000, 'its messages are delayed')
    },
  )
})
