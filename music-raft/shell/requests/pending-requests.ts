import { type Clock, systemClock } from '../../../common/clock.ts'
import { CodedError } from '../../../common/errors.ts'
import type { Entry, LogIndex, NodeId, Term } from '../../raft/messages.ts'
import type { Input, Refusal, RequestId, RequestResult } from '../../raft/ready.ts'

/** The core did not take the request, or another entry was committed in its place. It took no effect. */
export class Refused extends Error {
  override readonly name = 'Refused'
  readonly reason: Refusal | 'replaced' | 'starting'
  readonly leaderHint: NodeId | null

  constructor(reason: Refused['reason'], leaderHint: NodeId | null) {
    super(reason)
    this.reason = reason
    this.leaderHint = leaderHint
  }
}

/** How a request ended. */
export interface Completion<Outcome> {
  /** The log index of its entry. 0 for a request without an entry. */
  readonly index: LogIndex
  /** The answer of the state machine. null for a request without an entry of its kinds. */
  readonly outcome: Outcome | null
}

interface PendingRequest<Outcome> {
  readonly id: RequestId
  readonly deadline: number
  readonly isRead: boolean
  /** Set when the request is in the log. From then on it may take effect, whatever the client is told. */
  position: { readonly index: LogIndex; readonly term: Term } | null
  resolve(done: Completion<Outcome>): void
  reject(error: Error): void
}

/** The requests that the core has not answered yet. */
export class PendingRequests<Outcome> {
  readonly #timeoutMs: number
  readonly #maxPending: number
  readonly #clock: Clock
  readonly #byId = new Map<RequestId, PendingRequest<Outcome>>()
  readonly #byIndex = new Map<LogIndex, PendingRequest<Outcome>>()
  #nextId: RequestId = 1

  /** `maxPending`: this many requests of clients may be in flight; more are refused. */
  constructor(timeoutMs: number, maxPending: number, clock: Clock = systemClock) {
    this.#timeoutMs = timeoutMs
    this.#maxPending = maxPending
    this.#clock = clock
  }

  get size(): number {
    return this.#byId.size
  }

  /** Whether a request waits for its entry to be applied. */
  get hasWrites(): boolean {
    return this.#byIndex.size > 0
  }

  /** Rejects with Refused, or CodedError OVERLOADED, OUTCOME_UNKNOWN or STOPPING. */
  open(
    submit: (input: Input) => void,
    input: (requestId: RequestId) => Input,
  ): Promise<Completion<Outcome>> {
    const id = this.#nextId
    const request = input(id)
    // A leader with too many requests must still be able to transfer leadership.
    const isOfClient = request.kind === 'propose' || request.kind === 'read'
    if (isOfClient && this.#byId.size >= this.#maxPending) {
      return Promise.reject(new CodedError('OVERLOADED'))
    }
    this.#nextId += 1
    return new Promise((resolve, reject) => {
      const deadline = this.#clock.now() + this.#timeoutMs
      this.#byId.set(id, {
        id,
        deadline,
        isRead: request.kind === 'read',
        position: null,
        resolve,
        reject,
      })
      submit(request)
    })
  }

  /** Takes an answer of the core. `accepted` does not end a request: it waits until its entry is applied. */
  answer(answer: RequestResult): void {
    const pending = this.#byId.get(answer.requestId)
    if (pending === undefined) return
    switch (answer.kind) {
      case 'accepted': {
        const { index, term } = answer
        pending.position = { index, term }
        this.#replace(index)
        this.#byIndex.set(index, pending)
        return
      }
      case 'read':
      case 'transferred':
        this.#byId.delete(answer.requestId)
        pending.resolve({ index: 0, outcome: null })
        return
      case 'refused':
        this.#byId.delete(answer.requestId)
        pending.reject(new Refused(answer.reason, answer.leaderHint))
    }
  }

  /** An entry was applied. The request that waited for this index is done, or another entry overwrote it. */
  applied({ index, term }: Pick<Entry, 'index' | 'term'>, outcome: Outcome | null): void {
    const pending = this.#byIndex.get(index)
    if (pending === undefined) return
    this.#byIndex.delete(index)
    if (!this.#byId.delete(pending.id)) return
    if (pending.position?.term === term) pending.resolve({ index, outcome })
    else pending.reject(new Refused('replaced', null))
  }

  /** A snapshot of the leader covers all entries up to `index`. It does not tell what each of them did. */
  covered(index: LogIndex): void {
    for (const [at, pending] of this.#byIndex) {
      if (at > index) continue
      this.#byIndex.delete(at)
      if (this.#byId.delete(pending.id)) pending.reject(new CodedError('OUTCOME_UNKNOWN'))
    }
  }

  /** Ends requests that have timed out. The oldest come first, because all have the same timeout. */
  expire(now: number): void {
    for (const [id, pending] of this.#byId) {
      if (pending.deadline > now) return
      this.#byId.delete(id)
      if (pending.position !== null) this.#byIndex.delete(pending.position.index)
      pending.reject(new CodedError('OUTCOME_UNKNOWN'))
    }
  }

  /**
   * No leader will tell this node anything more. Reads end with `error`. Entries after `commitIndex` may be committed
   * without this node, so their outcome is unknown.
   */
  abandon(commitIndex: LogIndex, error: Error): void {
    for (const { id, isRead, position, reject } of this.#byId.values()) {
      if (!isRead && (position === null || position.index <= commitIndex)) continue
      this.#byId.delete(id)
      if (position !== null) this.#byIndex.delete(position.index)
      reject(isRead ? error : new CodedError('OUTCOME_UNKNOWN'))
    }
  }

  /** Ends all requests. Reads end with `error`. The core may have taken any other, so it may still take effect. */
  rejectAll(error: Error): void {
    for (const { isRead, reject } of this.#byId.values()) {
      reject(isRead ? error : new CodedError('OUTCOME_UNKNOWN'))
    }
    this.#byId.clear()
    this.#byIndex.clear()
  }

  /**
   * A new entry has overwritten an older request's entry. The old entry is gone from this log, but another
   * node may still have it, become leader and commit it (Figure 3.7). So its outcome is unknown.
   */
  #replace(index: LogIndex): void {
    const before = this.#byIndex.get(index)
    if (before === undefined) return
    this.#byIndex.delete(index)
    if (this.#byId.delete(before.id)) before.reject(new CodedError('OUTCOME_UNKNOWN'))
  }
}
