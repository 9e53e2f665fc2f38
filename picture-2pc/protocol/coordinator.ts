import { strict as assert } from 'node:assert'
import type {
  CommitRecord,
  CoordinatorInput,
  CoordinatorOutput,
  CoordinatorRecord,
  CoordinatorState,
  CountedVote,
  IdempotencyKey,
  Outcome,
} from './coordinator-io.ts'
import { Delivery, type DeliveryTiming, firstAckTimeout } from './delivery.ts'
import { Fencing, type HelloAbout } from './fencing.ts'
import type { Incarnation } from './lineage.ts'
import type {
  CallId,
  Decision,
  DecisionAnswer,
  DecisionMessage,
  DecisionRequest,
  NodeName,
  Operation,
  Origin,
  Space,
  TransactionId,
  VoteRequest,
} from './messages.ts'
import { hasSpaceFor, MAX_ON_FULL_DISK, withoutCondition } from './messages.ts'

export interface CoordinatorConfig {
  readonly id: NodeName
  readonly participants: readonly NodeName[]
  /** Milliseconds. */
  readonly voteTimeout: number
  readonly delivery: DeliveryTiming
  /** Transactions whose clients wait for an answer. More are refused. */
  readonly maxOpen: number
  /** After this many finished commits, the participants are told which commits they may forget. */
  readonly forgetEvery: number
}

interface Common {
  readonly transactionId: TransactionId
  readonly origin: Origin
  readonly filename: string
  readonly operation: Operation
  readonly participants: readonly NodeName[]
}

/** What the coordinator remembers about a transaction until it is finished. */
type Transaction =
  | (Common & {
      readonly state: 'preparing'
      readonly callId: CallId
      readonly requestKey: IdempotencyKey | null
      /** The VoteRequest. It goes to each participant as soon as that one has accepted this incarnation. */
      readonly request: VoteRequest
      /** Which incarnation of each participant was asked. */
      readonly asked: Map<NodeName, Incarnation>
      readonly votes: Map<NodeName, CountedVote>
      readonly deadline: number
    })
  | (Common & {
      readonly state: 'committing' | 'aborting'
      readonly votes: ReadonlyMap<NodeName, CountedVote>
      readonly delivery: Delivery
      readonly likes: number
      /** The client that waits for an answer, and until when. Null: it has its answer. */
      waiting: { readonly callId: CallId; readonly until: number } | null
    })

type Decided = Extract<Transaction, { delivery: Delivery }>

/** An abort is sent at most this many times. A participant that misses all of them asks for the decision itself. */
const ABORT_ATTEMPTS = 6

/** After a refusal for one of these reasons, a participant needs a new handshake (see Fencing) before it can vote. */
const NEEDS_HANDSHAKE: ReadonlySet<string> = new Set(['COORDINATOR_FENCED', 'NODE_RESTARTED'])

/** Decisions resent in one tick. A participant that was down for long must not get all of them at once. */
const REDELIVERIES_PER_TICK = 256

/**
 * The coordinator of two-phase commit. In phase 1 it asks all participants to vote on a transaction. If all vote yes,
 * it decides to commit; otherwise it decides to abort. In phase 2 it tells them the decision.
 *
 * A transaction is committed from the moment its `commit` record is durable. An abort is not recorded: a transaction
 * without a record is aborted. This is called presumed abort (Mohan, Lindsay, Obermarck 1986). A client gets its
 * answer when all participants have acknowledged the decision, or after a timeout. But it is never told of a commit
 * that only this disk knows: if somebody has copied the disk, a coordinator on the copy could still abort.
 *
 * | on disk at restart | what happens                                                 |
 * |--------------------|--------------------------------------------------------------|
 * | nothing            | a DecisionRequest about it is answered with abort            |
 * | `commit`           | GlobalCommit is resent to all until all have acknowledged it |
 * | `commit`, `end`    | nothing: it is forgotten                                     |
 *
 * This is only safe if the log has every commit, and if no other coordinator decides about the same transactions.
 * The handshake ensures both (handshake.ts).
 */
export class Coordinator {
  readonly #config: CoordinatorConfig
  readonly #fencing: Fencing
  /** In the order in which they were begun. */
  readonly #transactions = new Map<TransactionId, Transaction>()
  /** Finished commits whose `end` may not be durable yet. After a crash they would be resent. */
  #ending: TransactionId[] = []
  /** How many commits have finished since the participants were last told so. */
  #ended = 0
  #number = 0
  #open = 0
  #space: Space = 'plenty'
  #outputs: CoordinatorOutput[] = []

  constructor(
    config: CoordinatorConfig,
    now: number,
    state: CoordinatorState | null = null,
    records: Iterable<CoordinatorRecord> = [],
  ) {
    this.#config = config
    this.#fencing = new Fencing(config.participants, state, now, config.delivery)
    const committing = new Map((state?.unfinished ?? []).map((each) => [each.transactionId, each]))
    for (const record of records) {
      this.#fencing.apply(record, true)
      if (record.type === 'commit') committing.set(record.transactionId, record)
      if (record.type !== 'commit' && record.type !== 'end') continue
      const participants = committing.get(record.transactionId)?.participants ?? []
      this.#fencing.advance(participants, record.positions)
      if (record.type === 'end') committing.delete(record.transactionId)
    }
    for (const record of committing.values()) this.#resume(record, now)
  }

  #resume(record: CommitRecord, now: number): void {
    const { transactionId, origin, filename, operation, participants, likes, replaced } = record
    const vote = { vote: 'commit', likes, ...(replaced && { replaces: replaced }) } as const
    this.#transactions.set(transactionId, {
      transactionId,
      origin,
      filename,
      operation,
      participants,
      likes,
      state: 'committing',
      votes: new Map(participants.map((node) => [node, vote])),
      delivery: new Delivery(participants, now, this.#config.delivery),
      waiting: null,
    })
  }

  /** What a checkpoint has to hold. */
  snapshot(): CoordinatorState {
    return { ...this.#fencing.snapshot(), unfinished: this.unfinished() }
  }

  /** The commits that some participant has not acknowledged yet. */
  unfinished(): readonly CommitRecord[] {
    return [...this.#transactions.values()]
      .filter((transaction): transaction is Decided => transaction.state === 'committing')
      .map((transaction) => this.#commitRecord(transaction, null))
  }

  /**
   * Whether the participants rely on another disk of this coordinator. Then this one is fenced: it begins no
   * transactions.
   */
  get fenced(): boolean {
    return this.#fencing.fenced
  }

  /** Whether all participants have accepted this incarnation, so that a transaction begun now can commit. */
  get allAccepted(): boolean {
    return this.#fencing.allAccepted
  }

  /** Whether a timer is pending. Otherwise this needs no ticks. */
  get needsTicks(): boolean {
    return this.#transactions.size > 0 || !this.#fencing.allAccepted
  }

  /** How many commits some participant has not acknowledged yet. */
  get committing(): number {
    let count = 0
    for (const { state } of this.#transactions.values()) if (state === 'committing') count += 1
    return count
  }

  /** How many clients wait for the outcome of a transaction. */
  get open(): number {
    return this.#open
  }

  /** The decision about a transaction, and who has acknowledged it. Null: it is not decided yet, or already forgotten. */
  outcome(transactionId: TransactionId): Outcome | null {
    const transaction = this.#transactions.get(transactionId)
    return transaction === undefined || transaction.state === 'preparing'
      ? null
      : outcomeOf(transaction)
  }

  /** `now`: milliseconds of a monotonic clock. */
  step(input: CoordinatorInput, now: number): readonly CoordinatorOutput[] {
    this.#outputs = []
    switch (input.kind) {
      case 'start':
        this.#record('force', { type: 'start', incarnation: input.incarnation })
        this.#sendHandshakes(now)
        break
      case 'connection':
        this.#fencing.restartHandshake(input.from, now, input.trouble)
        this.#sendHandshakes(now)
        break
      case 'helloReply':
        this.#onHelloReply(input, now)
        break
      case 'begin':
        this.#onBegin(input, now)
        break
      case 'vote':
        this.#fencing.updateLogEnd(input.from, input.position, this.#askedFor(input))
        this.#onVote(input.transactionId, input.from, input.vote, now)
        if (input.vote.vote === 'abort' && NEEDS_HANDSHAKE.has(input.vote.reason)) {
          this.#fencing.restartHandshake(input.from, now)
          this.#sendHandshakes(now)
        }
        break
      case 'ack':
        this.#fencing.updateLogEnd(input.from, input.position)
        this.#onAck(input.transactionId, input.from)
        break
      case 'deliveryFailed':
        this.#onDeliveryFailed(input.transactionId, input.from, input.reason, now)
        break
      case 'decisionRequest':
        this.#onDecisionRequest(input.callId, input.decisionRequest, now)
        break
      case 'space':
        this.#space = input.space
        break
      case 'tick':
        this.#onTick(now)
        break
    }
    return this.#outputs
  }

  /** Sends Hello to each participant that has not accepted this incarnation yet, with backoff. */
  #sendHandshakes(now: number): void {
    for (const [to, about] of this.#fencing.dueHandshakes(now)) this.#sendHello(to, about)
  }

  #sendHello(to: NodeName, about: HelloAbout): void {
    const open = [...this.#transactions.values()].filter(({ state }) => state !== 'aborting')
    this.#emit({
      kind: 'send',
      to,
      message: {
        kind: 'Hello',
        coordinatorId: this.#config.id,
        log: this.#fencing.logPosition,
        ...about,
        ...(this.#fencing.hasHistory && { hasHistory: true }),
        unfinished: [...open.map(({ transactionId }) => transactionId), ...this.#ending],
        next: this.#number + 1,
      },
    })
  }

  #onHelloReply(input: Extract<CoordinatorInput, { kind: 'helloReply' }>, now: number): void {
    const { from } = input
    const wasFenced = this.fenced
    const hasAccepted = this.#fencing.onHelloReply(input, now)
    if (this.fenced && !wasFenced) this.#onFenced(from)
    if (!hasAccepted) return this.#sendHandshakes(now)
    for (const transaction of [...this.#transactions.values()]) {
      if (transaction.state === 'preparing') this.#requestVote(transaction, from, now)
      else transaction.delivery.retryNow(from, now)
    }
    this.#redeliver(now)
  }

  /**
   * Another incarnation of this coordinator decides now. It does not know of a commit that no participant has
   * acknowledged.
   */
  #onFenced(from: NodeName): void {
    this.#emit({ kind: 'fenced', from })
    for (const transaction of this.#transactions.values()) {
      if (transaction.state === 'committing' && !hasAnyAck(transaction)) {
        this.#reply(transaction, 'COORDINATOR_FENCED')
      }
    }
  }

  #onBegin(input: Extract<CoordinatorInput, { kind: 'begin' }>, now: number): void {
    const { callId, transactionId, filename, operation, requestKey } = input
    if (this.fenced) return this.#emit({ kind: 'refuse', callId, reason: 'COORDINATOR_FENCED' })
    if (!hasSpaceFor(operation, this.#space)) {
      return this.#emit({ kind: 'refuse', callId, reason: 'DISK_FULL' })
    }
    const limit = this.#space === 'plenty' ? this.#config.maxOpen : MAX_ON_FULL_DISK
    if (this.#open >= limit) {
      return this.#emit({ kind: 'refuse', callId, reason: 'OVERLOADED' })
    }
    assert(!this.#transactions.has(transactionId), `${transactionId} was used before`)
    this.#number += 1
    this.#open += 1
    const { participants, voteTimeout } = this.#config
    const { log, incarnation } = this.#fencing.lineage
    const origin = { log, incarnation, number: this.#number }
    const transaction = {
      state: 'preparing',
      transactionId,
      origin,
      filename,
      operation: withoutCondition(operation),
      participants,
      callId,
      requestKey,
      request: {
        kind: 'VoteRequest',
        transactionId,
        coordinatorId: this.#config.id,
        filename,
        origin,
        operation,
        to: '',
        participants: participants.map((name) => ({
          name,
          incarnation: this.#fencing.incarnationOf(name) ?? '',
        })),
      },
      asked: new Map<NodeName, Incarnation>(),
      votes: new Map<NodeName, CountedVote>(),
      deadline: now + voteTimeout,
    } as const
    this.#transactions.set(transactionId, transaction)
    const event = { kind: 'began', transactionId, filename, operation: operation.kind } as const
    this.#emit({ kind: 'event', event })
    for (const to of participants) this.#requestVote(transaction, to, now)
  }

  /**
   * Asks a participant for its vote, once, if it has accepted this incarnation. If it has restarted since the
   * transaction began, it has no vote: before its restart it may have promised another participant to vote no, and
   * its yes may be on a disk that was replaced.
   */
  #requestVote(
    transaction: Extract<Transaction, { state: 'preparing' }>,
    to: NodeName,
    now: number,
  ): void {
    const { transactionId, request, asked, votes } = transaction
    const incarnation = this.#fencing.incarnationOf(to)
    if (incarnation === null) return
    const before =
      asked.get(to) ?? request.participants.find(({ name }) => name === to)?.incarnation
    if (before !== undefined && before !== '' && before !== incarnation) {
      votes.delete(to)
      return this.#onVote(transactionId, to, { vote: 'none', reason: 'it has restarted' }, now)
    }
    if (asked.has(to)) return
    asked.set(to, incarnation)
    this.#emit({ kind: 'send', to, message: { ...request, to: incarnation } })
  }

  /** The incarnation that was asked for this vote. No other one names a position in its vote. */
  #askedFor({
    transactionId,
    from,
  }: Extract<CoordinatorInput, { kind: 'vote' }>): Incarnation | undefined {
    const transaction = this.#transactions.get(transactionId)
    return transaction?.state === 'preparing' ? transaction.asked.get(from) : undefined
  }

  #onVote(id: TransactionId, from: NodeName, vote: CountedVote, now: number): void {
    const transaction = this.#transactions.get(id)
    if (transaction?.state !== 'preparing' || !transaction.participants.includes(from)) return
    if (transaction.votes.has(from)) return // the first one counts
    transaction.votes.set(from, vote)
    this.#emit({ kind: 'event', event: { kind: 'voted', transactionId: id, from, vote } })
    // After a no, the coordinator still waits for the other votes, so that it can tell the client every reason.
    if (transaction.votes.size === transaction.participants.length) this.#decide(transaction, now)
  }

  #decide(transaction: Extract<Transaction, { state: 'preparing' }>, now: number): void {
    const { transactionId, origin, filename, operation, participants, callId, requestKey } =
      transaction
    const votes = participants.map((node) => transaction.votes.get(node))
    // A commit needs space on the disk, an abort does not. So it is an abort if the space has run out.
    const canCommit = !this.fenced && hasSpaceFor(operation, this.#space)
    const allYes = canCommit && votes.every((vote) => vote?.vote === 'commit')
    const decided: Decided = {
      transactionId,
      origin,
      filename,
      operation,
      participants,
      state: allYes ? 'committing' : 'aborting',
      votes: transaction.votes,
      likes: Math.max(0, ...votes.map((vote) => (vote?.vote === 'commit' ? vote.likes : 0))),
      delivery: new Delivery(participants, now, this.#config.delivery),
      waiting: { callId, until: now + this.#config.delivery.ackTimeout },
    }
    this.#transactions.set(transactionId, decided)
    if (allYes) {
      this.#fencing.committed(participants)
      this.#record('force', this.#commitRecord(decided, requestKey))
    }
    const decision = decisionOf(decided)
    this.#emit({ kind: 'event', event: { kind: 'decided', transactionId, decision } })
    this.#deliver(decided, now)
    if (this.#ended >= this.#config.forgetEvery) this.#announceFinished()
  }

  /** Tells the participants which commits are not finished yet. They forget all the others. */
  #announceFinished(): void {
    this.#ended = 0
    for (const to of this.#config.participants) {
      if (this.#fencing.incarnationOf(to) !== null)
        this.#sendHello(to, this.#fencing.helloForAccepted(to))
    }
  }

  /** Sends the decision to each participant that should get it now. Returns how many there are. */
  #deliver(transaction: Decided, now: number): number {
    const due = transaction.delivery.due(now)
    if (due.length === 0) return 0
    const message: DecisionMessage = {
      kind: transaction.state === 'committing' ? 'GlobalCommit' : 'GlobalAbort',
      transactionId: transaction.transactionId,
      coordinatorId: this.#config.id,
      filename: transaction.filename,
      origin: transaction.origin,
      by: this.#fencing.logPosition,
    }
    for (const to of due) {
      if (this.#fencing.incarnationOf(to) !== null) this.#emit({ kind: 'send', to, message })
      else this.#countFailure(transaction, to, now)
    }
    return due.length
  }

  #countFailure(transaction: Decided, node: NodeName, now: number): void {
    transaction.delivery.fail(node, now)
    if (transaction.state !== 'aborting') return
    if (transaction.delivery.failures >= ABORT_ATTEMPTS) this.#forget(transaction, false)
  }

  #onAck(id: TransactionId, from: NodeName): void {
    const transaction = this.#transactions.get(id)
    if (transaction === undefined || transaction.state === 'preparing') return
    // Only a handshake shows which disk has the commit. It is resent after that.
    if (transaction.state === 'committing' && this.#fencing.incarnationOf(from) === null) return
    if (!transaction.delivery.acknowledge(from)) return
    if (transaction.state === 'committing') this.#fencing.committed([from])
    this.#emit({ kind: 'event', event: { kind: 'acknowledged', transactionId: id, from } })
    if (transaction.delivery.complete) this.#forget(transaction, true)
    else if (transaction.state === 'aborting') this.#replyWhenAcknowledged(transaction)
  }

  #onDeliveryFailed(id: TransactionId, from: NodeName, reason: string, now: number): void {
    const transaction = this.#transactions.get(id)
    if (transaction === undefined || transaction.state === 'preparing') return
    if (transaction.delivery.has(from)) return
    const event = { kind: 'deliveryFailed', transactionId: id, from, reason } as const
    this.#emit({ kind: 'event', event })
    this.#countFailure(transaction, from, now)
  }

  /** Tells the client of an abort as soon as all participants that voted have acknowledged it. */
  #replyWhenAcknowledged(transaction: Decided): void {
    const acknowledged = transaction.participants.every(
      (node) => transaction.delivery.has(node) || transaction.votes.get(node)?.vote === 'none',
    )
    if (acknowledged) this.#reply(transaction)
  }

  /** Answers the client, if it still waits. `refusal`: why it cannot be told the outcome. */
  #reply(
    transaction: Decided,
    refusal: 'COORDINATOR_FENCED' | 'OUTCOME_UNKNOWN' | null = null,
  ): void {
    if (transaction.waiting === null) return
    const { callId } = transaction.waiting
    transaction.waiting = null
    this.#open -= 1
    if (refusal !== null) this.#emit({ kind: 'refuse', callId, reason: refusal })
    else this.#emit({ kind: 'reply', callId, outcome: outcomeOf(transaction) })
  }

  /**
   * Some participants have not acknowledged in time. A client is not told of a commit before one of them has: until then
   * this disk alone knows of it, and another copy of the coordinator could still decide to abort.
   */
  #onAckTimeout(transaction: Decided, until: number, now: number): void {
    const { delivery } = this.#config
    const decidedAt = until - delivery.ackTimeout
    if (transaction.state === 'aborting' || hasAnyAck(transaction)) this.#reply(transaction)
    else if (decidedAt + firstAckTimeout(delivery) <= now) {
      this.#reply(transaction, 'OUTCOME_UNKNOWN')
    }
  }

  #forget(transaction: Decided, complete: boolean): void {
    const { transactionId } = transaction
    this.#reply(transaction)
    this.#transactions.delete(transactionId)
    if (transaction.state === 'committing') {
      const positions = this.#fencing.positions(transaction.participants)
      this.#ended += 1
      this.#ending.push(transactionId)
      this.#record('write', { type: 'end', transactionId, positions })
    }
    this.#emit({ kind: 'event', event: { kind: 'forgotten', transactionId, complete } })
  }

  #onTick(now: number): void {
    this.#sendHandshakes(now)
    for (const transaction of [...this.#transactions.values()]) {
      if (transaction.state === 'preparing') {
        if (transaction.deadline <= now) this.#onVoteTimeout(transaction, now)
      } else if (transaction.waiting !== null && transaction.waiting.until <= now) {
        this.#onAckTimeout(transaction, transaction.waiting.until, now)
      }
    }
    this.#redeliver(now)
  }

  #redeliver(now: number): void {
    let room = REDELIVERIES_PER_TICK
    for (const transaction of [...this.#transactions.values()]) {
      if (room <= 0) return
      if (transaction.state !== 'preparing') room -= this.#deliver(transaction, now)
    }
  }

  /** A participant that has not voted by the deadline counts as a no. */
  #onVoteTimeout(transaction: Extract<Transaction, { state: 'preparing' }>, now: number): void {
    for (const node of transaction.participants) {
      const reason = transaction.asked.has(node)
        ? 'no answer within the vote timeout'
        : this.#fencing.whyNotAsked(node)
      const vote = { vote: 'none', reason } as const
      this.#onVote(transaction.transactionId, node, vote, now)
    }
  }

  #onDecisionRequest(callId: CallId, request: DecisionRequest, now: number): void {
    const { name, incarnation } = request.from
    const known = this.#fencing.incarnationOf(name)
    if (request.origin !== null && known !== null && known !== incarnation) {
      // This participant has restarted, perhaps on a stale copy of its disk. So it needs a handshake first.
      this.#fencing.restartHandshake(name, now)
      this.#sendHandshakes(now)
    }
    const answer = this.#answer(request)
    const by =
      answer === 'commit' ? this.#fencing.commitPosition(request) : this.#fencing.logPosition
    this.#emit({ kind: 'answer', callId, answer, by })
  }

  #answer(request: DecisionRequest): DecisionAnswer {
    if (request.coordinatorId !== this.#config.id) return 'unknown'
    const transaction = this.#transactions.get(request.transactionId)
    if (transaction?.state === 'preparing') return 'pending'
    if (transaction !== undefined) return decisionOf(transaction)
    return this.#fencing.hasAllRecords(request) ? 'abort' : 'unknown'
  }

  #commitRecord(
    { transactionId, origin, filename, operation, participants, votes, likes }: Decided,
    requestKey: IdempotencyKey | null,
  ): CommitRecord {
    const positions = this.#fencing.positions(participants)
    return {
      type: 'commit',
      transactionId,
      origin,
      filename,
      operation,
      participants,
      likes,
      ...replacedIn(votes),
      requestKey,
      positions,
    }
  }

  #record(kind: 'force' | 'write', record: CoordinatorRecord): void {
    if (record.type !== 'start')
      for (const earlier of this.#fencing.unrecorded()) this.#write('write', earlier)
    this.#write(kind, record)
    if (kind === 'force') this.#ending = []
  }

  #write(kind: 'force' | 'write', record: CoordinatorRecord): void {
    this.#fencing.apply(record, kind === 'force')
    this.#emit({ kind, record })
  }

  #emit(output: CoordinatorOutput): void {
    this.#outputs.push(output)
  }
}

/** Whether a participant has acknowledged the decision. */
function hasAnyAck({ participants, delivery }: Decided): boolean {
  return participants.some((node) => delivery.has(node))
}

function decisionOf({ state }: Decided): Decision {
  return state === 'committing' ? 'commit' : 'abort'
}

function outcomeOf(transaction: Decided): Outcome {
  const { transactionId, filename, participants, delivery, votes, likes } = transaction
  return {
    transactionId,
    filename,
    decision: decisionOf(transaction),
    details: participants.map((node) => (delivery.has(node) ? 'ACK' : 'FAILED')),
    votes: participants.map((node) => [
      node,
      votes.get(node) ?? { vote: 'none', reason: 'not heard' },
    ]),
    likes,
    ...replacedIn(votes),
  }
}

/** Whether the upload replaces a picture on some participant. */
function replacedIn(votes: ReadonlyMap<NodeName, CountedVote>): Pick<Outcome, 'replaced'> {
  const replaces = [...votes.values()].some((vote) => vote.vote === 'commit' && vote.replaces)
  return replaces ? { replaced: true } : {}
}
