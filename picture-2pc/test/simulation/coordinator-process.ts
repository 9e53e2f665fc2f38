import type { ProcessIncarnation } from '../../../lab/world/incarnation.ts'
import { type CoordinatorSnapshot, Driver } from '../../coordinator/driver.ts'
import { workingFirst } from '../../coordinator/slow-participants.ts'
import { Coordinator } from '../../protocol/coordinator.ts'
import type {
  CoordinatorInput,
  CoordinatorOutput,
  CoordinatorRecord,
} from '../../protocol/coordinator-io.ts'
import { Lineage } from '../../protocol/lineage.ts'
import { likesOfUpload, type NodeName } from '../../protocol/messages.ts'
import { Disk } from './disk.ts'
import { Environment } from './environment.ts'
import { SimulatedLinks } from './links.ts'
import type { Reply, Request } from './messages.ts'
import { Process } from './process.ts'

export const coordinatorName = 'c'
/** How long an operator takes to restart a fenced coordinator, virtual milliseconds. */
const OPERATOR_MS = 1_000
/** Keepalive ends a connection on which nothing arrives after this time at the latest. */
const KEEPALIVE_MS = 15_000

/** What exists only while the process is up. */
interface Running {
  readonly core: Coordinator
  readonly driver: Driver
  readonly links: SimulatedLinks
  readonly environment: Environment
}

/** The coordinator's process: the shipped core and Driver, on a simulated disk and network. */
export class CoordinatorProcess extends Process {
  protected override readonly disk = new Disk<CoordinatorRecord, CoordinatorSnapshot>(
    this.name,
    (record) => this.#onDurable(record),
  )
  /** The latest incarnation of each participant that has connected or replied. */
  readonly #incarnations = new Map<NodeName, string>()
  #backedUp = new Lineage(null)
  #running: Running | null = null
  #startedAt = 0

  get core(): Coordinator {
    if (this.#running === null) throw new Error(`${this.name} is down`)
    return this.#running.core
  }

  get idle(): boolean {
    return this.#running?.driver.idle ?? false
  }

  get isReady(): boolean {
    return this.#running?.driver.isReady ?? false
  }

  /** The nodes that `/readyz` names. */
  get blamed(): readonly NodeName[] {
    if (this.#running === null) return []
    const { driver, links } = this.#running
    return [...(driver.disk.isStalled ? [this.name] : []), ...links.lost, ...driver.slow.tooSlow]
  }

  /** A participant has ended its stream. */
  lose(name: NodeName): void {
    this.#running?.links.lose(name)
  }

  /** Keepalive ends the connections that a lasting fault has closed. They are opened again when it is healed. */
  noticeLostConnections(): void {
    for (const participant of this.world.participantProcesses) {
      const isClosed = () => this.world.lasting.drops(this.name, participant.name)
      const reopen = (): void => (isClosed() ? this.after(200, reopen) : participant.connect())
      if (!isClosed()) continue
      this.after(KEEPALIVE_MS, () => {
        this.lose(participant.name)
        reopen()
      })
    }
  }

  /** Asks one participant after the other, in the order of a download. */
  async read(filename: string): Promise<boolean> {
    if (this.#running === null) return false
    const { driver, links } = this.#running
    const connected = this.world.participants.map((name) => [name, !links.lost.has(name)] as const)
    for (const name of workingFirst(connected, driver.slow)) {
      const read = links.ask(name, { kind: 'Read', filename }, KEEPALIVE_MS)
      if (await read.catch(() => false)) return true
    }
    return false
  }

  protected override async open(incarnation: ProcessIncarnation): Promise<void> {
    const { world } = this
    const { plan, participants } = world
    this.#startedAt = world.scheduler.now
    const config = {
      id: this.name,
      participants,
      voteTimeout: plan.voteTimeout,
      delivery: { ...plan.delivery, maxRoundTrip: plan.voteTimeout },
      maxOpen: 1_000,
      forgetEvery: plan.forgetEvery,
    }
    const { base, records } = await this.disk.open()
    const core = new Coordinator(config, this.now(), base?.core ?? null, records)
    const step = core.step.bind(core)
    core.step = (input, now) => this.#observe(core, input, step(input, now))
    const environment = new Environment(world, this, incarnation)
    const links = new SimulatedLinks(world, this, environment, this.#incarnations)
    const driver = new Driver({
      ...environment.dependencies(this.disk),
      core,
      participants: links,
      voteTimeout: plan.voteTimeout,
      delivery: config.delivery,
      requests: () => [],
      observe: () => undefined,
      answered: () => undefined,
      committed: () => undefined,
    })
    this.#running = { core, driver, links, environment }
    this.runs(driver.start(world.nextId('R')))
  }

  /** Tells the history what the core did in one step. */
  #observe(core: Coordinator, input: CoordinatorInput, outputs: readonly CoordinatorOutput[]) {
    const { history } = this.world
    // An Ack may be ignored only while a handshake is pending.
    if (input.kind === 'ack' && (core.allAccepted || outputs.length > 0)) {
      history.fact(input.transactionId).acknowledged.add(input.from)
    }
    for (const output of outputs) {
      if (output.kind === 'reply') history.settled(output.outcome)
      if (output.kind !== 'fenced') continue
      this.world.trace(`${this.name} is fenced: ${output.from} has accepted another`)
      history.count('fenced')
      const wentBack = this.world.process(output.from).restoredAt >= this.#startedAt
      const { lastCommits, lineage } = core.snapshot()
      const isC5 =
        input.kind === 'helloReply' &&
        lastCommits.length === 0 &&
        input.helloReply.accepted?.log !== lineage.log
      if (wentBack && isC5) this.#restartAsAdvised()
    }
    return outputs
  }

  /**
   * Row C5 of the handshake cannot tell a participant that has moved on to another log from one that was put back to
   * it. `doctor` then advises a restart. Any other fenced coordinator stays so, and fails the liveness phase.
   */
  #restartAsAdvised(): void {
    this.world.history.count('fenced by a copy')
    this.after(OPERATOR_MS, () => {
      this.end()
      this.world.scheduler.after(0, () => this.start())
    })
  }

  /**
   * Only a copy that lacks something a participant knows of is put in place. No protocol can recognise any
   * other: commits that nobody has heard of are lost with the disk.
   */
  override restore(isEmpty = false): boolean {
    return (isEmpty || this.#isMissed()) && super.restore(isEmpty)
  }

  /**
   * Whether it runs on an older copy of which no running participant knows. Then no other disk may go back: that is the
   * limit "No witness" of docs/WRONG-DISKS.md, which the explorer covers.
   */
  get lacksWitness(): boolean {
    return this.disk.isCopy && !this.isIdle && !this.#isMissed()
  }

  #isMissed(): boolean {
    return this.world.participantProcesses.some((participant) => {
      const accepted = participant.hasAccepted()
      if (accepted === null) return false
      // While it has accepted a coordinator on an empty disk, it knows only the last commit of this log.
      const position = accepted.log === this.#backedUp.log ? accepted : accepted.committed
      return position !== null && !this.#backedUp.covers(position)
    })
  }

  override backUp(): void {
    if (!this.isRunning || this.unsynced > 0 || this.disk.isCopy) return
    super.backUp()
    this.#backedUp = new Lineage(this.core.snapshot().lineage)
  }

  protected override forget(): void {
    super.forget()
    this.#running = null
  }

  checkpoint(): void {
    if (!this.isRunning) return
    this.world.history.count('checkpoints')
    this.disk.checkpointDue = true
  }

  override handle(request: Request, reply: (reply: Reply) => void): void {
    this.point(request.kind, () => this.#handle(request, reply))
  }

  #handle(request: Request, reply: (reply: Reply) => void): void {
    const running = this.#running
    if (running === null) return
    if (request.kind === 'Connected') {
      running.links.connected(request.from, request.incarnation)
      reply({ kind: 'connected' })
    } else if (request.kind === 'DecisionRequest') {
      running.environment.serve(this.#answer(running, request, reply), reply)
    } else if (request.kind === 'Begin' && !this.isIdle) {
      running.environment.serve(this.#transact(running, request, reply), reply)
    }
  }

  async #answer(
    { driver, environment }: Running,
    { decisionRequest, from }: Extract<Request, { kind: 'DecisionRequest' }>,
    reply: (reply: Reply) => void,
  ): Promise<void> {
    const { answer, by } = await driver.decisionOf(decisionRequest)
    environment.effect('answer', () => {
      this.world.history.answered(decisionRequest.transactionId, this.name, from, answer)
      reply({ kind: 'answer', answer, by })
    })
  }

  async #transact(
    { driver, environment }: Running,
    { filename, operation }: Extract<Request, { kind: 'Begin' }>,
    reply: (reply: Reply) => void,
  ): Promise<void> {
    const { participants, history, plan } = this.world
    const transactionId = this.world.nextId('T')
    history.begin({ transactionId, filename, operation, participants })
    let kept = {}
    if (operation.kind === 'upload') {
      const { size, sha256 } = operation
      const stage = (to: NodeName) => {
        const staged = { blob: this.world.nextId('blob'), size, sha256 }
        const request = { kind: 'Stage', transactionId, filename, staged } as const
        return new Promise<Reply | null>((resolve) =>
          this.call(to, request, plan.voteTimeout, resolve),
        )
      }
      const answers = await Promise.all(participants.map(stage))
      kept = likesOfUpload(answers.flatMap((each) => (each?.kind === 'staged' ? [each.likes] : [])))
    }
    const outcome = await driver.transact(transactionId, filename, { ...operation, ...kept }, null)
    environment.effect('reply', () => {
      history.replied(outcome)
      reply({ kind: 'outcome', outcome })
    })
  }

  #onDurable(record: CoordinatorRecord): void {
    if (record.type === 'start' || record.type === 'participant') return
    this.world.trace(`${this.name} has on disk: ${record.type} ${record.transactionId}`)
    if (record.type !== 'commit') return
    this.world.history.decided(record.transactionId, this.name, 'commit')
    // After a checkpoint that a crash has interrupted, the disk shows its records again.
    const { commits } = this.world.history
    if (!commits.includes(record.transactionId)) commits.push(record.transactionId)
  }
}
