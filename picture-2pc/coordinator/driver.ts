import { randomUUID } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { machineClock } from '../../common/clock.ts'
import { CodedError } from '../../common/errors.ts'
import type { Logger } from '../../common/logger.ts'
import { type Coordinator, PATIENCE } from '../protocol/coordinator.ts'
import type {
  CoordinatorEvent,
  CoordinatorInput,
  CoordinatorOutput,
  CoordinatorRecord,
  CoordinatorState,
  CountedVote,
  Outcome,
  RequestKey,
} from '../protocol/coordinator-io.ts'
import type { Run } from '../protocol/lineage.ts'
import type {
  DecisionMessage,
  DecisionQuery,
  Hello,
  NodeName,
  Operation,
  Space,
  TellsDecision,
  TransactionId,
  VoteRequest,
} from '../protocol/messages.ts'
import { Calls } from '../shell/calls.ts'
import { DutyLoop } from '../shell/duty-loop.ts'
import type { Reply as Arrived } from '../shell/event-stream/events.ts'
import { reasonOf } from '../shell/reason.ts'
import type { Journal } from '../shell/storage/journal.ts'
import { SpaceWatch } from '../shell/storage/space-watch.ts'
import { Refused } from './participant-link.ts'
import type { Participants } from './participants.ts'

const TICK_MS = 50
/** Long, because a participant that has just started is busy, and a late answer is as good as an early one. */
const GREETING_MS = 30_000

/** What a coordinator's checkpoint holds: the state of its core, and the requests that can be repeated. */
export interface CoordinatorSnapshot {
  readonly core: CoordinatorState
  readonly requests: readonly CoordinatorRecord[]
}

export interface DriverParts {
  readonly core: Coordinator
  readonly journal: Journal<CoordinatorRecord, CoordinatorSnapshot>
  readonly participants: Participants
  readonly log: Logger
  /** Milliseconds. */
  readonly voteTimeout: number
  readonly ackTimeout: number
  requests(): readonly CoordinatorRecord[]
  observe(event: CoordinatorEvent): void
  /** Called when a participant's reply arrives. The core's own event may come later, after a write to the disk. */
  answered(reply: Arrived): void
  /** Called when a commit is about to be recorded. */
  committed(record: Extract<CoordinatorRecord, { type: 'commit' }>): void
  /** Called when these records are on the disk. */
  saved(records: readonly CoordinatorRecord[], tookMs: number): void
  fatal(error: unknown): void
}

type Reply = { readonly outcome: Outcome } | TellsDecision

/** Runs the core of the coordinator: gives it requests, votes and the time, and does what it returns. */
export class Driver {
  readonly #parts: DriverParts
  readonly #loop: DutyLoop<
    CoordinatorInput,
    CoordinatorOutput,
    CoordinatorRecord,
    CoordinatorSnapshot
  >
  readonly #calls = new Calls<Reply>()
  readonly #space: SpaceWatch
  #stopping = false

  constructor(parts: DriverParts) {
    this.#parts = parts
    const { core, journal, log, fatal } = parts
    this.#loop = new DutyLoop({
      core,
      journal,
      clock: machineClock,
      ticks: { input: { kind: 'tick' }, everyMs: TICK_MS, needed: () => core.awaitsTime },
      fatal,
      recordOf: (output) => {
        if (output.kind !== 'force' && output.kind !== 'write') return null
        if (output.record.type === 'commit') parts.committed(output.record)
        return { record: output.record, forced: output.kind === 'force' }
      },
      execute: (output) => this.#execute(output),
      saved: (records, tookMs) => parts.saved(records, tookMs),
      snapshot: () => ({ core: core.snapshot(), requests: parts.requests() }),
    })
    this.#space = new SpaceWatch({
      journal,
      log,
      accepts: ACCEPTS,
      changed: (space) => this.#loop.submit({ kind: 'space', space }),
      fatal,
    })
  }

  /** Resolves when the start of this run is recorded. */
  async start(run: Run): Promise<void> {
    this.#loop.submit({ kind: 'start', run })
    await this.read(() => null)
    this.#parts.participants.open((from, trouble) => {
      const reason = trouble === null ? '' : reasonOf(trouble)
      this.#loop.submit({ kind: 'connection', from, trouble: reason })
    })
    this.#space.start()
  }

  /** What the own disk has room for. */
  get space(): Space {
    return this.#space.space
  }

  /** Whether all participants listen to this run, so that a transaction that begins now can commit. */
  get allListen(): boolean {
    return this.#parts.core.allListen
  }

  /** Whether the participants listen to another copy of this coordinator. */
  get fenced(): boolean {
    return this.#parts.core.fenced
  }

  get stopping(): boolean {
    return this.#stopping
  }

  /** A new name for a transaction. The bytes of an upload are sent under this name before the transaction begins. */
  newTransactionId(): TransactionId {
    return randomUUID()
  }

  /** Rejects with CodedError while no upload can begin. */
  async checkCanUpload(): Promise<void> {
    this.#checkCanBegin()
    if (this.space !== 'plenty') await this.#space.look() // pictures may have been deleted since the last look
    if (this.space !== 'plenty') throw new CodedError('DISK_FULL')
  }

  #checkCanBegin(): void {
    if (this.#stopping) throw new CodedError('STOPPING')
    if (this.fenced) throw new CodedError('COORDINATOR_FENCED')
    if (this.#calls.isFull) throw new CodedError('OVERLOADED')
  }

  /**
   * Runs one transaction. Resolves when its client can be told the outcome. Rejects if it was not begun, or if the
   * outcome cannot be told yet. In the second case it may be committed.
   */
  async transact(
    transactionId: TransactionId,
    filename: string,
    operation: Operation,
    requestKey: RequestKey | null,
  ): Promise<Outcome> {
    this.#checkCanBegin()
    const reply = await this.#calls.open((callId) =>
      this.#loop.submit({ kind: 'begin', callId, transactionId, filename, operation, requestKey }),
    )
    if ('outcome' in reply) return reply.outcome
    throw new CodedError('INTERNAL', 'the core gave an answer instead of an outcome')
  }

  /**
   * The outcome of a commit, for a client that repeats its request. Null: all participants have acknowledged it. Like
   * the first request, this waits for one acknowledgement, and rejects if none comes.
   */
  async confirmed(transactionId: TransactionId): Promise<Outcome | null> {
    const until = performance.now() + PATIENCE * this.#parts.ackTimeout
    do {
      const outcome = await this.read((core) => core.outcome(transactionId))
      if (outcome === null || outcome.details.includes('ACK')) return outcome
      if (this.fenced) throw new CodedError('COORDINATOR_FENCED')
      await sleep(TICK_MS)
    } while (!this.#stopping && performance.now() < until)
    throw new CodedError('OUTCOME_UNKNOWN', WHY['OUTCOME_UNKNOWN'])
  }

  /** Answers the question of a participant in doubt. */
  async decisionOf(query: DecisionQuery): Promise<TellsDecision> {
    if (this.#calls.isFull) throw new CodedError('OVERLOADED')
    const reply = await this.#calls.open((callId) =>
      this.#loop.submit({ kind: 'query', callId, query }),
    )
    if ('answer' in reply) return reply
    throw new CodedError('INTERNAL', 'the core gave an outcome instead of an answer')
  }

  /** Reads the state of the core, as far as it is on the disk. */
  read<T>(view: (core: Coordinator) => T): Promise<T> {
    return this.#loop.read(() => view(this.#parts.core))
  }

  /** From now on, no new transaction begins. */
  drain(): void {
    this.#stopping = true
  }

  async stop(): Promise<void> {
    this.drain()
    this.#space.stop()
    await this.#loop.stop()
    this.#calls.rejectAll(new CodedError('STOPPING'))
  }

  #execute(output: CoordinatorOutput): void {
    switch (output.kind) {
      case 'send':
        this.#send(output.to, output.message)
        break
      case 'fenced':
        this.#parts.log.error(
          `Node ${output.from} listens to another copy of this coordinator, so this one begins no more transactions. Stop one of the two. If only this one runs, put its right disk back, or start it with an empty one (docs/DISKS.md).`,
        )
        break
      case 'reply':
        this.#calls.settle(output.callId, output)
        break
      case 'answer':
        this.#calls.settle(output.callId, output)
        break
      case 'refuse':
        this.#calls.fail(output.callId, new CodedError(output.reason, WHY[output.reason] ?? ''))
        break
      case 'event':
        this.#parts.observe(output.event)
        break
      case 'force':
      case 'write':
        break // saved by the loop
    }
    this.#space.note()
  }

  #send(to: NodeName, message: Hello | VoteRequest | DecisionMessage): void {
    switch (message.kind) {
      case 'Hello':
        return this.#greet(to, message)
      case 'VoteRequest':
        return this.#requestVote(to, message)
      default:
        return this.#deliver(to, message)
    }
  }

  #greet(to: NodeName, message: Hello): void {
    this.#parts.participants
      .link(to)
      ?.greet(message, GREETING_MS)
      .then(
        (welcome) => this.#loop.submit({ kind: 'welcome', from: to, welcome }),
        () => undefined, // the core greets it again
      )
  }

  #requestVote(to: NodeName, message: VoteRequest): void {
    const { transactionId } = message
    const count = (vote: CountedVote, position = 0) =>
      this.#loop.submit({ kind: 'vote', transactionId, from: to, vote, position })
    const link = this.#parts.participants.link(to)
    if (link === undefined) return count({ vote: 'none', reason: 'not configured' })
    link.vote(message, this.#parts.voteTimeout).then(
      ({ callId, reply: { voteGranted, reason, likes, position, replaces } }) => {
        const type = voteGranted ? 'VoteCommit' : 'VoteAbort'
        this.#parts.answered({ type, from: to, transactionId, number: callId })
        const yes = { vote: 'commit', likes, ...(replaces && { replaces }) } as const
        count(voteGranted ? yes : { vote: 'abort', reason }, position)
      },
      (error: unknown) => count({ vote: 'none', reason: reasonOf(error) }),
    )
  }

  #deliver(to: NodeName, message: DecisionMessage): void {
    const { transactionId } = message
    const failed = (reason: string) =>
      this.#loop.submit({ kind: 'deliveryFailed', transactionId, from: to, reason })
    const link = this.#parts.participants.link(to)
    if (link === undefined) return failed('not configured')
    link.decide(message, this.#parts.ackTimeout).then(
      ({ callId, reply: { success, position } }) => {
        this.#parts.answered({ type: 'Ack', from: to, transactionId, number: callId })
        if (success) this.#loop.submit({ kind: 'ack', transactionId, from: to, position })
        else failed('the Ack says no success')
      },
      (error: unknown) => {
        failed(reasonOf(error))
        // It does not listen to this coordinator, so it has to be greeted again.
        if (error instanceof Refused && error.code === 'COORDINATOR_FENCED') {
          this.#loop.submit({ kind: 'connection', from: to, trouble: reasonOf(error) })
        }
      },
    )
  }
}

/** What the client of a transaction has to know about an error besides its sentence. */
const WHY: Readonly<Record<string, string>> = {
  OUTCOME_UNKNOWN: 'it is recorded as committed, but no participant has confirmed that yet',
}

const ACCEPTS = {
  plenty: 'transactions can begin',
  deletesOnly: 'only deletes can begin',
  none: 'no transaction can begin',
} as const
