import assert from 'node:assert/strict'
import type { LogIndex, NodeId, SnapshotMetadata } from './messages.ts'

/**
 * The AppendEntries with entries that one follower has not answered yet. The leader lets about as much be in flight as
 * the follower has acknowledged lately. On a fast link that doubles with each round trip. On a slow one, heartbeats wait
 * behind the entries for seconds instead of minutes.
 */
class Inflight {
  #sent: { lastIndex: LogIndex; bytes: number }[] = []
  #bytes = 0
  #acknowledgedInPeriod = 0
  #acknowledgedBefore = 0

  /** The bytes that were acknowledged in this period and in the one before. */
  get recentBytes(): number {
    return this.#acknowledgedInPeriod + this.#acknowledgedBefore
  }

  endPeriod(): void {
    this.#acknowledgedBefore = this.#acknowledgedInPeriod
    this.#acknowledgedInPeriod = 0
  }

  get count(): number {
    return this.#sent.length
  }

  get bytes(): number {
    return this.#bytes
  }

  add(lastIndex: LogIndex, bytes: number): void {
    this.#sent.push({ lastIndex, bytes })
    this.#bytes += bytes
  }

  /** Everything up to `matchIndex` has arrived. */
  acknowledge(matchIndex: LogIndex): void {
    this.#sent = this.#sent.filter((sent) => sent.lastIndex > matchIndex)
    const left = this.#sent.reduce((sum, sent) => sum + sent.bytes, 0)
    this.#acknowledgedInPeriod += this.#bytes - left
    this.#bytes = left
  }

  clear(): void {
    this.#sent = []
    this.#bytes = 0
  }
}

/** How the leader replicates to one follower. */
export type ReplicationMode =
  /**
   * The match point is unknown. The leader probes the index before `nextIndex`. The
   * first time it sends entries too; with every heartbeat it probes again without them.
   */
  | { readonly kind: 'probe'; probeSent: boolean }
  /** The match point is known. Entries are pipelined: sent before earlier ones are acknowledged. */
  | { readonly kind: 'replicate' }
  /** The leader's log no longer has the entries that it needs, so it gets the snapshot. */
  | {
      readonly kind: 'snapshot'
      readonly snapshot: SnapshotMetadata
      /** When it was last sent. null: it must be sent now. */
      sentTick: number | null
    }

/** What the leader knows of one follower (Figure 3.1, "volatile state on leaders"). */
export interface Progress {
  readonly id: NodeId
  /** Responses to earlier messages do not count. The node may have left the cluster since, and lost its disk. */
  readonly sinceSequence: number
  /** The next entry to send. Always above matchIndex. */
  nextIndex: LogIndex
  /** The last entry that is on its disk, as far as the leader knows. Decreases only if the node lost its disk. */
  matchIndex: LogIndex
  /** The `sequence` of our newest message when matchIndex last rose. */
  matchSequence: number
  mode: ReplicationMode
  readonly inflight: Inflight
  /** Since when the leader waits for a response. After a while it asks whether the messages were lost. */
  waitingSince: number
  /** The sequences of the heartbeats that it has not answered. */
  heartbeats: number[]
  /** When it last got a heartbeat that was due. */
  heartbeatTick: number
  /** A heartbeat was due while too many were unanswered. */
  isHeartbeatOwed: boolean
  readonly createdTick: number
  /** When its last ReadIndex arrived. null: none has. */
  askedTick: number | null
  /** Since when it has waited for the answer to one, as far as its responses tell. null: it does not wait. */
  unansweredSince: number | null
  hearsCandidate: boolean
  /** The newest of our messages that it answered in this term. It accepted us as its leader then (§6.4). */
  ackedSequence: number
  lastContactTick: number
  /** At that contact, the entries up to here were older than a tick. */
  expectedIndex: LogIndex
  /** Up to here the leader has told it what is committed. */
  sentCommit: LogIndex
  /** Not null: it lost its disk. It counts in no majority until it has the barrier (recovery.ts). */
  recovery: {
    readonly nonce: number
    readonly mayLackMembers: boolean
    /** The index of the no-op that was appended for it. null: none yet. */
    readonly barrier: LogIndex | null
    /** Responses to earlier messages say nothing about the current disk. */
    readonly sinceSequence: number
  } | null
  /** When it was removed from the cluster. It gets messages until it knows that. null: it is a member. */
  leavingSince: number | null
}

export function newProgress(
  id: NodeId,
  nextIndex: LogIndex,
  tick: number,
  sinceSequence: number,
): Progress {
  return {
    id,
    sinceSequence,
    nextIndex,
    matchIndex: 0,
    matchSequence: 0,
    mode: { kind: 'probe', probeSent: false },
    inflight: new Inflight(),
    waitingSince: tick,
    heartbeats: [],
    heartbeatTick: tick,
    isHeartbeatOwed: false,
    createdTick: tick,
    askedTick: null,
    unansweredSince: null,
    hearsCandidate: false,
    ackedSequence: 0,
    lastContactTick: tick,
    expectedIndex: 0,
    sentCommit: 0,
    recovery: null,
    leavingSince: null,
  }
}

/** Goes back to probing, one message at a time, from `nextIndex`. */
export function becomeProbe(progress: Progress, nextIndex: LogIndex): void {
  progress.nextIndex = Math.max(nextIndex, progress.matchIndex + 1)
  progress.mode = { kind: 'probe', probeSent: false }
  progress.inflight.clear()
}

export function becomeReplicate(progress: Progress): void {
  progress.mode = { kind: 'replicate' }
  progress.nextIndex = progress.matchIndex + 1
  progress.inflight.clear()
}

export function becomeSnapshot(progress: Progress, snapshot: SnapshotMetadata): void {
  progress.mode = { kind: 'snapshot', snapshot, sentTick: null }
  progress.inflight.clear()
}

/** Raises matchIndex. A late reply never lowers it. */
export function advanceMatchIndex(
  progress: Progress,
  matchIndex: LogIndex,
  sequence: number,
): boolean {
  if (matchIndex <= progress.matchIndex) return false
  progress.matchIndex = matchIndex
  progress.matchSequence = sequence
  progress.nextIndex = Math.max(progress.nextIndex, matchIndex + 1)
  assert(progress.nextIndex > progress.matchIndex, 'nextIndex is above matchIndex')
  return true
}

/** The index that counts for this follower when the leader looks for a majority. */
export function quorumMatchIndex(progress: Progress | undefined): LogIndex {
  return progress === undefined || progress.recovery !== null ? 0 : progress.matchIndex
}
