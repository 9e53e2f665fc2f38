import assert from 'node:assert/strict'
import { Network, noFaults } from '../../../../lab/world/network.ts'
import { Random } from '../../../../lab/world/random.ts'
import { Scheduler } from '../../../../lab/world/scheduler.ts'
import { FiveProperties } from '../../../invariants/five-properties.ts'
import { FactCollector } from '../../../shell/health/facts.ts'
import { leaderInputs } from '../../../shell/health/hand-over.ts'
import type { LogIndex, Message, NodeId, Term } from '../../messages.ts'
import type { RequestResult } from '../../ready.ts'
import { bytes, configuration, ids } from '../build.ts'
import { TestNode } from '../test-node.ts'

export const TICK_MS = 5
export const ELECTION_MIN_MS = 300
const TIMES = {
  heartbeatTicks: 100 / TICK_MS,
  electionTimeoutMinTicks: ELECTION_MIN_MS / TICK_MS,
  electionTimeoutMaxTicks: 600 / TICK_MS,
}

/** Five nodes with a clock of their own. In every test the five properties of Raft are checked. */
export class Lab {
  /** How much longer each message from or to a node takes, in milliseconds. */
  readonly slow = new Map<NodeId, number>()
  /** Nodes whose disk does not answer, so that their saves wait. */
  readonly stalled = new Set<NodeId>()
  /** Nodes that are paused. Their clock stands still, and their messages wait. */
  readonly paused = new Set<NodeId>()
  readonly servers: readonly TestNode[]
  readonly #random: Random
  readonly #schedule = new Scheduler()
  readonly #network: Network<Message>
  readonly #watch = new FiveProperties((what) => assert.fail(what))
  readonly #answers = new Map<number, RequestResult>()
  readonly #health = ids(5).map(() => ({
    collector: new FactCollector({ ...TIMES, tickMs: TICK_MS, requestTimeoutMs: 5000 }),
    savingTicks: 0,
  }))
  #waiting: Message[] = []
  #requests = 0

  constructor(seed: number) {
    this.#random = new Random(seed, 'lab')
    const weather = { ...noFaults, delay: [TICK_MS, TICK_MS] } as const
    const luck = new Random(seed, 'network')
    this.#network = new Network(this.#schedule, luck, weather, () => undefined)
    this.#network.intercept = ({ message: { from, to } }) => [
      Math.max(this.slow.get(from) ?? 0, this.slow.get(to) ?? 0),
    ]
    this.servers = ids(5).map((id) => {
      const server = new TestNode({
        id,
        initialConfiguration: configuration(ids(5)),
        options: { seed: seed * 100 + id, ...TIMES },
        watch: this.#watch,
      })
      server.slowDisk = true // a save takes a tick
      return server
    })
  }

  /** Virtual milliseconds since the beginning. */
  get now(): number {
    return this.#schedule.now
  }

  /** How many entries any node has applied. */
  get committed(): number {
    return this.#watch.applied
  }

  server(id: NodeId): TestNode {
    const server = this.servers[id - 1]
    assert(server !== undefined, `there is no n${id}`)
    return server
  }

  /** A random whole number from 0 up to, but not including, `bound`. */
  below(bound: number): number {
    return Math.floor(this.#random.next() * bound)
  }

  sleep(ms: number): void {
    for (let left = Math.ceil(ms / TICK_MS); left > 0; left -= 1) this.#tick()
  }

  /** Waits until this is true. Fails after ten seconds of virtual time. */
  until(what: string, true_: () => boolean): void {
    for (const end = this.now + 10_000; !true_(); this.#tick()) {
      assert(this.now < end, `${what}: not within 10 s. ${this.#describe()}`)
    }
  }

  #tick(): void {
    for (const server of this.servers) {
      if (this.paused.has(server.id)) continue
      if (!this.stalled.has(server.id)) server.completeSaves()
      const health = this.#health[server.id - 1] ?? assert.fail()
      const { status } = server
      health.savingTicks = status.savedIndex < status.lastIndex ? health.savingTicks + 1 : 0
      server.step(...leaderInputs(health.collector.collect(status), health.savingTicks), {
        kind: 'tick',
      })
    }
    this.#collect()
    for (const message of this.#waiting.splice(0)) this.#receive(message)
    this.#schedule.runTo(this.now + TICK_MS)
  }

  #receive(message: Message): boolean {
    if (this.paused.has(message.to)) this.#waiting.push(message)
    else this.server(message.to).step({ kind: 'receive', message })
    this.#collect()
    return true
  }

  #collect(): void {
    for (const server of this.servers) {
      for (const message of server.takeOutbox()) {
        const { from, to } = message
        this.#network.send({ from: `${from}`, to: `${to}`, message }, () => this.#receive(message))
      }
      for (const answer of server.answers.splice(0)) this.#answers.set(answer.requestId, answer)
    }
  }

  /** Gives a new command to this node. Returns its index in the log, or null if the node does not lead. */
  propose(id: NodeId): LogIndex | null {
    this.#requests += 1
    const requestId = this.#requests
    const data = bytes(`c${requestId}`)
    this.server(id).step({ kind: 'propose', requestId, command: 'ADD', data })
    this.#collect()
    const answer = this.#answers.get(requestId)
    return answer?.kind === 'accepted' ? answer.index : null
  }

  /** Waits until exactly one node leads in the latest term, and returns it. */
  leader(): NodeId {
    for (let attempt = 0; attempt < 20; attempt += 1) {
      this.sleep(450 + this.below(100))
      const leaders = this.servers.filter(({ status }) => status.role === 'leader')
      leaders.sort((a, b) => b.status.currentTerm - a.status.currentTerm)
      if (leaders[0] !== undefined) return leaders[0].id
    }
    assert.fail(`no leader. ${this.#describe()}`)
  }

  /** The term of all nodes. Fails if they differ. */
  term(): Term {
    const terms = new Set(this.servers.map(({ status }) => status.currentTerm))
    assert.equal(terms.size, 1, `the servers disagree on the term. ${this.#describe()}`)
    return [...terms][0] ?? 0
  }

  /** Gives commands to whoever leads, until at least so many nodes have applied one of them. */
  agree(expected: number): void {
    for (const end = this.now + 10_000; this.now < end; this.sleep(50)) {
      for (const id of ids(5)) {
        const index = this.propose(id)
        if (index === null) continue
        const text = `ADD c${this.#requests}`
        const have = () => this.servers.filter(({ applied }) => applied[index - 1]?.text === text)
        for (const patience = this.now + 2000; this.now < patience; this.sleep(20)) {
          if (have().length >= expected) return
        }
      }
    }
    assert.fail(`no ${expected} servers agreed on a command in 10 s. ${this.#describe()}`)
  }

  /** Repairs everything. Then all nodes must agree on another command and on the term. */
  finish(): void {
    for (const ill of [this.slow, this.stalled, this.paused]) ill.clear()
    this.agree(5)
    this.sleep(1000)
    this.term()
  }

  #describe(): string {
    return this.servers
      .map(({ id, status: { role, currentTerm, commitIndex, lastIndex } }) => {
        return `n${id} ${role} term=${currentTerm} commit=${commitIndex} last=${lastIndex}`
      })
      .join('; ')
  }
}

/** Runs a test with three seeds. `SEEDS` sets how many, and `SEED` chooses a single one. */
export function lab(body: (lab: Lab) => void): void {
  const { SEED: given, SEEDS: count } = process.env
  const seeds = given === undefined ? ids(Number(count ?? 3)) : [Number(given)]
  assert(seeds.length > 0 && seeds.every(Number.isSafeInteger), 'SEED and SEEDS are whole numbers')
  for (const seed of seeds) {
    try {
      const world = new Lab(seed)
      body(world)
      world.finish()
    } catch (error) {
      const why = error instanceof Error ? error.stack : String(error)
      throw new Error(`seed ${seed} (again: SEED=${seed} npm test -- test/lab): ${why}`, {
        cause: error,
      })
    }
  }
}
