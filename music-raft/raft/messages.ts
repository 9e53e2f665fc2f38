/** The id of a node, from 1. 0: no node. */
export type NodeId = number

/** Counts elections, from 1. 0: before the first one. */
export type Term = number

/** The index of a log entry, from 1. 0: before the first entry. */
export type LogIndex = number

/**
 * Identifies an entry. If two logs hold an entry with the same term and index, all entries before it are the same
 * too (§3.5).
 */
export interface LogPosition {
  readonly term: Term
  readonly index: LogIndex
}

/**
 * One log entry. `encoded` holds the bytes that are sent and stored. The leader makes them once, with `encodeEntry`,
 * and all nodes keep them unchanged. The core only uses their length.
 */
export interface Entry extends LogPosition {
  /** The command name. `NOOP` and `CONFIG` belong to the core, all others to the shell. */
  readonly command: string
  readonly data: Uint8Array
  readonly encoded: Uint8Array
}

/** The commands of the core. */
export const NOOP = 'NOOP'
export const CONFIG = 'CONFIG'

/** A node of a configuration. The core does not use the address. */
export interface Member {
  readonly id: NodeId
  readonly address: string
}

/**
 * Voters count in majorities. Learners only receive entries. Both lists are sorted by id. No id comes twice.
 */
export interface Configuration {
  readonly voters: readonly Member[]
  readonly learners: readonly Member[]
}

/**
 * The metadata of a snapshot. The core never sees the bytes of the state. It never copies this object, so that the
 * shell recognizes the one that it handed in.
 */
export interface SnapshotMetadata {
  readonly lastIncludedIndex: LogIndex
  readonly lastIncludedTerm: Term
  /** The configuration as of `lastIncludedIndex` (the paper's lastConfig). */
  readonly configuration: Configuration
  /** Bytes. */
  readonly size: number
  readonly checksum: number
}

/**
 * The fields of every message. `term` is the sender's currentTerm. In a pre-vote it is the term that would
 * begin. `sequence` counts the sender's messages. A response echoes the `sequence` of its request, so that the
 * receiver recognizes a stale response.
 */
interface Envelope {
  readonly from: NodeId
  readonly to: NodeId
  readonly term: Term
  readonly sequence: number
}

/** Sums up the entries of the sender's log after the index `after`. The shell adds and checks it; the core ignores it. */
export interface LogDigest {
  readonly after: LogIndex
  readonly sum: number
}

/** Figure 3.1. `from` is the paper's candidateId. */
export interface RequestVote extends Envelope {
  readonly type: 'RequestVote'
  readonly lastLogIndex: LogIndex
  readonly lastLogTerm: Term
  /** Only asks whether the vote would be given (§9.6). */
  readonly preVote: boolean
  /** The leader asked for this election (§3.10), so nodes vote even within a leader's lease. */
  readonly leadershipTransfer: boolean
}

export interface RequestVoteResponse extends Envelope {
  readonly type: 'RequestVoteResponse'
  readonly preVote: boolean
  readonly voteGranted: boolean
}

/** Figure 3.1. `from` is the paper's leaderId. Without entries it is a heartbeat. */
export interface AppendEntries extends Envelope {
  readonly type: 'AppendEntries'
  readonly prevLogIndex: LogIndex
  readonly prevLogTerm: Term
  readonly entries: readonly Entry[]
  readonly leaderCommit: LogIndex
  /** For a node that lost its disk (recovery.ts): the `recovering` of its responses. Else 0. */
  readonly recoveryNonce: number
  /** That node may vote again when it holds this entry and the entry is committed. 0: not known yet. */
  readonly recoveryBarrier: LogIndex
  /** Up to prevLogIndex. */
  readonly logDigest?: LogDigest
}

export interface AppendEntriesResponse extends Envelope {
  readonly type: 'AppendEntriesResponse'
  readonly success: boolean
  /** After success: up to here the log is the same as the leader's, and on disk. Else 0. */
  readonly matchIndex: LogIndex
  /** After a rejection: where to try next. The first index of `conflictTerm`, or the one after the log. */
  readonly conflictIndex: LogIndex
  /** After a rejection: the term of the entry at prevLogIndex. 0: there is none. */
  readonly conflictTerm: Term
  /** Not 0: this node lost its disk and counts in no majority (recovery.ts). */
  readonly recovering: number
  /** A ReadIndex of this node has had no answer for the shortest election timeout. */
  readonly cutOff?: boolean
  /** Another node has lately asked this one for a pre-vote. */
  readonly hearsCandidate?: boolean
  /** It has no configuration (recovery.ts). */
  readonly mayLackMembers?: boolean
}

/**
 * `from` is the paper's leaderId. The shell also sends the file of the snapshot, in chunks. The receiving core
 * gets this message when the whole file has arrived and was checked.
 */
export interface InstallSnapshot extends Envelope {
  readonly type: 'InstallSnapshot'
  readonly snapshot: SnapshotMetadata
}

export interface InstallSnapshotResponse extends Envelope {
  readonly type: 'InstallSnapshotResponse'
  readonly lastIncludedIndex: LogIndex
  /** This node's disk now holds everything up to lastIncludedIndex. */
  readonly installed: boolean
  readonly recovering: number
}

/** Start an election at once (§3.10). Has no response. */
export interface TimeoutNow extends Envelope {
  readonly type: 'TimeoutNow'
  /** No leader has sent it. The shell has made it, because somebody has asked this node to campaign. */
  readonly onRequest?: true
}

/** A follower asks the leader which entry it must have applied before it answers a read (§6.4). */
export interface ReadIndex extends Envelope {
  readonly type: 'ReadIndex'
}

export interface ReadIndexResponse extends Envelope {
  readonly type: 'ReadIndexResponse'
  /** False: this node does not lead, or does not know yet. The follower retries. */
  readonly success: boolean
  readonly readIndex: LogIndex
  /** Up to readIndex. */
  readonly logDigest?: LogDigest
}

export type Request = RequestVote | AppendEntries | InstallSnapshot | TimeoutNow | ReadIndex
export type Response =
  | RequestVoteResponse
  | AppendEntriesResponse
  | InstallSnapshotResponse
  | ReadIndexResponse
export type Message = Request | Response

/** Exhaustiveness check: ends a `switch` over a union, so that a missing case is a compile error. */
export function unreachable(value: never): never {
  throw new Error(`unreachable: ${JSON.stringify(value)}`)
}
