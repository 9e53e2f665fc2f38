import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import type { Message, NodeId } from '../../raft/messages.ts'
import { ids } from '../../raft/test/build.ts'
import { seeded } from '../../raft/test/random.ts'
import { JudgedCluster } from '../test/judged-cluster.ts'

// The shipped timeouts, with ticks of 100 ms. A slow link carries about 128 kbit/s.
const BYTES_PER_TICK = 1600
const TICKS_PER_SECOND = 10
/** The seeds are fixed: elections are random, and up to 1 run in 100 needs longer. */
const SEEDS = 20

/** Node 1 leads. On a slow link, messages wait behind each other, except for those of elections. */
class ThrottledCluster extends JudgedCluster {
  #now = 0
  #late: { readonly message: Message; readonly arrives: number }[] = []
  readonly #random: () => number

  constructor(size: number, seed: number) {
    const perServer = Object.fromEntries(ids(size).map((id) => [id, { seed: 1000 * seed + id }]))
    super({ size, perServer })
    this.#random = seeded(seed)
  }

  /** Slows the links between these nodes and the others, or all links. */
  throttle(side: readonly NodeId[] | 'all'): void {
    const busyUntil = new Map<string, number>()
    this.filter = (message) => {
      const { from, to, type } = message
      if (side !== 'all' && side.includes(from) === side.includes(to)) return true
      const entries = type === 'AppendEntries' ? message.entries : []
      const bytes = entries.reduce((sum, { encoded }) => sum + encoded.length, 50)
      const queue = `${from}>${to} ${/Vote|TimeoutNow/.test(type)}`
      const begins = Math.max(this.#now, busyUntil.get(queue) ?? 0)
      const arrives = begins + (bytes / BYTES_PER_TICK) * (0.8 + 0.4 * this.#random())
      busyUntil.set(queue, arrives)
      this.#late.push({ message, arrives })
      return false
    }
  }

  /** Gives node 1 as many entries as a slow link carries in 25 s. */
  load(): void {
    for (let i = 0; i < 50; i += 1) this.propose(1, 'x'.repeat(5 * BYTES_PER_TICK))
  }

  /** Node 1 takes the load while it is cut off. Then all restart, and it campaigns first. */
  loadAndElectAgain(): void {
    this.isolate(1)
    this.load()
    this.heal()
    this.restartAndElect()
  }

  restartAndElect(): void {
    for (const { id } of this.alive) {
      this.crash(id)
      this.restart(id)
    }
    this.step(1, { kind: 'campaign' })
  }

  pass(seconds: number): void {
    for (let i = 0; i < seconds * TICKS_PER_SECOND; i += 1) {
      this.#now += 1
      const due = this.#late.filter(({ arrives }) => arrives <= this.#now)
      this.#late = this.#late.filter(({ arrives }) => arrives > this.#now)
      for (const { message } of due) this.deliver(message)
      this.tick()
    }
  }

  /** Whether the leader commits a write within a second. */
  serves(): boolean {
    const { leader } = this
    if (leader === null) return false
    this.propose(leader.id, 'probe')
    this.pass(1)
    return leader.commands.at(-1)?.includes('probe') === true
  }
}

/** How the trouble begins. `side` is behind the slow links. */
const BEGINNINGS = {
  'gets a backlog': (cluster, side) => {
    cluster.throttle(side)
    cluster.load()
  },
  'is elected with a backlog': (cluster, side) => {
    cluster.loadAndElectAgain()
    cluster.throttle(side)
  },
  'gets a backlog, and its TimeoutNow is lost': (cluster, side) => {
    cluster.throttle(side)
    const { filter } = cluster
    cluster.filter = (message) =>
      !(message.type === 'TimeoutNow' && message.term === 1) && filter(message)
    cluster.load()
  },
} satisfies Record<string, (cluster: ThrottledCluster, side: readonly NodeId[]) => void>

describe('a leader behind slow links', () => {
  for (const [size, side, dead] of [
    [3, [1], []],
    [4, [1], []],
    [5, [1], []],
    [5, [1], [2]],
    [5, [1, 2], []],
  ] as const) {
    for (const [name, begin] of Object.entries(BEGINNINGS)) {
      // No time is promised for several faults. A second slow node may win, and then has to hand over too.
      const seconds = side.length > 1 || name.includes('is lost') ? 45 : 15
      test(`if the leader’s links turn slow (${name}), writes commit again within ${seconds} s (${size} nodes, ${side.length} slow, ${dead.length} dead)`, () => {
        for (const seed of ids(SEEDS)) {
          const cluster = new ThrottledCluster(size, seed)
          for (const id of dead) cluster.crash(id)
          begin(cluster, side)
          cluster.pass(seconds)
          assert(cluster.serves(), `no write is committed with seed ${seed}`)
        }
      })
    }
  }

  test('if all links are slow, the cluster settles on one leader and commits writes', () => {
    const cluster = new ThrottledCluster(5, 1)
    cluster.loadAndElectAgain()
    cluster.throttle('all')
    cluster.pass(15)
    assert(cluster.serves())
    const term = cluster.leader?.status.currentTerm
    cluster.pass(30)
    assert.equal(cluster.leader?.status.currentTerm, term)
  })

  test('if all links are slow and the followers are far behind a new leader, the cluster still commits writes within a minute', () => {
    const cluster = new ThrottledCluster(5, 1)
    cluster.isolate(4, 5)
    cluster.load()
    cluster.settle()
    cluster.crash(3)
    cluster.heal()
    cluster.restartAndElect()
    cluster.throttle('all')
    cluster.pass(60)
    assert(cluster.serves())
  })
})
