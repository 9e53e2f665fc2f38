import { AsyncScheduler } from '../../../lab/test/async-scheduler.ts'
import { type FlightEvent, Network } from '../../../lab/world/network.ts'
import type { Envelope } from '../../../lab/world/process.ts'
import { Random } from '../../../lab/world/random.ts'
import { History } from '../../invariants/history.ts'
import type { Outcome } from '../../protocol/coordinator-io.ts'
import type { NodeName, Operation } from '../../protocol/messages.ts'
import { type Adversary, nobody, RandomAdversary } from './adversary.ts'
import { CLIENT_TIMEOUT_MS, Client, mixed, solo, upload } from './client.ts'
import { CoordinatorProcess, coordinatorName } from './coordinator-process.ts'
import type { Ending } from './disk.ts'
import { LastingFaults } from './lasting-faults.ts'
import { ParticipantProcess } from './participant-process.ts'
import type { Plan } from './plan.ts'
import type { Process } from './process.ts'

/** Virtual milliseconds. */
const SAFETY_LIMIT = 60_000
const LIVENESS_LIMIT = 60_000

/** One simulated cluster, its clients and its observer; everything that happens follows from the plan. */
export class World {
  readonly plan: Plan
  readonly scheduler = new AsyncScheduler()
  readonly history = new History()
  /** It carries calls and replies. Their text is for the trace. */
  readonly network: Network<string>
  readonly coordinator: CoordinatorProcess
  readonly participantProcesses: readonly ParticipantProcess[]
  readonly clients: readonly Client[]
  /** Pictures that only transactions touch. */
  readonly transactional: readonly string[]
  adversary: Adversary = nobody
  readonly lasting = new LastingFaults()
  /** What the liveness phase found. */
  readonly stuck: string[] = []
  readonly lines: string[] | null
  readonly #disks: Random
  readonly #byName = new Map<NodeName, Process>()
  /** When everything was repaired, virtual milliseconds. */
  healedAt = 0
  #ids = 0
  #isHealed = false

  constructor(plan: Plan, tracing = false) {
    const stream = (name: string) => new Random(plan.seed, name)
    this.plan = plan
    this.lines = tracing ? [] : null
    this.#disks = stream('disks')
    const observe = (event: FlightEvent, letter: Envelope<string>) => this.#observe(event, letter)
    this.network = new Network(this.scheduler, stream('network'), plan.network, observe)
    this.transactional = Array.from({ length: plan.pictures }, (_, index) => `p${index}.png`)
    this.coordinator = new CoordinatorProcess(coordinatorName, this)
    this.participantProcesses = Array.from(
      { length: plan.participants },
      (_, index) => new ParticipantProcess(`n${index + 1}`, this),
    )
    this.clients = Array.from(
      { length: plan.clients },
      (_, index) =>
        new Client(`u${index + 1}`, this, plan.transactionsPerClient, stream(`client ${index}`)),
    )
    for (const process of [...this.nodes, ...this.clients]) {
      this.#byName.set(process.name, process)
    }
  }

  get participants(): readonly NodeName[] {
    return this.participantProcesses.map(({ name }) => name)
  }

  get nodes(): readonly (CoordinatorProcess | ParticipantProcess)[] {
    return [this.coordinator, ...this.participantProcesses]
  }

  process(name: NodeName): Process {
    const process = this.#byName.get(name)
    if (process === undefined) throw new Error(`there is no ${name}`)
    return process
  }

  nextId(kind: string): string {
    this.#ids += 1
    return `${kind}${this.#ids}`
  }

  saveTime(): number {
    return this.#isHealed ? 1 : this.#disks.between(...this.plan.saveTime)
  }

  /** How the next process that dies leaves its disk. */
  ending(): Ending {
    const random = this.#disks
    const varies = this.plan.keeps === 'some'
    return {
      keeps: (unsynced) => this.#keeps(unsynced),
      tears: varies && random.chance(0.5),
      cutsPower: varies && random.chance(0.5),
      random,
    }
  }

  #keeps(unsynced: number): number {
    if (this.plan.keeps !== 'some') return this.plan.keeps === 'all' ? unsynced : 0
    return this.#disks.pick([0, unsynced, this.#disks.below(unsynced + 1)])
  }

  #observe(event: FlightEvent, { from, to, message }: Envelope<string>): void {
    this.history.count(event)
    if (event === 'lost') this.trace(`${from} > ${to} lost: ${message}`)
    if (event === 'arrived') this.trace(`${from} > ${to} ${message}`)
  }

  /** Nothing passes in this direction for so many milliseconds. */
  cut(from: NodeName, to: NodeName, duration: number): void {
    this.trace(`cut ${from} > ${to} for ${Math.round(duration)} ms`)
    this.history.count('cuts')
    this.network.cut(from, to, duration)
  }

  trace(line: string): void {
    this.lines?.push(`${this.scheduler.now.toFixed(1).padStart(8)}  ${line}`)
  }

  /** A client's transaction; `done` hears the outcome, or null when there is no answer. */
  begin(
    client: Process,
    filename: string,
    operation: Operation,
    done: (outcome: Outcome | null) => void,
  ): void {
    client.call(
      coordinatorName,
      { kind: 'Begin', filename, operation },
      CLIENT_TIMEOUT_MS,
      (reply) => {
        done(reply?.kind === 'outcome' ? reply.outcome : null)
      },
    )
  }

  async start(): Promise<void> {
    for (const server of this.nodes) server.start()
    await this.scheduler.settled()
    for (const node of this.participants) this.#uploadSolo(node)
  }

  #uploadSolo(node: NodeName): void {
    const operation = upload('solo')
    this.process(node).handle({ kind: 'Plain', filename: solo, operation }, () => undefined)
  }

  /** The safety phase: clients work while everything fails that the plan lets fail. */
  async run(): Promise<void> {
    await this.start()
    await this.scheduler.run(1_000, () => this.nodes.every(({ idle }) => idle))
    const chance = new RandomAdversary(this, new Random(this.plan.seed, 'faults'))
    this.adversary = chance
    for (const client of this.clients) client.start()
    await this.scheduler.run(SAFETY_LIMIT, () => this.clients.every(({ isDone }) => isDone))
    chance.end()
    await this.heal()
    await this.settle()
  }

  /** Repairs everything. */
  async heal(): Promise<void> {
    this.trace('healed')
    this.healedAt = this.scheduler.now
    this.#isHealed = true
    this.adversary = nobody
    this.network.heal()
    for (const server of this.nodes) server.endRestore()
    await this.scheduler.run(1)
    for (const server of this.nodes) {
      server.mend()
      server.start()
      server.resume()
    }
    await this.scheduler.settled()
    this.coordinator.setSpace('plenty')
    for (const participant of this.participantProcesses) participant.setSpace('plenty')
  }

  /** The liveness phase: once all failures are repaired, all must decide, unlock and forget. */
  async settle(): Promise<void> {
    if (!(await this.scheduler.run(LIVENESS_LIMIT, () => this.isSettled))) {
      this.stuck.push(`not settled ${LIVENESS_LIMIT} ms after everything was repaired`)
    }
    // Messages may still be on their way, and aborts are sent again.
    await this.scheduler.run(20_000)
  }

  /** Checks that no picture is locked any more. */
  async probe(): Promise<void> {
    for (const filename of [...this.transactional, mixed]) {
      await this.#probe(filename, upload('probe'))
      await this.#probe(filename, { kind: 'like' })
    }
  }

  /** Whether all is decided, acknowledged and on disk. */
  get isSettled(): boolean {
    if (this.nodes.some(({ isRunning }) => !isRunning)) return false
    const { open, committing } = this.coordinator.core
    return (
      open + committing === 0 &&
      this.coordinator.idle &&
      this.participantProcesses.every(({ idle, core }) => idle && core.state.prepared.size === 0)
    )
  }

  /** A later transaction on the picture must commit. */
  async #probe(filename: string, operation: Operation): Promise<void> {
    let outcome: Outcome | null | undefined
    const client = new Client('probe', this, 0, new Random(this.plan.seed, 'probe'))
    client.start()
    this.begin(client, filename, operation, (heard) => {
      outcome = heard
    })
    await this.scheduler.run(CLIENT_TIMEOUT_MS, () => outcome !== undefined)
    if (outcome?.decision !== 'commit') {
      const why = JSON.stringify(outcome?.votes ?? 'no answer')
      this.stuck.push(`${operation.kind} of ${filename} after healing: ${why}`)
    }
    client.end()
  }

  /** What every node knows must be what its disk says. */
  async restartAll(): Promise<void> {
    for (const participant of this.participantProcesses) {
      const before = JSON.stringify([...participant.core.state.pictures])
      participant.end()
      await this.scheduler.settled()
      participant.start()
      await this.scheduler.settled()
      const after = JSON.stringify([...participant.core.state.pictures])
      if (before !== after) this.stuck.push(`${participant.name} lost ${before}: has ${after}`)
    }
    // Each gets a new handshake, and is told what it may forget.
    await this.scheduler.run(500)
  }
}
