import { isDeepStrictEqual } from 'node:util'
import { createLogger, type Logger } from '../../../common/process/logger.ts'
import { AsyncScheduler } from '../../../lab/test/async-scheduler.ts'
import { Network } from '../../../lab/world/network.ts'
import { Random } from '../../../lab/world/random.ts'
import type { Configuration, Message, NodeId, Term } from '../../raft/messages.ts'
import type { RaftEvent } from '../../raft/ready.ts'
import { Checks } from './checkers/all.ts'
import { checkLinearizability } from './checkers/linearizability.ts'
import { Client } from './client.ts'
import { FailureHints } from './failure-hints.ts'
import { HalfFailures } from './half-failures.ts'
import { Links } from './links.ts'
import { Nemesis } from './nemesis.ts'
import { NodeProcess } from './node-process.ts'
import { Operator } from './operator.ts'
import { addressOf, nameOf, type Plan } from './plan.ts'
import { queueWorkload } from './queue-workload.ts'
import type { Workload } from './workload.ts'

/** Once all is repaired, the cluster must have recovered within so many virtual milliseconds. */
const LIVENESS = 120_000

const silent = createLogger({ node: 'simulation', level: 'silent', format: 'json' }).log

/** One cluster, its clients, its operator and its troubles; everything follows from the plan. */
export class World {
  readonly plan: Plan
  readonly workload: Workload
  readonly scheduler = new AsyncScheduler()
  /** It carries messages of Raft, and calls, which have none. */
  readonly network: Network<Message | null>
  readonly links = new Links(this.scheduler)
  readonly operator: Operator
  readonly hints: FailureHints
  readonly checks: Checks
  readonly clients: readonly Client[]
  /** They ask only what a check tells them to. */
  readonly inspectors: Client[] = []
  readonly nodes: NodeProcess[] = []
  readonly counts = new Map<string, number>()
  /** Every event as a line, if asked for. */
  readonly lines: string[] | null
  /** What is wrong; null: nothing so far. */
  failure: string | null = null
  isHealed = false
  /** The newest configuration that is known to be committed. */
  configuration: Configuration
  #configurationIndex = 0
  readonly #nemesis: Nemesis
  readonly #random: Random

  constructor(plan: Plan, tracing = false, workload: Workload = queueWorkload) {
    this.workload = workload
    this.plan = plan
    this.lines = tracing ? [] : null
    this.checks = new Checks((what) => this.fail(what))
    this.#random = new Random(plan.seed, 'world')
    const random = new Random(plan.seed, 'network')
    this.network = new Network(this.scheduler, random, plan.network, (event, { message }) => {
      this.count(event)
      if (event === 'sent' && message !== null) this.#traceMessage(message)
    })
    this.#placeFarNodes()
    this.operator = new Operator(this)
    this.hints = new FailureHints(this)
    this.#nemesis = new Nemesis(this)
    const ids = Array.from({ length: plan.cluster.voters }, (_, place) => place + 1)
    this.configuration = {
      voters: ids
        .slice(0, plan.isRecovered ? 1 : undefined)
        .map((id) => ({ id, address: addressOf(id) })),
      learners: [],
    }
    for (const id of ids) this.nodes.push(new NodeProcess(this, id, false))
    const { count } = plan.clients
    this.clients = Array.from({ length: count }, (_, i) => new Client(this, i + 1))
  }

  node(id: NodeId): NodeProcess | undefined {
    return this.nodes.find((each) => each.id === id)
  }

  /** Nodes that clients know. */
  get reachable(): readonly NodeProcess[] {
    const { voters, learners } = this.configuration
    return this.nodes.filter(({ id }) => [...voters, ...learners].some((each) => each.id === id))
  }

  /** Whether the members have changed since the cluster began. */
  get hasChanged(): boolean {
    return this.#configurationIndex > 0
  }

  /** Members of the committed configuration, and of every configuration that a node uses. */
  get known(): readonly NodeId[] {
    const inForce = this.nodes.flatMap(({ server }) => server?.raft.configuration ?? [])
    return [this.configuration, ...inForce].flatMap(({ voters, learners }) =>
      [...voters, ...learners].map(({ id }) => id),
    )
  }

  count(what: string, times = 1): void {
    this.counts.set(what, (this.counts.get(what) ?? 0) + times)
  }

  trace(line: () => string): void {
    this.lines?.push(`${this.scheduler.now.toFixed(2).padStart(10)}  ${line()}`)
  }

  /** What goes from these nodes or to them takes longer, from the start of the run to its end. */
  #placeFarNodes(): void {
    const { ids, delay } = this.plan.far
    const far = new Set(ids.map(nameOf))
    this.network.intercept = ({ from, to }) => {
      if (!far.has(from) && !far.has(to)) return [0]
      this.count('sent far')
      return [delay]
    }
  }

  /** Carries a call or its answer. It may be lost, but never arrives twice. */
  call(from: string, to: string, arrive: () => void): void {
    let hasArrived = false
    this.network.send({ from, to, message: null }, () => {
      if (!hasArrived) arrive()
      hasArrived = true
      return true
    })
  }

  #traceMessage(message: Message): void {
    if (this.lines === null) return
    const { type, from, to, ...rest } = message
    const show = (_key: string, value: unknown) =>
      value instanceof Uint8Array ? value.length : Array.isArray(value) ? value.length : value
    this.trace(() => `n${from} > n${to} ${type} ${JSON.stringify(rest, show)}`)
  }

  logger(id: NodeId): Logger {
    if (this.lines === null) return silent
    const write = (line: string) => {
      const { msg } = JSON.parse(line) as { msg: string }
      this.trace(() => (msg.startsWith('Node') ? msg : `Node ${id} ${msg}`))
    }
    return createLogger({ node: String(id), level: 'info', format: 'json', destination: { write } })
      .log
  }

  /** The run ends with the first thing that is wrong. */
  fail(what: string): void {
    this.trace(() => `FAILED ${what}`)
    this.failure ??= `at ${this.scheduler.now.toFixed(2)} ms: ${what}`
  }

  /** `term`: the node's own. */
  observe({ id, checks }: NodeProcess, event: RaftEvent, term: Term): void {
    checks.observe(id, event, term)
    if (event.kind === 'becameLeader') this.#elected(id)
    if (event.kind === 'leaderSuspected') this.hints.suspected(event.leaderId)
    if (event.kind === 'snapshotInstalled') this.count('snapshots installed')
    if (event.kind === 'compacted') this.count('snapshots taken')
    if (event.kind === 'truncated') this.count('logs cut')
    if (event.kind === 'recovered' && event.id === id) this.#recovered(id)
    if (event.kind !== 'configChanged' || !event.committed) return
    if (event.index <= this.#configurationIndex) return
    this.#configurationIndex = event.index
    this.configuration = event.configuration
  }

  #elected(id: NodeId): void {
    this.count('elections')
    const node = this.node(id)
    if (node === undefined) return
    this.#nemesis.elected(node)
    this.operator.elected(node)
  }

  #recovered(id: NodeId): void {
    this.count('disks recovered')
    const node = this.node(id)
    if (node !== undefined) node.damage = null
  }

  restartLater(node: NodeProcess): void {
    this.count('crashes')
    const after = this.isHealed
      ? NodeProcess.restartAfter
      : this.#random.between(10, this.plan.outage)
    this.scheduler.after(after, () => node.start())
  }

  /** Starts a process that is to be added to the cluster, on an empty disk. It may be one that left before. */
  joining(id: NodeId): void {
    const known = this.node(id)
    if (known === undefined) this.nodes.push(new NodeProcess(this, id, true))
    else {
      known.crash('process')
      known.goneSince = null
      known.wipe()
      known.join()
    }
    this.node(id)?.start()
  }

  /** First anything may fail, and no promise may be broken. Then all is repaired, and requests must be answered. */
  async run(): Promise<void> {
    const [first, ...others] = this.nodes
    if (this.plan.isRecovered) await first?.recover(others.map(({ id }) => id))
    for (const node of this.nodes) node.start()
    for (const client of this.clients) client.start()
    this.operator.start()
    this.#nemesis.start()
    this.hints.start()
    const { halfFailures, safety } = this.plan
    if (halfFailures !== undefined) await new HalfFailures(this, halfFailures).run()
    else await this.scheduler.run(safety, () => this.failure !== null)
    if (this.failure !== null) return
    this.#heal()
    const within = await this.scheduler.run(LIVENESS, () => this.#isOver())
    if (!within) this.fail(`not settled ${LIVENESS} ms after all was repaired: ${this.#describe()}`)
    for (const client of this.clients) client.finish()
    if (this.failure === null) await this.#probe()
    if (this.failure === null) this.#atEnd()
  }

  #heal(): void {
    this.trace(() => 'all is repaired')
    this.isHealed = true
    this.network.heal()
    this.links.heal()
    this.#placeFarNodes()
    for (const client of this.clients) client.settle()
    for (const node of this.nodes) {
      node.slowness = 1
      node.healDisk()
      node.empty()
      if (node.running !== null) node.running.disk.failNext = null
      node.resume()
      node.start()
    }
  }

  #isOver(): boolean {
    const settled = this.clients.every((client) => client.isSettled) && this.isSettled
    return this.failure !== null || settled
  }

  /** The members whose machines are not broken. */
  get #working(): readonly NodeProcess[] {
    return this.reachable.filter(({ goneSince }) => goneSince === null)
  }

  /** All working members are ready, follow one leader, and hold and have applied the same. */
  get isSettled(): boolean {
    const members = this.#working.map(({ server, running }) => ({ running, raft: server?.raft }))
    const found = members.find(({ raft }) => raft?.role === 'leader')
    if (found?.raft === undefined) return false
    if (this.plan.isRecovered && this.configuration.voters.length < this.nodes.length) return false
    const { raft: leader } = found
    const hash = found.running?.machine.stateHash()
    return members.every(
      ({ running, raft }) =>
        raft !== undefined &&
        raft.leaderId === leader.id &&
        raft.currentTerm === leader.currentTerm &&
        !raft.recovering &&
        raft.lastApplied === leader.lastIndex &&
        raft.commitIndex === leader.lastIndex &&
        // A node that installed a snapshot may still be reading it.
        running?.machine.stateHash() === hash &&
        running?.replicated?.status().ready,
    )
  }

  /** The cluster takes requests from everybody again. */
  async #probe(): Promise<void> {
    const idle = () => this.failure !== null || this.clients.every(({ isIdle }) => isIdle)
    await this.scheduler.run(LIVENESS, idle)
    let answered = 0
    for (const client of this.clients) {
      client.probe(() => {
        answered += 1
      })
    }
    const all = () => answered === this.clients.length && this.#isOver()
    const within = await this.scheduler.run(LIVENESS, () => this.failure !== null || all())
    if (!within) this.fail(`requests are not answered: ${this.#describe()}`)
  }

  #atEnd(): void {
    const members = this.#working
    const [first, ...others] = members.map(
      ({ running }) => running && this.workload.stateOf(running.machine),
    )
    if (others.some((other) => !isDeepStrictEqual(other, first))) {
      this.fail('State hash: members end in different states')
    }
    const applied = members.map(({ id, server }) => [id, server?.raft.lastApplied ?? 0] as const)
    this.checks.durability.atEnd(new Map(applied))
    if (this.plan.isRecovered) this.count('nodes joined by themselves', members.length - 1)
    this.count('entries', this.checks.raft.applied)
    this.count('repeats', this.checks.exactlyOnce.repeats)
    this.count('states compared', this.checks.hashes.compared)
    const history = [...this.clients, ...this.inspectors].flatMap((client) => client.history)
    const decided = checkLinearizability(this.workload.model, history, (what) => this.fail(what))
    this.count(decided ? 'histories' : 'undecided')
  }

  #describe(): string {
    const { voters, learners } = this.configuration
    const ids = (of: Configuration['voters']) => of.map(({ id }) => id).join(',')
    const lines = this.nodes.map(({ id, server }) => {
      if (server === null) return `n${id} is down`
      const { role, currentTerm, commitIndex, lastApplied, lastIndex, recovering } = server.raft
      return `n${id} ${role} term=${currentTerm} commit=${commitIndex} applied=${lastApplied} last=${lastIndex}${recovering ? ' recovering' : ''}`
    })
    const busy = this.clients.filter((client) => !client.isSettled).map(({ name }) => name)
    lines.push(`voters ${ids(voters)}; learners ${ids(learners)}; waiting ${busy.join(',')}`)
    return lines.join('; ')
  }
}
