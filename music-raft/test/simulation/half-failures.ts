import { Random } from '../../../lab/world/random.ts'
import { quorum } from '../../raft/quorum.ts'
import { Client } from './client.ts'
import { LastingFaults } from './lasting-faults.ts'
import type { NodeProcess } from './node-process.ts'
import { ENTRY_WEIGHT, type HalfFailure, type HalfFailureModel } from './plan.ts'
import { ELECTION_MS, PlannedTransfers } from './planned-transfers.ts'
import type { World } from './world.ts'

/** One clear fault is overcome within this time. */
const LASTING_MS = 15_000
/** For slow nodes and for several faults, no time is promised. This allows for several of the longest backoffs. */
const IN_THE_END_MS = 300_000
/** A follower that the new leader does not reach follows the old one until its election timeout. */
const NOTICE_MS = 3_100
const START_MS = 60_000

const GRADUAL: readonly HalfFailure[] = ['crawlingDisk', 'slowLinks', 'slowLink', 'lateLinks']

/** A phase with one or two faults that last. The rules are checked at its end, before anything is repaired. */
export class HalfFailures {
  readonly #world: World
  readonly #model: HalfFailureModel
  readonly #random: Random
  readonly #faults: LastingFaults

  constructor(world: World, model: HalfFailureModel) {
    this.#world = world
    this.#model = model
    this.#random = new Random(world.plan.seed, 'half failures')
    this.#faults = new LastingFaults(world, this.#random)
  }

  async run(): Promise<void> {
    const world = this.#world
    const { faults, isIdle } = this.#model
    await this.#until(START_MS, () => world.nodes.every(isReady))
    const planned = new PlannedTransfers(world)
    await this.#until(this.#random.between(1_000, 4_000))
    if (isIdle) {
      for (const client of world.clients) client.finish()
      await this.#until(this.#random.between(1_000, 4_000))
    }
    if (planned.isElecting) await this.#until(START_MS, () => !planned.isElecting)
    const leader = this.#leader
    if (leader === undefined) return world.fail('No leader, although nothing is wrong')
    const term = leader.server?.leadership.term
    const injectedAt = world.scheduler.now
    for (const fault of faults) {
      this.#faults.inject(fault, this.#random.chance(0.5) ? leader : this.#faults.anyOther(leader))
    }
    await this.#until(LASTING_MS + this.#random.pick([0, 0, 5_000, 20_000]))
    await this.#checkMajorityIsReady(planned)
    await this.#checkReadyNodesServe(planned)
    const mustStay = this.#hasSoundMajority(leader) && !planned.offeredSince(injectedAt, term)
    if (mustStay && (this.#leader !== leader || leader.server?.leadership.term !== term)) {
      world.fail(`Needless election: n${leader.id} had a sound majority`)
    }
    if (mustStay && !faults.includes('lateLinks')) await this.#checkSlowFollowersCatchUp(leader)
    world.count(this.#leader === leader ? 'leaders kept' : 'leaders replaced')
  }

  /**
   * Rule 2: a majority is ready whenever a majority has working disks and reaches each other both ways. But a leader
   * that is slow may stay while it commits.
   */
  async #checkMajorityIsReady(planned: PlannedTransfers): Promise<void> {
    const { nodes } = this.#world
    if (!nodes.some((node) => this.#hasSoundMajority(node))) return
    const holds = () => nodes.filter(isReady).length >= quorum(nodes.length)
    if (planned.isElecting && !holds()) await this.#until(ELECTION_MS, holds)
    // A leader cannot see whom its successor reaches. With a successor that reaches no majority, the fault begins anew.
    const unfit = nodes.filter((node) => !this.#hasSoundMajority(node)).map(({ id }) => id)
    const leftMs = planned.lastTo(unfit) + LASTING_MS - this.#world.scheduler.now
    if (leftMs > 0 && !holds()) {
      this.#world.count('transfers to a node without a majority')
      await this.#until(leftMs, holds)
    }
    if ((this.#isGradual || this.#model.faults.length > 1) && !holds()) {
      const serving = this.#serving()
      await this.#until(IN_THE_END_MS, () => holds() || serving())
      if (!holds() && serving()) return this.#world.count('slow leaders that serve')
    }
    if (!holds()) this.#world.fail(`No majority is ready: ${this.#describe()}`)
    this.#world.count('majorities ready')
  }

  /** Returns a condition: a slow leader has stayed for the usual time of a hand-over, and has served a write since. */
  #serving(): () => boolean {
    const { scheduler, clients, workload } = this.#world
    let known = { leader: this.#leader, since: scheduler.now }
    return () => {
      if (known.leader !== this.#leader) known = { leader: this.#leader, since: scheduler.now }
      const { leader, since } = known
      if (!this.#isGradual || leader === undefined || this.#hasSoundMajority(leader)) return false
      const last = clients.flatMap(({ history }) => history.at(-1) ?? [])
      return last.some(
        (it) => it.call > since + LASTING_MS && it.output !== null && !workload.isRead(it.input),
      )
    }
  }

  /** Rule 1: a node that is ready serves a write and a read. */
  async #checkReadyNodesServe(planned: PlannedTransfers): Promise<void> {
    const world = this.#world
    const ready = world.nodes.filter(isReady)
    world.count('nodes not ready', world.nodes.length - ready.length)
    const readyAt = world.scheduler.now
    let open = ready.length
    const ask = (client: Client, node: NodeProcess, [input, ...rest]: readonly unknown[]): void => {
      if (input === undefined) return void open--
      let wasAlwaysReady = true
      node.running?.replicated?.observe({
        ticked: () => {
          wasAlwaysReady &&= isReady(node)
        },
      })
      client.askOnce(node, input, (isServed) => {
        if (isServed) world.count('served by a ready node')
        else if (planned.electedSince(readyAt - NOTICE_MS) && this.#saysItIsCutOff(node))
          world.count('cut off by a transfer')
        else if (!this.#isGradual || (wasAlwaysReady && isReady(node))) {
          world.fail(
            `n${node.id} is ready and does not serve ${JSON.stringify(input)}: ${this.#describe()}`,
          )
        }
        ask(client, node, isServed ? rest : [])
      })
    }
    for (const node of ready) {
      const client = new Client(world, 100 + node.id)
      client.finish()
      world.inspectors.push(client)
      ask(client, node, [world.workload.probe(client.name), world.workload.read])
    }
    await this.#until(START_MS, () => open === 0)
  }

  /** A leader cannot see whom its successor reaches. A node that loses its way to the leader can only say so. */
  #saysItIsCutOff(node: NodeProcess): boolean {
    const leader = this.#leader
    return leader !== undefined && this.#world.links.isBlocked(node.id, leader.id) && !isReady(node)
  }

  /** Rule 3: when the writes end, a follower needs about as long as its link takes for what it lacks. */
  async #checkSlowFollowersCatchUp(leader: NodeProcess): Promise<void> {
    const { nodes, links, clients } = this.#world
    const isSlow = ({ id }: NodeProcess) =>
      !links.isSound(id, leader.id) && !links.isBlocked(id, leader.id)
    const slow = nodes.filter(
      (node) => node !== leader && !this.#faults.ill.has(node) && isSlow(node),
    )
    if (slow.length === 0 || leader.server === null) return
    for (const client of clients) client.settle()
    await this.#until(LASTING_MS, () => clients.every(({ isSettled }) => isSettled))
    const { raft, log } = leader.server
    const from = Math.min(...slow.map(({ server }) => server?.raft.lastIndex ?? 0))
    // One snapshot may be on its way, and out of date.
    let bytes = from < log.firstIndex - 1 ? 2 * (raft.snapshot?.size ?? 0) : 0
    for (let index = from + 1; index <= raft.lastIndex; index += 1) {
      bytes += log.entry(index)?.encoded.length ?? 0
    }
    const withinMs = 5_000 + (1.5 * 8_000 * ENTRY_WEIGHT * bytes) / this.#faults.bitsPerSecond
    const holds = () => slow.every(({ server }) => (server?.raft.lastIndex ?? 0) >= raft.lastIndex)
    if (!holds()) await this.#until(withinMs, holds)
    if (!holds()) this.#world.fail(`A slow follower has not caught up: ${this.#describe()}`)
    this.#world.count('slow followers caught up')
  }

  /** Whether this node is one of a majority whose disks work, and who reach each other both ways and fast. */
  #hasSoundMajority(node: NodeProcess): boolean {
    const { nodes, links } = this.#world
    const grows = (chosen: readonly NodeProcess[], rest: readonly NodeProcess[]): boolean =>
      chosen.length >= quorum(nodes.length) ||
      rest.some(
        (next, at) =>
          chosen.every(({ id }) => links.isSound(id, next.id)) &&
          grows([...chosen, next], rest.slice(at + 1)),
      )
    const sound = nodes.filter((each) => each !== node && !this.#faults.ill.has(each))
    return !this.#faults.ill.has(node) && grows([node], sound)
  }

  get #isGradual(): boolean {
    return this.#model.faults.some((fault) => GRADUAL.includes(fault))
  }

  get #leader(): NodeProcess | undefined {
    return this.#world.nodes.find(
      ({ server, isRunning }) => isRunning && server?.leadership.role === 'leader',
    )
  }

  async #until(ms: number, holds: () => boolean = () => false): Promise<void> {
    await this.#world.scheduler.run(ms, () => this.#world.failure !== null || holds())
  }

  #describe(): string {
    const lines = this.#world.nodes.map(({ id, running }) => {
      const { raft, notReadyBecause } = running?.replicated?.status() ?? {}
      return `n${id} ${raft?.role} term=${raft?.currentTerm} last=${raft?.lastIndex} ${notReadyBecause || 'ready'}`
    })
    return `${this.#model.faults.join(' and ')}; ${lines.join('; ')}`
  }
}

/** A process that is frozen says nothing. */
function isReady({ isRunning, running }: NodeProcess): boolean {
  return isRunning && running?.replicated?.status().ready === true
}
