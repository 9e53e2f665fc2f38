import type { Origin, Refusal, TransactionRef } from './messages.ts'

type Ref = Pick<TransactionRef, 'transactionId' | 'origin'>

/** `yes`: this participant voted yes. A refusal: it did not, and never will. */
export type CastVote = 'yes' | Refusal

/** This many votes are remembered, the latest ones. */
const MAX_VOTES = 10_000

/**
 * How this incarnation of a participant voted on each transaction. This is only in memory, and need not survive a
 * restart: every VoteRequest names the incarnation that it is for, so the next incarnation refuses it anyway.
 */
export class VoteCache {
  readonly #votes = new Map<string, { readonly origin: Origin | null; readonly vote: CastVote }>()
  /** For each incarnation of a coordinator, the highest number of a transaction that is no longer remembered. */
  readonly #evictedUpTo = new Map<string, number>()

  record({ transactionId, origin }: Ref, vote: CastVote): void {
    this.#votes.delete(transactionId)
    this.#votes.set(transactionId, { origin, vote })
    if (this.#votes.size <= MAX_VOTES) return
    for (const [id, { origin: oldest }] of this.#votes) {
      this.#votes.delete(id)
      if (oldest === null) return
      const { incarnation, number } = oldest
      this.#evictedUpTo.set(incarnation, Math.max(number, this.#evictedUpTo.get(incarnation) ?? 0))
      return
    }
  }

  /**
   * Null: this incarnation has not voted on the transaction. If it may have voted and forgotten it, the answer is
   * `yes`. That is safe, because nobody can tell from a yes how the transaction ended.
   */
  lookup({ transactionId, origin }: Ref): CastVote | null {
    const known = this.#votes.get(transactionId)
    if (known !== undefined) return known.vote
    const evictedUpTo = origin === null ? 0 : (this.#evictedUpTo.get(origin.incarnation) ?? 0)
    return origin !== null && origin.number <= evictedUpTo ? 'yes' : null
  }
}
