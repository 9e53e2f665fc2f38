import { DecisionRequests, type DecisionRequestTiming } from './decision-requests.ts'
import { judgeHello } from './handshake.ts'
import type { LogPosition } from './lineage.ts'
import { localOperation } from './local-operations.ts'
import type {
  CallId,
  Decision,
  DecisionAnswer,
  DecisionMessage,
  DecisionRequest,
  Hello,
  NodeName,
  Origin,
  Refusal,
  Space,
  TransactionId,
  TransactionRef,
  Vote,
  VoteRequest,
} from './messages.ts'
import { hasSpaceFor, isSameOperation, MAX_ON_FULL_DISK, withoutCondition } from './messages.ts'
import type { ParticipantInput, ParticipantOutput, TransactionStatus } from './participant-io.ts'
import type { ParticipantRecord, Prepared } from './participant-records.ts'
import { type ParticipantSnapshot, ParticipantState } from './participant-state.ts'
import type { Picture } from './pictures.ts'
import type { Resource } from './resource.ts'
import { VoteCache } from './vote-cache.ts'

type Input<Kind> = Extract<ParticipantInput, { kind: Kind }>

export interface ParticipantConfig {
  readonly id: NodeName
  /** This node takes part only in transactions of these coordinators. */
  readonly coordinators: readonly NodeName[]
  /** The other participants. */
  readonly peers: readonly NodeName[]
  readonly decisionRequests: DecisionRequestTiming
  /** Transactions that can be prepared at a time. More are refused. */
  readonly maxPrepared: number
}

/**
 * A participant of two-phase commit. When the coordinator asks for its vote, it votes yes only if it can commit. A
 * yes is a promise: the participant forces it to its log before it answers. From then on it is in doubt: it does not
 * know the decision, and must neither commit nor abort alone. The lock stays, and the participant asks for
 * the decision until it gets one. A commit is durable before it is acknowledged. What the transactions change is
 * behind resource.ts.
 *
 * | on disk at restart  | what happens                                               |
 * |---------------------|------------------------------------------------------------|
 * | nothing             | nothing is locked; others that ask are told "unknown"      |
 * | `prepare`           | in doubt: it keeps lock and bytes, and asks for a decision |
 * | `prepare`, `commit` | the change is made; GlobalCommit is acknowledged           |
 * | `prepare`, `abort`  | nothing is changed; GlobalAbort is acknowledged            |
 *
 * If the coordinator cannot tell the decision, the participants ask each other (cooperative termination). One that
 * has not voted can say "abort", because it will never vote yes from then on. But after a restart it cannot know that
 * it has not voted: its disk may be new, or a stale copy from which the vote is missing. Then it says "unknown".
 *
 * Read more: Mohan, Lindsay, Obermarck 1986 (presumed abort); Bernstein, Hadzilacos, Goodman 1987, §7.4 (cooperative
 * termination).
 */
export class Participant {
  readonly state: ParticipantState
  readonly #resource: Resource
  readonly #config: ParticipantConfig
  readonly #decisionRequests: DecisionRequests
  readonly #voteCache = new VoteCache()
  #space: Space = 'plenty'
  /** At least this many records are durable when the shell executes the next output. */
  #durablePosition: number
  /** The log position at which this incarnation last learned something about the log of each coordinator. */
  readonly #changedAt = new Map<NodeName, number>()
  #outputs: ParticipantOutput[] = []

  /**
   * Restores the state from a checkpoint and the records after it, and soon asks about what is in doubt.
   * `pictures`: the pictures of the checkpoint, which the caller has read already. `snapshot` does not repeat them.
   */
  constructor(
    config: ParticipantConfig,
    now: number,
    snapshot: ParticipantSnapshot | null = null,
    records: Iterable<ParticipantRecord> = [],
    pictures: Map<string, Picture> = new Map(),
  ) {
    this.#config = config
    this.state = new ParticipantState(snapshot, pictures)
    this.#resource = this.state.resource
    for (const record of records) this.state.apply(record)
    this.#durablePosition = this.state.lineage.end.position
    this.#decisionRequests = new DecisionRequests(config.decisionRequests)
    for (const id of this.state.prepared.keys()) this.#decisionRequests.begin(id, now, 0)
  }

  /** Whether a timer is pending. Otherwise this needs no ticks. */
  get needsTicks(): boolean {
    return !this.#decisionRequests.isEmpty
  }

  /** `now`: milliseconds of a monotonic clock. */
  step(input: ParticipantInput, now: number): readonly ParticipantOutput[] {
    this.#outputs = []
    switch (input.kind) {
      case 'start':
        this.#record('force', { type: 'start', incarnation: input.incarnation })
        break
      case 'hello':
        this.#onHello(input.callId, input.message, now)
        break
      case 'voteRequest':
        this.#onVoteRequest(input, now)
        break
      case 'decision':
        this.#onDecision(input.callId, input.message)
        break
      case 'decisionRequest':
        this.#onDecisionRequest(input.callId, input.decisionRequest)
        break
      case 'answered':
        this.#onAnswer(input, now)
        break
      case 'settle':
        this.#onSettle(input)
        break
      case 'space':
        this.#space = input.space
        break
      case 'tick':
        this.#ask(now, true)
        break
      default: {
        const { record, outputs } = localOperation(input, this.state, this.#space)
        if (record !== null) this.#record('force', record)
        this.#outputs.push(...outputs)
      }
    }
    return this.#outputs
  }

  /** Phase 1. This node votes yes only if it can commit, and forces that promise to its log before it answers. */
  #onVoteRequest(input: Input<'voteRequest'>, now: number): void {
    const { callId, message, staged, stagingFailure = 'NOT_STAGED', wallTime } = input
    const { transactionId, coordinatorId, origin, filename, participants } = message
    if (!this.#config.coordinators.includes(coordinatorId)) {
      return this.#emit({ kind: 'refuse', callId, reason: 'UNKNOWN_COORDINATOR' })
    }
    const earlier = this.#earlierVote(message) ?? this.#checkIncarnations(message)
    if (earlier !== null) return this.#emit({ kind: 'vote', callId, vote: earlier })
    const promise =
      this.#refusal(message) ?? this.#resource.promise(message, staged ?? stagingFailure)
    if (typeof promise === 'string') {
      // A no is final: when the request is retried, the answer must be no again.
      this.#voteCache.record(message, promise)
      this.#emit({ kind: 'unstage', transactionId })
      return this.#emit({ kind: 'vote', callId, vote: no(promise) })
    }
    const transaction: Prepared = {
      transactionId,
      coordinatorId,
      origin,
      filename,
      operation: withoutCondition(message.operation),
      participants,
      blob: promise.blob,
      preparedAt: wallTime,
    }
    this.#voteCache.record(message, 'yes')
    this.#record('force', { type: 'prepare', transaction })
    this.#emit({ kind: 'event', event: { kind: 'prepared', transactionId, filename } })
    this.#decisionRequests.begin(transactionId, now)
    this.#emit({ kind: 'vote', callId, vote: this.#yes(message) })
  }

  /** The vote that this node gave on the transaction before. A duplicate request must get the same vote. */
  #earlierVote(message: VoteRequest): Vote | null {
    const prepared = this.state.prepared.get(message.transactionId)
    if (prepared !== undefined) {
      return sameTransaction(prepared, message) ? this.#yes(message) : no('INVALID_ARGUMENT')
    }
    if (this.state.committed.has(message.transactionId)) return this.#yes(message)
    if (this.state.heuristicDecisions.get(message.transactionId) === 'abort')
      return no('TRANSACTION_ABORTED')
    const castVote = this.#voteCache.lookup(message)
    if (castVote === null) return null
    return no(castVote === 'yes' ? 'TRANSACTION_FINISHED' : castVote)
  }

  /**
   * Refuses a request of an incarnation that this node has not accepted, or one that was meant for this node before
   * its restart. This is not remembered as a vote: the earlier incarnation may have voted yes, on a disk that is
   * lost.
   */
  #checkIncarnations({ coordinatorId, origin, to }: VoteRequest): Vote | null {
    if (origin === null) return null
    if (!this.#hasAccepted(coordinatorId, origin)) return no('COORDINATOR_FENCED')
    return to === this.state.lineage.incarnation ? null : no('NODE_RESTARTED')
  }

  /** Why this node can prepare no transaction on this name. Null: it can. */
  #refusal({ filename, operation }: VoteRequest): Refusal | null {
    const { state } = this
    if (!hasSpaceFor(operation, this.#space)) return 'DISK_FULL'
    if (this.#space !== 'plenty' && state.prepared.size >= MAX_ON_FULL_DISK) return 'DISK_FULL'
    if (state.prepared.size >= this.#config.maxPrepared) return 'OVERLOADED'
    // This node does not wait for the lock: two transactions could then deadlock.
    if (state.locks.has(filename)) return 'PICTURE_LOCKED'
    return null
  }

  #yes(message: VoteRequest): Vote {
    // A duplicate may have been meant for an earlier incarnation, and the coordinator would credit the position to that.
    const isForThis = message.origin === null || message.to === this.state.lineage.incarnation
    const position = isForThis ? this.#durablePosition : 0
    return { granted: true, position, ...this.#resource.report(message) }
  }

  /** Phase 2. */
  #onDecision(callId: CallId, message: DecisionMessage): void {
    if (!this.#config.coordinators.includes(message.coordinatorId)) {
      return this.#emit({ kind: 'refuse', callId, reason: 'UNKNOWN_COORDINATOR' })
    }
    const { by, coordinatorId, transactionId } = message
    if (by !== null && !this.#hasAccepted(coordinatorId, by)) {
      return this.#emit({ kind: 'refuse', callId, reason: 'COORDINATOR_FENCED' })
    }
    const decision = message.kind === 'GlobalCommit' ? 'commit' : 'abort'
    const prepared = this.state.prepared.get(transactionId)
    const refusal =
      prepared === undefined
        ? this.#refuseUnprepared(message, decision)
        : mismatch(prepared, message)
    if (refusal !== null) return this.#emit({ kind: 'refuse', callId, reason: refusal })
    if (prepared !== undefined) {
      this.#decide(prepared, decision, { by: coordinatorId, asked: false }, by)
    }
    this.#emit({ kind: 'ack', callId, position: this.#durablePosition })
  }

  /**
   * A decision came on a transaction that is not prepared here: it is over, or this node never voted yes.
   * Returns why the decision is refused. Null: it is acknowledged.
   */
  #refuseUnprepared(message: DecisionMessage, decision: Decision): Refusal | null {
    const { transactionId, filename } = message
    const heuristic = this.state.heuristicDecisions.get(transactionId)
    if (heuristic !== undefined && heuristic !== decision) {
      const event = { kind: 'contradicted', transactionId, filename, decision } as const
      this.#emit({ kind: 'event', event })
      return null // The heuristic decision stays. Without an Ack the coordinator would send its own again for ever.
    }
    if (this.state.committed.has(message.transactionId)) {
      return decision === 'commit' ? null : 'DECISION_CONFLICT'
    }
    const castVote = this.#voteCache.lookup(message)
    if (decision === 'commit') {
      // If this were acknowledged, the coordinator would never send it again, and the change would be lost.
      return castVote === null || castVote === 'yes' ? 'UNKNOWN_TRANSACTION' : 'DECISION_CONFLICT'
    }
    if (castVote === null) {
      // The VoteRequest may still arrive, after its own abort. Then it must be refused.
      this.#voteCache.record(message, 'TRANSACTION_ABORTED')
      this.#emit({ kind: 'unstage', transactionId: message.transactionId })
    }
    return null
  }

  /** `logPosition`: the coordinator's log position when the decision was sent; null if unknown. */
  #decide(
    prepared: Prepared,
    decision: Decision,
    source: { readonly by: NodeName; readonly asked: boolean },
    logPosition: LogPosition | null,
  ): void {
    const { transactionId, filename, coordinatorId } = prepared
    if (decision === 'commit') {
      const isAccepted = logPosition !== null && this.#hasAccepted(coordinatorId, logPosition)
      const position = isAccepted ? logPosition.position : 0
      this.#record('force', { type: 'commit', transactionId, position })
      this.#changedAt.set(coordinatorId, this.#durablePosition)
    } else {
      this.#record('write', { type: 'abort', transactionId })
      this.#voteCache.record(prepared, 'TRANSACTION_ABORTED')
    }
    this.#decisionRequests.end(transactionId)
    const event = { kind: 'decided', transactionId, filename, decision, ...source } as const
    this.#emit({ kind: 'event', event })
  }

  /**
   * The operator makes a heuristic decision, because the log of the coordinator is lost. The protocol itself never
   * decides alone: it asks the coordinator and the other participants.
   */
  #onSettle(input: Input<'settle'>): void {
    const { callId, transactionId, decision } = input
    const prepared = this.state.prepared.get(transactionId)
    if (decision !== null && (prepared === undefined || !this.#isAwaited(prepared))) {
      if (prepared !== undefined) {
        this.#decide(prepared, decision, { by: 'the operator', asked: true }, null)
      }
      // The heuristic decision is also recorded if the node knew the same decision already, or has no record of it.
      const committed = this.state.committed.has(transactionId)
      if (committed === (decision === 'commit')) {
        this.#record('force', { type: 'heuristicDecision', transactionId, decision })
      }
    }
    this.#emit({ kind: 'knows', callId, knowledge: this.#statusOf(transactionId) })
  }

  #statusOf(transactionId: TransactionId): TransactionStatus {
    const transaction = this.state.prepared.get(transactionId)
    if (transaction !== undefined) {
      return { state: 'prepared', transaction, isAwaited: this.#isAwaited(transaction) }
    }
    const heuristic = this.state.heuristicDecisions.get(transactionId)
    if (this.state.committed.has(transactionId) || heuristic === 'commit')
      return { state: 'committed' }
    if (heuristic === 'abort') return { state: 'aborted' }
    const castVote = this.#voteCache.lookup({ transactionId, origin: null })
    return { state: castVote === null || castVote === 'yes' ? 'unknown' : 'aborted' }
  }

  /** Whether a coordinator can still tell the decision, because it has the log of the transaction. */
  #isAwaited({ coordinatorId, origin }: Prepared): boolean {
    return origin !== null && this.state.coordinators.get(coordinatorId)?.log === origin.log
  }

  /** Another participant is in doubt, and asks this one. */
  #onDecisionRequest(callId: CallId, request: DecisionRequest): void {
    const by = this.state.logPositionOf(request.coordinatorId)
    this.#emit({ kind: 'answer', callId, answer: this.#answer(request), by })
  }

  #answer(request: DecisionRequest): DecisionAnswer {
    if (!this.#config.coordinators.includes(request.coordinatorId)) return 'unknown'
    if (this.state.prepared.has(request.transactionId)) return 'inDoubt'
    if (this.state.committed.has(request.transactionId)) return 'commit'
    if (this.state.heuristicDecisions.get(request.transactionId) === 'abort') return 'abort'
    const castVote = this.#voteCache.lookup(request)
    if (castVote !== null) return castVote === 'yes' ? 'unknown' : 'abort'
    if (request.origin === null || request.to !== this.state.lineage.incarnation) return 'unknown'
    // This node has not voted, nor restarted since the transaction began. From now on it never votes yes on this
    // transaction, so it cannot commit. A VoteRequest that is still in flight is refused, also after a restart,
    // because it names this incarnation.
    this.#voteCache.record(request, 'TRANSACTION_ABORTED')
    this.#emit({ kind: 'unstage', transactionId: request.transactionId })
    return 'abort'
  }

  /** Begins the rounds of questions that are due. In each round the coordinator is asked first. */
  #ask(now: number, scan: boolean): void {
    for (const id of this.#decisionRequests.start(now, scan)) {
      const prepared = this.state.prepared.get(id)
      if (prepared !== undefined) this.#sendDecisionRequest(prepared, [prepared.coordinatorId])
    }
  }

  #sendDecisionRequest(prepared: Prepared, nodes: readonly NodeName[]): void {
    const { transactionId, coordinatorId, origin, participants } = prepared
    const from = { name: this.#config.id, incarnation: this.state.lineage.incarnation }
    this.#decisionRequests.asked(transactionId, nodes)
    for (const to of nodes) {
      const incarnation = participants.find(({ name }) => name === to)?.incarnation ?? ''
      const decisionRequest = { transactionId, coordinatorId, origin, from, to: incarnation }
      this.#emit({ kind: 'ask', to, decisionRequest })
    }
  }

  #onAnswer(input: Input<'answered'>, now: number): void {
    const { transactionId, from, by } = input
    const last = this.#decisionRequests.answered(transactionId, from)
    const prepared = this.state.prepared.get(transactionId)
    if (last === null || prepared === undefined) return
    // An incarnation that this node has not accepted may run on a disk that another one has superseded.
    const isFenced =
      from === prepared.coordinatorId && prepared.origin && by && !this.#hasAccepted(from, by)
    const answer = isFenced ? 'unknown' : input.answer
    if (answer === 'commit' || answer === 'abort') {
      this.#decide(prepared, answer, { by: from, asked: true }, by)
    } else if (last) {
      const peers = this.#peersOf(prepared)
      const coordinatorIsLost = from === prepared.coordinatorId && answer !== 'pending'
      if (coordinatorIsLost && peers.length > 0) this.#sendDecisionRequest(prepared, peers)
      else this.#stayInDoubt(prepared, now)
    }
    this.#ask(now, false)
  }

  #peersOf({ participants }: Prepared): readonly NodeName[] {
    return this.#config.peers.filter((peer) => participants.some(({ name }) => name === peer))
  }

  #stayInDoubt({ transactionId, filename }: Prepared, now: number): void {
    const retryInMs = this.#decisionRequests.scheduleRetry(transactionId, now)
    const event = { kind: 'stillInDoubt', transactionId, filename, retryInMs } as const
    this.#emit({ kind: 'event', event })
  }

  /** The handshake of a coordinator. handshake.ts explains the verdicts. */
  #onHello(callId: CallId, hello: Hello, now: number): void {
    const { coordinatorId, log } = hello
    const { state } = this
    if (!this.#config.coordinators.includes(coordinatorId)) {
      return this.#emit({ kind: 'refuse', callId, reason: 'UNKNOWN_COORDINATOR' })
    }
    const accepted = state.coordinators.get(coordinatorId) ?? null
    const changedAt = this.#changedAt.get(coordinatorId) ?? 0
    const verdict = judgeHello({ lineage: state.lineage, accepted, changedAt }, hello)
    if (verdict === 'stop') {
      this.#emit({ kind: 'refuse', callId, reason: 'OLDER_COPY' })
      return this.#emit({ kind: 'outdated' })
    }
    if (verdict === 'accept') this.#accept(hello)
    if (this.#hasAccepted(coordinatorId, log)) {
      state.forget(hello)
      for (const [id, prepared] of state.prepared) {
        // The sender of Hello sends the decisions on its own transactions without being asked.
        const isEarlier = prepared.origin?.incarnation !== log.incarnation
        if (prepared.coordinatorId === coordinatorId && isEarlier)
          this.#decisionRequests.retryNow(id, now)
      }
    } else if (accepted !== null && accepted.log !== log.log) this.#reportHeuristicDamage(hello)
    const helloReply = state.replyTo(hello, this.#durablePosition)
    this.#emit({ kind: 'helloReply', callId, helloReply })
  }

  #accept(hello: Hello): void {
    const record = this.state.acceptanceOf(hello)
    this.#record('force', record)
    this.#changedAt.set(hello.coordinatorId, this.#durablePosition)
    if (record.lacksPictures) this.#emit({ kind: 'event', event: { kind: 'lacksPictures' } })
  }

  #hasAccepted(coordinatorId: NodeName, { incarnation }: Pick<Origin, 'incarnation'>): boolean {
    return this.state.coordinators.get(coordinatorId)?.incarnation === incarnation
  }

  /**
   * The coordinator runs on a disk that was replaced by another one. This node accepts nothing from such a
   * coordinator. But its Hello lists the commits of the old disk. If the operator has aborted one of them here, that
   * is heuristic damage.
   */
  #reportHeuristicDamage({ unfinished }: Hello): void {
    for (const transactionId of unfinished) {
      if (this.state.heuristicDecisions.get(transactionId) !== 'abort') continue
      const event = {
        kind: 'contradicted',
        transactionId,
        filename: '',
        decision: 'commit',
      } as const
      this.#emit({ kind: 'event', event })
    }
  }

  #record(kind: 'force' | 'write', record: ParticipantRecord): void {
    this.#emit({ kind, record })
    const freed = this.state.apply(record)
    if (kind === 'force') this.#durablePosition = this.state.lineage.end.position
    for (const blob of freed) this.#emit({ kind: 'discard', blob })
  }

  #emit(output: ParticipantOutput): void {
    this.#outputs.push(output)
  }
}

function no(reason: Refusal): Vote {
  return { granted: false, reason }
}

function sameTransaction(prepared: Prepared, message: VoteRequest): boolean {
  return (
    mismatch(prepared, message) === null && isSameOperation(prepared.operation, message.operation)
  )
}

/** Why a message with the id of a prepared transaction is about another one. Null: it is about the same. */
function mismatch(prepared: Prepared, message: TransactionRef): Refusal | null {
  if (prepared.coordinatorId !== message.coordinatorId) return 'UNKNOWN_COORDINATOR'
  if (prepared.origin?.log !== message.origin?.log) return 'COORDINATOR_FENCED'
  return prepared.filename === message.filename ? null : 'INVALID_ARGUMENT'
}
