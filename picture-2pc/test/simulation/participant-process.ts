import type { StallDetector } from '../../../common/disk/stall-detector.ts'
import { OlderCopy } from '../../../common/disk/storage-errors.ts'
import type { ProcessIncarnation } from '../../../lab/world/incarnation.ts'
import { Driver, type Reply as DriverReply } from '../../participant/driver.ts'
import type { AcceptedCoordinator } from '../../protocol/handshake.ts'
import type {
  CallId,
  DecisionReply,
  DecisionRequest,
  NodeName,
  Operation,
  TransactionId,
} from '../../protocol/messages.ts'
import { Participant } from '../../protocol/participant.ts'
import type { ParticipantInput } from '../../protocol/participant-io.ts'
import type { ParticipantRecord } from '../../protocol/participant-records.ts'
import type { ParticipantSnapshot } from '../../protocol/participant-state.ts'
import type { Picture } from '../../protocol/pictures.ts'
import type { Staged } from '../../protocol/resource.ts'
import { detectStalls } from '../../shell/storage/stalls.ts'
import { coordinatorName } from './coordinator-process.ts'
import { Disk } from './disk.ts'
import { Environment } from './environment.ts'
import type { Reply, Request } from './messages.ts'
import { Process } from './process.ts'

/** What exists only while the process is up. */
interface Running {
  readonly core: Participant
  readonly driver: Driver
  readonly stalls: StallDetector
  readonly environment: Environment
  /** The staged bytes of each upload. Null: a vote has claimed them. */
  readonly staged: Map<TransactionId, Staged | null>
}

/** The requests that become an input of the core. */
type CoreRequest = Exclude<Request, { kind: 'Stage' | 'Begin' | 'Connected' | 'Probe' | 'Read' }>

/** A participant's process: the shipped core and Driver, on a simulated disk and network. */
export class ParticipantProcess extends Process {
  protected override readonly disk = new Disk<ParticipantRecord, ParticipantSnapshot>(
    this.name,
    (record) => this.#onDurable(record),
  )
  /** Files with the bytes of pictures, by name. */
  blobs = new Map<string, string>()
  #backedUpBlobs = new Map<string, string>()
  #replacedBlobs = new Map<string, string>()
  /** Whether an older copy has voted yes or acknowledged a commit. */
  #hasPromised = false
  /** Whether it has passed its last handshake. The coordinator relies on no promise without that. */
  #hasPassed = false
  #running: Running | null = null

  get core(): Participant {
    if (this.#running === null) throw new Error(`${this.name} is down`)
    return this.#running.core
  }

  get idle(): boolean {
    return this.#running?.driver.idle ?? false
  }

  protected override async open(incarnation: ProcessIncarnation): Promise<void> {
    const { plan, participants } = this.world
    const peers = participants.filter((name) => name !== this.name)
    const config = {
      id: this.name,
      coordinators: [coordinatorName],
      peers,
      maxPrepared: plan.maxPrepared,
      decisionRequests: plan.decisionRequests,
    }
    const { base, records } = await this.disk.open()
    const core = new Participant(config, this.now(), base, records)
    if (core.state.prepared.size > 0) this.world.history.count('restarts in doubt')
    this.#running = this.#assemble(core, incarnation)
    this.#sweep()
    const id = this.world.nextId('R')
    this.runs(this.#running.driver.start(id))
    this.#connect(id)
  }

  #assemble(core: Participant, incarnation: ProcessIncarnation): Running {
    const { history } = this.world
    const environment = new Environment(this.world, this, incarnation)
    const staged = new Map<TransactionId, Staged | null>()
    const shared = environment.dependencies(this.disk)
    const stalls = detectStalls(incarnation, shared.log)
    stalls.onChange((isStalled) => {
      if (isStalled) this.world.coordinator.lose(this.name)
      else this.connect()
    })
    const driver = new Driver({
      ...shared,
      core,
      disk: stalls,
      blobs: {
        remove: async (blob) => environment.effect('discard', () => this.blobs.delete(blob)),
        removed: () => Promise.resolve(),
      },
      staging: {
        claim: (transactionId) => incarnation.enter(() => staged.set(transactionId, null)),
        drop: (transactionId) =>
          environment.effect('unstage', () => {
            const blob = staged.get(transactionId)?.blob
            if (blob === undefined) return
            this.blobs.delete(blob)
            staged.delete(transactionId)
          }),
      },
      decisions: { ask: (to, decisionRequest) => this.#ask(environment, to, decisionRequest) },
      observe: (event) => {
        if (incarnation.isOver || event.kind !== 'decided' || !event.asked) return
        history.count(event.by === coordinatorName ? 'told' : 'told by a peer')
      },
      fatal: (error) => {
        if (!(error instanceof OlderCopy)) return shared.fatal(error)
        environment.effect('outdated', () => {
          history.count('older copies refused')
          this.#hasPassed = false
          this.world.trace(`${this.name} is an older copy`)
          this.end()
        })
      },
    })
    return { core, driver, stalls, environment, staged }
  }

  /** The coordinator has a new connection to it. */
  connect(): void {
    this.#connect(this.core.state.lineage.incarnation)
  }

  #connect(incarnation: string): void {
    const connected = { kind: 'Connected', from: this.name, incarnation } as const
    this.call(coordinatorName, connected, 200, (reply) => {
      if (reply === null) this.after(100, () => this.#connect(incarnation))
    })
  }

  /** How far its disk knows the coordinator's log; null: not at all, or it cannot be asked now. */
  hasAccepted(): AcceptedCoordinator | null {
    if (this.#running === null || this.unsynced > 0 || this.disk.isCopy) return null
    return this.core.state.coordinators.get(coordinatorName) ?? null
  }

  override backUp(): void {
    if (this.disk.isCopy) return
    super.backUp()
    this.#backedUpBlobs = new Map(this.blobs)
  }

  override restore(isEmpty = false): boolean {
    if (this.world.coordinator.lacksWitness || !super.restore(isEmpty)) return false
    this.#hasPromised = false
    this.#hasPassed = false
    this.#replacedBlobs = this.blobs
    this.blobs = isEmpty ? new Map() : new Map(this.#backedUpBlobs)
    return true
  }

  override endRestore(): void {
    if (!this.disk.isCopy) return
    if (this.isTrusted) {
      // The copy lacks nothing that the coordinator knew of, only what this node did alone.
      this.world.history.count('copies taken for good')
      this.world.history.likes(this.name).done = 0
    } else {
      this.blobs = this.#replacedBlobs
    }
    super.endRestore()
  }

  protected override get isTrusted(): boolean {
    return this.#hasPromised && this.#hasPassed
  }

  /** Removes the files that nothing refers to. */
  #sweep(): void {
    const { pictures, prepared } = this.core.state
    const needed = new Set([...pictures.values()].map(({ blob }) => blob))
    for (const { blob } of prepared.values()) if (blob !== null) needed.add(blob)
    for (const blob of this.blobs.keys()) if (!needed.has(blob)) this.blobs.delete(blob)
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
    // Single operations on an older copy would be lost with it.
    if (request.kind === 'Plain' && this.disk.isCopy) return
    if (this.isIdle && (request.kind === 'VoteRequest' || request.kind === 'Stage')) return
    if (request.kind === 'Handshake' && request.incarnation !== this.incarnation) return
    const running = this.#running
    if (running === null || request.kind === 'Begin' || request.kind === 'Connected') return
    const { driver, stalls, environment, staged } = running
    if (request.kind === 'Probe' || request.kind === 'Read') {
      const work = (): Promise<boolean> =>
        request.kind === 'Read'
          ? driver.read(({ state }) => state.pictures.has(request.filename))
          : stalls.watch('sync', new Promise((done) => this.forceWrite(() => done(true))))
      const done = stalls.ifWorking(work).then((success) => reply({ kind: 'done', success }))
      return environment.serve(done, reply)
    }
    if (request.kind === 'Stage') {
      if (!staged.has(request.transactionId)) {
        this.blobs.set(request.staged.blob, request.staged.sha256)
        const likes = running.core.state.resource.likesOf(request.filename, request.staged.sha256)
        staged.set(request.transactionId, { ...request.staged, likes })
      }
      return reply({ kind: 'staged', likes: staged.get(request.transactionId)?.likes ?? 0 })
    }
    const call = stalls
      .ifWorking(() => driver.call((callId) => this.#inputOf(running, request, callId)))
      .then((result) =>
        environment.effect(result.kind, () => reply(this.#replyOf(request, result))),
      )
    environment.serve(call, reply)
  }

  #inputOf({ staged }: Running, request: CoreRequest, callId: CallId): ParticipantInput {
    switch (request.kind) {
      case 'Handshake':
        return { kind: 'hello', callId, message: request.hello }
      case 'VoteRequest': {
        const bytes = staged.get(request.transactionId) ?? null
        return {
          kind: 'voteRequest',
          callId,
          message: request,
          staged: bytes,
          wallTime: this.now(),
        }
      }
      case 'DecisionRequest':
        return { kind: 'decisionRequest', callId, decisionRequest: request.decisionRequest }
      case 'Plain':
        return this.#local(callId, request.filename, request.operation)
      default:
        return { kind: 'decision', callId, message: request }
    }
  }

  #local(callId: CallId, filename: string, operation: Operation): ParticipantInput {
    const { kind } = operation
    if (kind === 'delete' || kind === 'like') return { kind, callId, filename }
    if (kind !== 'upload') throw new Error(`${kind} only runs in a transaction`)
    const { size, sha256, uploadTime } = operation
    const blob = this.world.nextId('blob')
    this.blobs.set(blob, sha256)
    const picture: Picture = { size, sha256, blob, likes: 0, uploadTime }
    return { kind: 'upload', callId, filename, picture }
  }

  /** The message for the driver's result. The history learns what it promises. */
  #replyOf(request: CoreRequest, result: DriverReply): Reply {
    const { history } = this.world
    const { incarnation } = this.core.state.lineage
    if (result.kind === 'vote' && request.kind === 'VoteRequest') {
      const { vote } = result
      if (vote.granted) history.fact(request.transactionId).yes.add(this.name)
      else history.count(vote.reason)
      if (vote.granted) this.#hasPromised = !this.isIdle
      return { kind: 'vote', vote, incarnation }
    }
    if (result.kind === 'helloReply' && request.kind === 'Handshake') {
      const { helloReply } = result
      this.#hasPassed ||= helloReply.accepted?.incarnation === request.hello.log.incarnation
      return { kind: 'helloReply', helloReply }
    }
    if (result.kind === 'ack' && 'transactionId' in request) {
      const decision = request.kind === 'GlobalCommit' ? 'commit' : 'abort'
      history.decided(request.transactionId, this.name, decision)
      if (decision === 'commit') this.#hasPromised = !this.isIdle
      return { kind: 'ack', position: result.position, incarnation }
    }
    if (result.kind === 'answer' && request.kind === 'DecisionRequest') {
      const { answer, by } = result
      history.answered(request.decisionRequest.transactionId, this.name, request.from, answer)
      return { kind: 'answer', answer, by }
    }
    if (result.kind === 'done') return { kind: 'done', success: result.success }
    throw new Error(`${this.name} answers ${request.kind} with ${result.kind}`)
  }

  #ask(
    environment: Environment,
    to: NodeName,
    decisionRequest: DecisionRequest,
  ): Promise<DecisionReply> {
    const { history, plan } = this.world
    const request = { kind: 'DecisionRequest', from: this.name, decisionRequest } as const
    return new Promise((resolve, reject) => {
      const settle = (reply: Reply | null) => {
        if (reply?.kind === 'answer') resolve({ answer: reply.answer, by: reply.by })
        else reject(new Error('failed'))
      }
      environment.effect('ask', () => {
        history.count(to === coordinatorName ? 'asked' : 'peers asked')
        this.call(to, request, plan.decisionRequestTimeout, (reply) =>
          this.point('reply to DecisionRequest', () => settle(reply)),
        )
      })
    })
  }

  #onDurable(record: ParticipantRecord): void {
    const { history } = this.world
    this.world.trace(`${this.name} has on disk: ${record.type} ${idOf(record)}`)
    if (record.type === 'commit') history.decided(record.transactionId, this.name, 'commit')
    if (record.type === 'abort') history.decided(record.transactionId, this.name, 'abort')
  }
}

function idOf(record: ParticipantRecord): string {
  switch (record.type) {
    case 'start':
      return record.incarnation
    case 'accept':
      return record.logPosition.incarnation
    case 'prepare':
      return record.transaction.transactionId
    case 'commit':
    case 'abort':
    case 'heuristicDecision':
      return record.transactionId
    default:
      return record.filename
  }
}
