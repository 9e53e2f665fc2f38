import { RateLimiter } from '../../../common/rate-limiter.ts'
import { Sampler } from '../../../common/traces/sampler.ts'
import { TraceStore, type TraceStoreOptions } from '../../../common/traces/store.ts'
import type { PictureTraceBody } from '../../diagram/events.ts'
import type { TransactionId } from '../../protocol/messages.ts'
import { reasonWords } from '../reason-words.ts'
import { storedKind } from '../stored-names.ts'

/** Hundreds of transactions may be unfinished after a crash. They must not push out all new ones. */
const MAX_TAKEN_UP_PER_MINUTE = 20

/** Keeps the events of a node's latest transactions: of all at a person's pace, and of a sample under load. */
export class TransactionTracer {
  readonly store: TraceStore<PictureTraceBody>
  readonly #sampler = new Sampler()
  readonly #takenUp = new RateLimiter(MAX_TAKEN_UP_PER_MINUTE, 60_000)

  constructor(options: TraceStoreOptions) {
    this.store = new TraceStore(options)
  }

  /**
   * Whether an event of this transaction is to be kept. `what`: the kind of the event, or the type of its message. A
   * transaction is kept from its beginning at this node. One that lasts, for example across a restart, is taken up later.
   */
  wants(id: TransactionId, what: string, direction?: 'sent' | 'received'): boolean {
    const { store } = this
    if (store.has('transaction', id)) return true
    if (what === 'began' || (what === 'VoteRequest' && direction === 'received')) {
      const isKept = this.#sampler.keeps(id, store.wallTime())
      if (!isKept) store.skip()
      return isKept
    }
    if (!LASTING.has(what)) return false
    const now = store.wallTime()
    return this.#sampler.isCalm(now) && this.#takenUp.allows(now)
  }

  /** Call it only if `wants` has said so. */
  keep(id: TransactionId, event: PictureTraceBody): void {
    this.store.add('transaction', [id], withoutAddresses(event))
  }

  observe(event: PictureTraceBody): void {
    if ('transactionId' in event && this.wants(event.transactionId, event.kind)) {
      this.keep(event.transactionId, event)
    }
  }

  saved<R extends { readonly type: string }>(
    records: readonly R[],
    tookMs: number,
    idOf: (record: R) => TransactionId,
  ): void {
    for (const record of records) {
      const transactionId = idOf(record)
      if (!this.store.has('transaction', transactionId)) continue
      const own = [{ type: storedKind(record.type), transactionId }]
      const took = Math.round(tookMs * 1000) / 1000
      this.keep(transactionId, {
        kind: 'forced',
        tookMs: took,
        count: records.length,
        records: own,
      })
    }
  }
}

const LASTING: ReadonlySet<string> = new Set([
  ...['GlobalCommit', 'GlobalAbort', 'DecisionRequest', 'stillInDoubt'],
])

/** The reason of a failed call comes from the network, and may name addresses. */
function withoutAddresses(event: PictureTraceBody): PictureTraceBody {
  if (event.kind === 'deliveryFailed') return { ...event, reason: reasonWords(event.reason) }
  if (event.kind !== 'voted' || event.vote.vote !== 'none') return event
  return { ...event, vote: { ...event.vote, reason: reasonWords(event.vote.reason) } }
}
