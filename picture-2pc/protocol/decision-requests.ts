import type { NodeName, TransactionId } from './messages.ts'

/** The backoff of DecisionRequests about a transaction in doubt, in milliseconds: `first` is initial, `most` the maximum. */
export interface DecisionRequestTiming {
  readonly first: number
  readonly most: number
}

/** DecisionRequests in flight at a time. After a restart many transactions can be in doubt at once. */
const MAX_IN_FLIGHT = 64

interface InDoubtEntry {
  nextAt: number
  delay: number
  /** The next round begins as soon as this one is over. */
  retryAtOnce: boolean
  /** The nodes that have not answered in this round yet; empty between rounds. */
  waitingFor: Set<NodeName>
}

/**
 * When to ask about each transaction in doubt. In each round the coordinator is asked first. If it cannot tell, all
 * other participants are asked (cooperative termination). Rounds are repeated, with exponential backoff, until there
 * is a decision.
 */
export class DecisionRequests {
  readonly #inDoubt = new Map<TransactionId, InDoubtEntry>()
  readonly #due = new Set<TransactionId>()
  readonly #timing: DecisionRequestTiming
  #inFlight = 0

  constructor(timing: DecisionRequestTiming) {
    this.#timing = timing
  }

  /** Whether no transaction is in doubt. */
  get isEmpty(): boolean {
    return this.#inDoubt.size === 0
  }

  /** The transaction is in doubt from now on. The first DecisionRequest about it comes after `delay`. */
  begin(transactionId: TransactionId, now: number, delay = this.#timing.first): void {
    const nextAt = now + delay
    const entry = {
      nextAt,
      delay: this.#timing.first,
      retryAtOnce: false,
      waitingFor: new Set<string>(),
    }
    this.#inDoubt.set(transactionId, entry)
  }

  /** A node that may know the decision can be reached from now on, so it is asked at once. */
  retryNow(transactionId: TransactionId, now: number): void {
    const entry = this.#inDoubt.get(transactionId)
    if (entry === undefined) return
    entry.nextAt = now
    entry.delay = this.#timing.first
    entry.retryAtOnce = entry.waitingFor.size > 0
  }

  end(transactionId: TransactionId): void {
    this.#inFlight -= this.#inDoubt.get(transactionId)?.waitingFor.size ?? 0
    this.#inDoubt.delete(transactionId)
    this.#due.delete(transactionId)
  }

  /**
   * The transactions whose next round begins now. If there are too many to ask about at a time, later calls return
   * the others. With `scan` it looks for transactions whose backoff has expired.
   */
  *start(now: number, scan: boolean): Generator<TransactionId> {
    if (scan) {
      for (const [id, entry] of this.#inDoubt) {
        if (entry.waitingFor.size === 0 && entry.nextAt <= now) this.#due.add(id)
      }
    }
    for (const id of this.#due) {
      if (this.#inFlight >= MAX_IN_FLIGHT) return
      this.#due.delete(id)
      yield id
    }
  }

  asked(transactionId: TransactionId, nodes: readonly NodeName[]): void {
    const entry = this.#inDoubt.get(transactionId)
    if (entry === undefined) return
    for (const node of nodes) entry.waitingFor.add(node)
    this.#inFlight += nodes.length
  }

  /** An answer came. Returns whether it was the last of its round; null: it belongs to no open round. */
  answered(transactionId: TransactionId, from: NodeName): boolean | null {
    const entry = this.#inDoubt.get(transactionId)
    if (entry?.waitingFor.delete(from) !== true) return null
    this.#inFlight -= 1
    return entry.waitingFor.size === 0
  }

  /** A round is over without a decision. Returns the backoff before the next one. */
  scheduleRetry(transactionId: TransactionId, now: number): number {
    const entry = this.#inDoubt.get(transactionId)
    if (entry === undefined) return 0
    const delay = entry.retryAtOnce ? 0 : entry.delay
    entry.retryAtOnce = false
    entry.nextAt = now + delay
    entry.delay = Math.min(entry.delay * 1.5, this.#timing.most)
    return delay
  }
}
