import type { LogIndex, NodeId } from './messages.ts'
import type { RequestId } from './ready.ts'

export interface LocalRead {
  readonly requestId: RequestId
  readonly sinceTick: number
}

/** A follower's ReadIndex request. The response echoes its `sequence`. */
export interface RemoteRead {
  readonly from: NodeId
  readonly sequence: number
}

/** A batch of reads that is being confirmed. Later reads wait for the next batch. */
export type ReadBatch =
  /** On the leader: confirmed when a majority has answered messages that were sent after `sequence`. */
  | {
      readonly kind: 'quorum'
      readonly sequence: number
      readonly readIndex: LogIndex
      readonly beganTick: number
      readonly locals: readonly LocalRead[]
      readonly remotes: readonly RemoteRead[]
    }
  /** On a follower: confirmed by the response to `sequence`. */
  | {
      readonly kind: 'asked'
      readonly sequence: number
      /** Without a response it is retried at this tick. */
      readonly retryTick: number
      /** Since when the leader has not answered it. */
      readonly sinceTick: number
      readonly locals: readonly LocalRead[]
    }

/**
 * The linearizable reads in flight (§6.4). A read waits for the next attempt. When that has succeeded, the read is
 * confirmed. It is answered when the state machine has applied its entry.
 */
export class PendingReads {
  #waiting: LocalRead[] = []
  /** At most one for each follower: a newer request replaces the older one. */
  #remotes = new Map<NodeId, RemoteRead>()
  attempt: ReadBatch | null = null
  /** With `thriftyReads`: the followers that were the first to confirm the last attempt, if that was quick. */
  quickest: readonly NodeId[] = []
  /** The read index of the last attempt that has succeeded under the present leader. */
  readIndex: LogIndex | null = null
  #confirmed: { readonly readIndex: LogIndex; locals: readonly LocalRead[] }[] = []
  #confirmedCount = 0

  /** The number of reads of this node's clients. */
  get size(): number {
    return this.#waiting.length + (this.attempt?.locals.length ?? 0) + this.#confirmedCount
  }

  get waiting(): number {
    return this.#waiting.length + this.#remotes.size
  }

  /** The read that has waited longest. */
  get oldest(): LocalRead | undefined {
    const confirmed = this.#confirmed.find(({ locals }) => locals.length > 0)
    return confirmed?.locals[0] ?? this.attempt?.locals[0] ?? this.#waiting[0]
  }

  add(read: LocalRead): void {
    this.#waiting.push(read)
  }

  addRemote(read: RemoteRead): void {
    this.#remotes.set(read.from, read)
  }

  takeWaiting(): { locals: LocalRead[]; remotes: RemoteRead[] } {
    const taken = { locals: this.#waiting, remotes: [...this.#remotes.values()] }
    this.#waiting = []
    this.#remotes = new Map()
    return taken
  }

  /** The attempt has succeeded. Its reads now wait for the state machine. */
  confirm(readIndex: LogIndex): void {
    const locals = this.attempt?.locals ?? []
    this.attempt = null
    this.readIndex = readIndex
    if (locals.length === 0) return
    this.#confirmed.push({ readIndex, locals })
    this.#confirmedCount += locals.length
  }

  /**
   * The role, the term or the leader has changed. All reads start again, because a response
   * to the old attempt may be too old. Followers retry by themselves.
   */
  restart(): void {
    this.#waiting = [...(this.attempt?.locals ?? []), ...this.#waiting]
    this.#remotes = new Map()
    this.attempt = null
    this.quickest = []
    this.readIndex = null
  }

  /** Takes the confirmed reads whose entry the state machine has applied. */
  takeApplied(lastApplied: LogIndex): { readIndex: LogIndex; requestId: RequestId }[] {
    const ready = this.#confirmed.filter((batch) => batch.readIndex <= lastApplied)
    if (ready.length === 0) return []
    this.#confirmed = this.#confirmed.filter((batch) => batch.readIndex > lastApplied)
    const taken = ready.flatMap(({ readIndex, locals }) =>
      locals.map(({ requestId }) => ({ readIndex, requestId })),
    )
    this.#confirmedCount -= taken.length
    return taken
  }

  /** Takes all reads that began at this tick or before. */
  takeExpired(tick: number): RequestId[] {
    const expired: RequestId[] = []
    const live = (reads: readonly LocalRead[]) => {
      if (reads.every((read) => read.sinceTick > tick)) return reads
      for (const read of reads) if (read.sinceTick <= tick) expired.push(read.requestId)
      return reads.filter((read) => read.sinceTick > tick)
    }
    this.#waiting = [...live(this.#waiting)]
    if (this.attempt !== null) this.attempt = { ...this.attempt, locals: live(this.attempt.locals) }
    for (const batch of this.#confirmed) {
      const before = batch.locals.length
      batch.locals = live(batch.locals)
      this.#confirmedCount -= before - batch.locals.length
    }
    return expired
  }
}
