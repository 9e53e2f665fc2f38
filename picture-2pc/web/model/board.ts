import type { PeerEvent } from '../../../common/event-stream/event.ts'
import type { Trace } from '../../../common/sequence/trace.ts'
import { StreamReader } from '../../../common/web/model/stream-reader.ts'
import type { PictureTraceEvent } from '../../diagram/events.ts'
import type {
  CoordinatorState,
  ParticipantState,
  PictureStreamEvent,
} from '../../shell/event-stream/types.ts'
import { type Moment, transactionEventsOf } from './moment.ts'
import { type Lock, type NodeState, type NodeView, nodeView } from './node-view.ts'
import { adopt, type TransactionSummary } from './summary.ts'
import {
  add,
  inDoubt,
  newTransaction,
  outcome,
  progressOf,
  type Transaction,
} from './transaction.ts'

/** How many transactions are kept. The oldest finished ones are dropped first. */
const KEPT = 600
/** A state lists at most this many open transactions. */
const MAX_LISTED = 100
/** After its last viewer has left, a process goes on numbering its events for this long. */
const COUNTS_ON_MS = 30_000

/** Everything that the page knows about the cluster. It learns only from events and answers. Its size is limited. */
export class Board {
  /** The node that sends the stream, which is the coordinator. Empty until the first event. */
  source = ''
  /** The transactions, oldest first. */
  readonly transactions = new Map<string, Transaction>()
  readonly #reader = new StreamReader<NodeState>(new Set())
  readonly #reach = new Map<string, PeerEvent>()
  readonly #open = new Set<Transaction>()
  /**
   * The processes of which events may be missing because a new stream began. The value is the time of their last event.
   */
  readonly #unsure = new Map<string, number>()

  get nodes(): ReadonlyMap<string, NodeView> {
    const heard = [...this.#reader.nodes].map(({ node }) => node)
    const names = new Set([...heard, ...this.#reach.keys()])
    return new Map(
      [...names].map((name) => [
        name,
        nodeView(name, this.#reader.node(name), this.#reach.get(name), this.#locksAt(name)),
      ]),
    )
  }

  /** The last state of a node can be older than the last events. The transactions know of both. */
  #locksAt(name: string): readonly Lock[] {
    return [...this.#open].flatMap((transaction) => {
      const { transactionId, filename, coordinator, operation } = transaction
      const preparedAt = inDoubt(transaction).find(({ node }) => node === name)?.preparedAt ?? null
      return preparedAt === null
        ? []
        : { transactionId, filename, coordinator, operation, preparedAt }
    })
  }

  /** The participants that do not answer the coordinator, so that no transaction can commit. */
  get absent(): readonly string[] {
    const state = this.#reader.node(this.source)?.state
    const participants = state?.role === 'coordinator' ? state.participants : []
    return participants
      .filter(({ node, connected }) => !connected || this.#reach.get(node)?.reachable === false)
      .map(({ node }) => node)
  }

  apply(event: PictureStreamEvent): void {
    if (event.kind === 'hello') this.#onHello(event)
    const { sequence = 0, lastTime = event.time } = this.#reader.node(event.node) ?? {}
    const taken = this.#reader.take(event, event.time)
    if (taken === null) return
    if (event.kind === 'peer') this.#reach.set(event.peer, event)
    const isState = event.kind === 'snapshot' || event.kind === 'status'
    const unsure = event.kind === 'hello' ? undefined : this.#unsure.get(event.node)
    // The coordinator was not subscribed to this process for a while, and does not know what happened in that time.
    const uncounted = event.sequence === sequence && event.time - lastTime > COUNTS_ON_MS
    if (unsure !== undefined || (event.kind === 'snapshot' && uncounted)) {
      this.#unsure.delete(event.node)
      this.#inLanes(event, { kind: 'gap', missing: null, since: unsure ?? lastTime })
    } else if (taken.gap > 0) {
      this.#inLanes(event, { kind: 'gap', missing: taken.gap, since: lastTime })
    }
    if (taken.restarted) this.#inLanes(event, { kind: 'restarted' })
    if (!taken.repeated) this.#addToLanes(event, taken.past)
    if (isState && !taken.past && taken.reading.stateSequence === event.sequence) this.#state(event)
  }

  /** Adds what a coordinator remembers about a transaction. The page asks for this separately from the stream. */
  remember(summary: TransactionSummary, coordinator: string): void {
    const known = this.transactions.get(summary.transactionId)
    const transaction = known ?? this.#begin(summary.transactionId, summary.beganAt)
    adopt(transaction, summary, coordinator)
    this.#settle(transaction)
  }

  /** Adds what the nodes have kept of a transaction: all before the first event that was heard of each, and missed decisions. */
  recall({ which, events }: Trace<PictureTraceEvent>): void {
    const transaction = this.transactions.get(which)
    if (transaction === undefined) return
    const heardFrom = new Map(
      [...transaction.lanes].map(([node, lane]) => [
        node,
        lane.find(({ sequence }) => sequence > 0)?.time,
      ]),
    )
    for (const [place, event] of events.entries()) {
      const { node, time, kind } = event
      const lane = transaction.lanes.get(node) ?? []
      const isMissed = kind === 'decided' && !lane.some(({ what }) => what.kind === 'decided')
      if (time >= (heardFrom.get(node) ?? Number.POSITIVE_INFINITY) && !isMissed) continue
      if (kind === 'fault' || kind === 'gap' || kind === 'answered') continue
      const head = { node, time, start: 'kept', sequence: place + 1 }
      for (const { what } of transactionEventsOf({ ...event, ...head }))
        add(transaction, { ...head, what })
    }
    this.#settle(transaction)
  }

  /** The transactions of which the coordinator will say no more, although no decision was heard. Newest first. */
  withoutOutcome(): readonly Transaction[] {
    const all = [...this.transactions.values()].reverse()
    return all.filter((each) => (each.over || each.orphaned) && outcome(each) === null)
  }

  /** The transactions, newest first. */
  latest(): readonly Transaction[] {
    return [...this.transactions.values()].reverse().sort((a, b) => b.firstTime - a.firstTime)
  }

  /** A new stream begins. Unless it continues the last one without a gap, events may be missing. */
  #onHello(hello: Extract<PictureStreamEvent, { kind: 'hello' }>): void {
    const first = this.source === ''
    this.source = hello.node
    if (first || (hello.resumed === 'continued' && hello.missed !== null)) return
    for (const { node, lastTime } of this.#reader.nodes) {
      if (!this.#unsure.has(node)) this.#unsure.set(node, lastTime)
    }
  }

  /** `past`: the event comes from an earlier incarnation of the process, and may have come before. */
  #addToLanes(event: PictureStreamEvent, past: boolean): void {
    const { node, start, sequence, time } = event
    for (const { transactionId, filename, what } of transactionEventsOf(event)) {
      const known = this.transactions.get(transactionId)
      // A record may be written after its transaction was dropped from this board.
      if (known === undefined && what.kind === 'forced') continue
      const lane = known?.lanes.get(node) ?? []
      if (past && lane.some((each) => each.start === start && each.sequence === sequence)) continue
      const transaction = known ?? this.#begin(transactionId, time)
      if (transaction.filename === '') transaction.filename = filename
      add(transaction, { node, start, sequence, time, what })
      this.#settle(transaction)
    }
  }

  #begin(transactionId: string, time: number): Transaction {
    const transaction = newTransaction(transactionId, time)
    this.transactions.set(transactionId, transaction)
    this.#open.add(transaction)
    if (this.transactions.size > KEPT) this.#drop()
    return transaction
  }

  #drop(): void {
    for (const transaction of this.transactions.values()) {
      if (this.#open.has(transaction)) continue
      this.transactions.delete(transaction.transactionId)
      return
    }
    const [oldest] = this.transactions.values()
    if (oldest === undefined) return
    this.transactions.delete(oldest.transactionId)
    this.#open.delete(oldest)
  }

  #settle(transaction: Transaction): void {
    if (transaction.over && inDoubt(transaction).length === 0) this.#open.delete(transaction)
    else this.#open.add(transaction)
  }

  /** Adds a restart or a gap of a process to its lanes in all open transactions. */
  #inLanes({ node, start, time }: Omit<Head, 'sequence'>, what: Moment['what']): void {
    for (const transaction of this.#open) {
      if (!transaction.lanes.has(node) && !transaction.parts.has(node)) continue
      add(transaction, { node, start, sequence: 0, time, what })
    }
  }

  #state(event: Extract<PictureStreamEvent, { kind: 'snapshot' | 'status' }>): void {
    const { state, node } = event
    if (state.role === 'coordinator') {
      this.#reconcileOpen(node, state, event)
      return
    }
    this.#locks(node, state, event)
  }

  #locks(node: string, state: ParticipantState, { start, sequence, time }: Head): void {
    const held = new Set<string>()
    for (const { transactionId, filename, coordinator, operation, preparedAt } of state.locks) {
      held.add(transactionId)
      const transaction =
        this.transactions.get(transactionId) ?? this.#begin(transactionId, preparedAt)
      transaction.filename ||= filename
      transaction.operation ||= operation
      transaction.coordinator ||= coordinator
      if (progressOf(transaction, node).preparedAt !== null) continue
      const what = { kind: 'prepared' } as const
      add(transaction, { node, start, sequence: 0, time: Math.min(preparedAt, time), what })
      this.#settle(transaction)
    }
    if (state.locks.length >= MAX_LISTED) return
    for (const transaction of this.#open) {
      const part = inDoubt(transaction).find((each) => each.node === node)
      if (part === undefined || held.has(transaction.transactionId)) continue
      if (isBehind(transaction, { node, start, sequence })) continue
      part.freeAt = time
      transaction.version += 1
      this.#settle(transaction)
    }
  }

  /** The coordinator lists its open transactions. A transaction that it does not list any more is over. */
  #reconcileOpen(node: string, state: CoordinatorState, event: Head): void {
    const listed = new Set<string>()
    for (const each of state.transactions) {
      listed.add(each.transactionId)
      this.remember({ ...each, endedAt: null }, node)
    }
    if (state.transactions.length >= MAX_LISTED) return
    for (const transaction of this.#open) {
      if (transaction.coordinator !== node || listed.has(transaction.transactionId)) continue
      const last = transaction.lanes.get(node)?.at(-1)
      const behind =
        last !== undefined && last.start === event.start && last.sequence > event.sequence
      if (behind || transaction.over || transaction.orphaned) continue
      // The coordinator does not list it any more. So it is over, although no event has reported its end.
      transaction.over = true
      transaction.version += 1
      this.#settle(transaction)
    }
  }
}

type Head = Pick<PictureStreamEvent, 'node' | 'start' | 'sequence' | 'time'>

/** Whether the lane of a process already has events that are newer than this state. */
function isBehind({ lanes }: Transaction, state: Omit<Head, 'time'>): boolean {
  const last = lanes.get(state.node)?.at(-1)
  return last !== undefined && last.start === state.start && last.sequence > state.sequence
}
