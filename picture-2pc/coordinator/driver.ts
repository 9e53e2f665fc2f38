import { randomUUID } from 'node:crypto'
import { status } from '@grpc/grpc-js'
import { sleep, systemClock } from '../../common/clock.ts'
import { DISPLACED } from '../../common/disk/directory-guard.ts'
import type { StallDetector } from '../../common/disk/stall-detector.ts'
import { CodedError } from '../../common/errors.ts'
import type { Logger } from '../../common/process/logger.ts'
import { hasStatus } from '../../common/rpc/client.ts'
import { RUN_DOCTOR } from '../../common/run-doctor.ts'
import type { Coordinator } from '../protocol/coordinator.ts'
import type {
  CoordinatorEvent,
  CoordinatorInput,
  CoordinatorOutput,
  CoordinatorRecord,
  CoordinatorState,
  CountedVote,
  IdempotencyKey,
  Outcome,
} from '../protocol/coordinator-io.ts'
import { attemptTimeout, type DeliveryTiming, firstAckTimeout } from '../protocol/delivery.ts'
import type { Incarnation } from '../protocol/lineage.ts'
import type {
  DecisionMessage,
  DecisionReply,
  DecisionRequest,
  Hello,
  NodeName,
  Operation,
  Space,
  TransactionId,
  VoteRequest,
} from '../protocol/messages.ts'
import type { DriverGuard, DriverLog, DriverTiming } from '../shell/driver-dependencies.ts'
import { EffectLoop } from '../shell/effect-loop.ts'
import type { Reply as ParticipantReply } from '../shell/event-stream/events.ts'
import { PendingCalls } from '../shell/pending-calls.ts'
import { reasonOf } from '../shell/reason.ts'
import { DiskSpaceMonitor } from '../shell/storage/disk-space-monitor.ts'
import { detectStalls } from '../shell/storage/stalls.ts'
import { logAbort } from './log-lines.ts'
import { type ParticipantLink, Refused } from './participant-link.ts'
import { SlowParticipants } from './slow-participants.ts'
import { Turns } from './turns.ts'

const TICK_MS = 50
/** Long, because a participant that has just started is busy, and a late answer is as good as an early one. */
const HANDSHAKE_TIMEOUT_MS = 30_000

/** What a coordinator's checkpoint holds: the state of its core, and the commits with an idempotency key. */
export interface CoordinatorSnapshot {
  readonly core: CoordinatorState
  readonly requests: readonly CoordinatorRecord[]
}

/** The driver's transport: one link to each participant. */
export interface ParticipantLinks {
  /** Calls `changed` with null for every new connection, and with the reason when one is lost. */
  open(changed: (name: NodeName, failure: Error | null) => void): void
  link(name: NodeName): Pick<ParticipantLink, 'handshake' | 'vote' | 'decide'> | undefined
  /** Resolves when the participant has done a forced write. */
  probe(name: NodeName, deadlineMs: number): Promise<unknown>
}

export interface DriverDependencies extends DriverTiming {
  readonly core: Coordinator
  readonly wal: DriverLog<CoordinatorRecord, CoordinatorSnapshot>
  readonly guard?: DriverGuard
  readonly participants: ParticipantLinks
  readonly log: Logger
  /** Milliseconds. */
  readonly voteTimeout: number
  readonly delivery: DeliveryTiming
  requests(): readonly CoordinatorRecord[]
  observe(event: CoordinatorEvent): void
  /** Called when a participant's reply arrives. The core's own event may come later, after a log write. */
  answered(reply: ParticipantReply): void
  /** Called when a commit is about to be recorded. */
  committed(record: Extract<CoordinatorRecord, { type: 'commit' }>): void
  /** Called when these records are durable. */
  saved(records: readonly CoordinatorRecord[], tookMs: number): void
  fatal(error: unknown): void
}

type Reply = { readonly outcome: Outcome } | DecisionReply

/** Runs the core of the coordinator: feeds it requests, votes and ticks, and executes its effects. */
export class Driver {
  /** Whether the own disk finishes its work. */
  readonly disk: StallDetector
  readonly slow: SlowParticipants
  readonly #deps: DriverDependencies
  readonly #loop: EffectLoop<
    CoordinatorInput,
    CoordinatorOutput,
    CoordinatorRecord,
    CoordinatorSnapshot
  >
  readonly #calls = new PendingCalls<Reply>()
  readonly #space: DiskSpaceMonitor
  readonly #turns: Turns
  #stopping = false

  constructor(deps: DriverDependencies) {
    this.#deps = deps
    const { core, wal, log, fatal, voteTimeout, clock = systemClock, tickMs = TICK_MS } = deps
    const probe = (name: NodeName) =>
      deps.participants.probe(name, Math.max(HANDSHAKE_TIMEOUT_MS, voteTimeout))
    this.slow = new SlowParticipants({ clock, log, voteTimeout, probe })
    this.#turns = new Turns(clock)
    this.disk = detectStalls(clock, log)
    // The clock of the core stands still during a slow write. Otherwise votes would time out before they are asked for.
    let slowWritesMs = 0
    this.#loop = new EffectLoop({
      core: { step: (input, now) => core.step(input, now - slowWritesMs) },
      wal,
      disk: this.disk,
      clock,
      ticks: { input: { kind: 'tick' }, everyMs: tickMs, needed: () => core.needsTicks },
      fatal,
      recordOf: (output) => {
        if (output.kind !== 'force' && output.kind !== 'write') return null
        if (output.record.type === 'commit') deps.committed(output.record)
        return { record: output.record, forced: output.kind === 'force' }
      },
      execute: (output) => this.#execute(output),
      saved: (records, tookMs) => {
        if (tookMs > voteTimeout / 2) slowWritesMs += tookMs
        deps.saved(records, tookMs)
      },
      blocked: () => this.#calls.rejectAll(new CodedError('OUTCOME_UNKNOWN', DISPLACED)),
      snapshot: () => ({ core: core.snapshot(), requests: deps.requests() }),
    })
    this.#space = new DiskSpaceMonitor({
      wal,
      guard: deps.guard,
      log,
      clock,
      accepts: ACCEPTS,
      changed: (space) => this.#loop.submit({ kind: 'space', space }),
      fatal,
    })
  }

  /** Resolves when the start record of this incarnation is durable. */
  async start(incarnation: Incarnation): Promise<void> {
    this.#loop.submit({ kind: 'start', incarnation })
    await this.#loop.read(() => null)
    this.#deps.participants.open((from, failure) => {
      const reason = failure === null ? '' : reasonOf(failure)
      this.slow.forget(from)
      this.#loop.submit({ kind: 'connection', from, trouble: reason })
    })
    this.#space.start()
  }

  /** Which operations the free space on this node's disk allows. */
  get space(): Space {
    return this.#space.space
  }

  /** Whether a new transaction can commit, as far as the work so far has shown. */
  get isReady(): boolean {
    const canBegin =
      !this.#stopping && !this.fenced && this.space !== 'none' && !this.disk.isStalled
    const areAllThere = this.#deps.core.allAccepted && this.slow.tooSlow.length === 0
    return canBegin && !this.isDisplaced && areAllThere
  }

  /** Whether the data directory was moved, replaced or deleted. Then no transaction begins or commits. */
  get isDisplaced(): boolean {
    return this.#deps.guard?.isDisplaced === true
  }

  /** Whether this coordinator is fenced: a participant has accepted another copy of it. */
  get fenced(): boolean {
    return this.#deps.core.fenced
  }

  get stopping(): boolean {
    return this.#stopping
  }

  /** A new transaction id. The bytes of an upload are staged under this id before the transaction begins. */
  newTransactionId(): TransactionId {
    return randomUUID()
  }

  /** Rejects with CodedError while no upload can begin. */
  async checkCanUpload(): Promise<void> {
    this.#checkCanBegin()
    if (this.space !== 'plenty') await this.disk.unlessStalled(this.#space.poll()) // pictures may have been deleted since the last poll
    if (this.space !== 'plenty') throw new CodedError('DISK_FULL')
  }

  #checkCanBegin(): void {
    if (this.#stopping) throw new CodedError('STOPPING')
    if (this.fenced) throw new CodedError('COORDINATOR_FENCED')
    if (this.isDisplaced) {
      this.#deps.guard?.refused()
      throw new CodedError('DATA_DIR_LOST')
    }
    this.#checkCanCall()
  }

  #checkCanCall(): void {
    if (this.#loop.isBlocked) throw new CodedError('DATA_DIR_LOST')
    if (this.disk.isStalled) throw new CodedError('DISK_STALLED')
    if (this.#calls.isFull) throw new CodedError('OVERLOADED')
  }

  /**
   * Runs one transaction in its turn. Resolves when its client can be told the outcome. Rejects if it was not begun, or
   * if the outcome cannot be told yet. In the second case it may be committed.
   */
  async transact(
    transactionId: TransactionId,
    filename: string,
    operation: Operation,
    idempotencyKey: IdempotencyKey | null,
    /** Gives the operation in place of `operation`, when its turn has come. */
    revise?: () => Promise<Operation>,
  ): Promise<Outcome> {
    this.#checkCanBegin()
    return this.#turns.take(filename, async () => {
      const revised = revise === undefined ? operation : await revise()
      this.#checkCanBegin()
      const reply = await this.#calls.open((callId) =>
        this.#loop.submit({
          kind: 'begin',
          callId,
          transactionId,
          filename,
          operation: revised,
          requestKey: idempotencyKey,
        }),
      )
      if ('outcome' in reply) return reply.outcome
      throw new CodedError('INTERNAL', 'the core gave an answer instead of an outcome')
    })
  }

  /**
   * The outcome of a commit, for a client that retries its request. Null: all participants have acknowledged it. Like
   * the first request, this waits for one acknowledgement, and rejects if none comes.
   */
  async confirmed(transactionId: TransactionId): Promise<Outcome | null> {
    const { clock = systemClock } = this.#deps
    const until = clock.now() + firstAckTimeout(this.#deps.delivery)
    do {
      const outcome = await this.#loop.read(() => this.#deps.core.outcome(transactionId))
      if (outcome === null || outcome.details.includes('ACK')) return outcome
      if (this.fenced) throw new CodedError('COORDINATOR_FENCED')
      await sleep(clock, TICK_MS)
    } while (!this.#stopping && clock.now() < until)
    throw new CodedError('OUTCOME_UNKNOWN', ERROR_DETAILS['OUTCOME_UNKNOWN'])
  }

  /** Answers the DecisionRequest of a participant in doubt. */
  async decisionOf(decisionRequest: DecisionRequest): Promise<DecisionReply> {
    this.#checkCanCall()
    const reply = await this.#calls.open((callId) =>
      this.#loop.submit({ kind: 'decisionRequest', callId, decisionRequest }),
    )
    if ('answer' in reply) return reply
    throw new CodedError('INTERNAL', 'the core gave an outcome instead of an answer')
  }

  /** Reads the state of the core, and resolves when what was read is durable. Rejects if the disk is stalled. */
  read<T>(view: (core: Coordinator) => T): Promise<T> {
    return this.disk.ifWorking(() => this.#loop.read(() => view(this.#deps.core)))
  }

  /** From now on, no new transaction begins. */
  drain(): void {
    this.#stopping = true
  }

  /** Whether all inputs so far are handled, and their records are durable. */
  get idle(): boolean {
    return this.#loop.idle
  }

  async stop(): Promise<void> {
    this.drain()
    this.#space.stop()
    this.slow.stop()
    await this.#loop.stop()
    this.#calls.rejectAll(new CodedError('STOPPING'))
  }

  #execute(output: CoordinatorOutput): void {
    switch (output.kind) {
      case 'send':
        this.#send(output.to, output.message)
        break
      case 'fenced':
        this.#deps.log.error(
          `Node ${output.from} listens to another copy of this coordinator, so this one begins no more transactions. Stop one of the two. If only this one runs, put its right disk back, or start it with an empty one. ${RUN_DOCTOR}`,
        )
        break
      case 'reply':
        if (output.outcome.decision === 'abort') logAbort(this.#deps.log, output.outcome)
        this.#calls.settle(output.callId, output)
        break
      case 'answer':
        this.#calls.settle(output.callId, output)
        break
      case 'refuse':
        this.#calls.fail(
          output.callId,
          new CodedError(output.reason, ERROR_DETAILS[output.reason] ?? ''),
        )
        break
      case 'event':
        this.#deps.observe(output.event)
        break
      case 'force':
      case 'write':
        break // saved by the loop
    }
    this.#space.reportChange()
  }

  #send(to: NodeName, message: Hello | VoteRequest | DecisionMessage): void {
    switch (message.kind) {
      case 'Hello':
        return this.#handshake(to, message)
      case 'VoteRequest':
        return this.#requestVote(to, message)
      default:
        return this.#deliver(to, message)
    }
  }

  #handshake(to: NodeName, message: Hello): void {
    this.#deps.participants
      .link(to)
      ?.handshake(message, HANDSHAKE_TIMEOUT_MS)
      .then(
        (helloReply) =>
          this.#loop.submit({ kind: 'helloReply', from: to, helloReply, known: message.known }),
        () => undefined, // the core retries the handshake
      )
  }

  #requestVote(to: NodeName, message: VoteRequest): void {
    const { transactionId } = message
    const count = (vote: CountedVote, position = 0) =>
      this.#loop.submit({ kind: 'vote', transactionId, from: to, vote, position })
    const link = this.#deps.participants.link(to)
    if (link === undefined) return count({ vote: 'none', reason: 'not configured' })
    link.vote(message, this.#deps.voteTimeout).then(
      ({ callId, reply: { voteGranted, reason, likes, position, replaces } }) => {
        const type = voteGranted ? 'VoteCommit' : 'VoteAbort'
        this.#deps.answered({ type, from: to, transactionId, number: callId })
        if (voteGranted) this.slow.wasInTime(to)
        const yes = { vote: 'commit', likes, ...(replaces && { replaces }) } as const
        count(voteGranted ? yes : { vote: 'abort', reason }, position)
      },
      (error: unknown) => {
        if (hasStatus(error, status.DEADLINE_EXCEEDED)) this.slow.suspect(to)
        count({ vote: 'none', reason: reasonOf(error) })
      },
    )
  }

  #deliver(to: NodeName, message: DecisionMessage): void {
    const { transactionId } = message
    const { delivery, clock = systemClock } = this.#deps
    let hasFailed = false
    const failed = (reason: string) => {
      if (!hasFailed) this.#loop.submit({ kind: 'deliveryFailed', transactionId, from: to, reason })
      hasFailed = true
    }
    const link = this.#deps.participants.link(to)
    if (link === undefined) return failed('not configured')
    // The attempt counts as failed after the ack timeout, but the call may stay open for a late Ack.
    const deadlineMs = attemptTimeout(delivery)
    const late = () => failed(`no answer within ${delivery.ackTimeout} ms`)
    const cancelLate =
      deadlineMs > delivery.ackTimeout ? clock.after(delivery.ackTimeout, late) : null
    link.decide(message, deadlineMs).then(
      ({ callId, reply: { success, position } }) => {
        cancelLate?.()
        this.#deps.answered({ type: 'Ack', from: to, transactionId, number: callId })
        if (success) this.#loop.submit({ kind: 'ack', transactionId, from: to, position })
        else failed('the Ack says no success')
      },
      (error: unknown) => {
        cancelLate?.()
        failed(reasonOf(error))
        // The participant has not accepted this incarnation, so the handshake must be repeated.
        if (error instanceof Refused && error.code === 'COORDINATOR_FENCED') {
          this.#loop.submit({ kind: 'connection', from: to, trouble: reasonOf(error) })
        }
      },
    )
  }
}

/** What the client of a transaction has to know about an error besides its message. */
const ERROR_DETAILS: Readonly<Record<string, string>> = {
  OUTCOME_UNKNOWN: 'it is recorded as committed, but no participant has confirmed that yet',
}

const ACCEPTS = {
  plenty: 'transactions can begin',
  deletesOnly: 'only deletes can begin',
  none: 'no transaction can begin',
} as const
