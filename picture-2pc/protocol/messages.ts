import type { Incarnation, LogPosition } from './lineage.ts'

/** Identifies a transaction. Its coordinator chooses the id, and never reuses it. */
export type TransactionId = string

/** Name of a node, for example `grpc-node1`. */
export type NodeName = string

/** Identifies a request until the shell has answered it. */
export type CallId = number

/** Who began a transaction, and when. */
export interface Origin {
  /** The id of the coordinator's log: a commit of the transaction would be recorded there. */
  readonly log: Incarnation
  /** The incarnation of the coordinator that began it. */
  readonly incarnation: Incarnation
  /** Sequence number within that incarnation, from 1. */
  readonly number: number
}

/** Which picture a change expects: any picture, or one whose SHA-256 (lower-case hexadecimal) is in the list. */
export type IfMatch = '*' | readonly string[]

/** In that list, it stands for a participant that has no picture of the name. No known bytes have this hash. */
export const NO_PICTURE = 'f'.repeat(64)

/** With this many in each request, a full batch of vote requests still fits in one message. */
export const MAX_IF_MATCH_HASHES = 64

/** A change that may have a precondition. */
export interface Conditional {
  /** Refuse the change unless the picture of this name meets this. */
  readonly ifMatch?: IfMatch
}

/** What a transaction does to its picture. Until it is decided, it locks the name of that picture, and no other name. */
export type Operation = Action & Conditional

/** An operation without its condition. Its rules are in pictures.ts. */
export type Action =
  | { readonly kind: 'delete' }
  | { readonly kind: 'like' }
  | {
      readonly kind: 'upload'
      /** Bytes. */
      readonly size: number
      /** SHA-256 of the bytes, lower-case hexadecimal. */
      readonly sha256: string
      /** Milliseconds since 1970, the same on every participant. */
      readonly uploadTime: number
      /** Vote no if there is a picture of this name. */
      readonly onlyNew?: true
      /**
       * The picture gets this many likes, or keeps its own if it has these bytes and more likes. Missing only in
       * a record of a release before 2.0.0: it begins at 0.
       */
      readonly likes?: number
    }

interface Definition {
  /** Its value of `Operation` in picture.proto. That enum also needs the same name with `_IF_MATCH` at the end. */
  readonly onWire: string
  /** A participant votes no if it has no picture of that name. */
  readonly needsPicture: boolean
  /** It may use the reserve of a full disk. */
  readonly freesSpace: boolean
}

/** Every operation on pictures. */
export const OPERATIONS = {
  delete: { onWire: 'DELETE', needsPicture: true, freesSpace: true },
  like: { onWire: 'LIKE', needsPicture: true, freesSpace: false },
  upload: { onWire: 'UPLOAD', needsPicture: false, freesSpace: false },
} as const satisfies Record<Operation['kind'], Definition>

/**
 * An operation as the logs hold it. The condition is checked once, at the vote. From then on the lock keeps it true,
 * also after a restart.
 */
export function withoutCondition(operation: Operation): Operation {
  if (operation.ifMatch === undefined) return operation
  const { ifMatch: _checked, ...change } = operation
  return change
}

export function isSameOperation(a: Operation, b: Operation): boolean {
  if (a.kind === 'upload' && b.kind === 'upload' && a.sha256 !== b.sha256) return false
  return a.kind === b.kind && parametersOf(a) === parametersOf(b)
}

const UPLOAD_FIELDS: readonly string[] = ['size', 'sha256', 'uploadTime', 'onlyNew', 'likes']

/**
 * The fields of an operation as text, besides its kind, its conditions and the uploaded file. '': it has no others.
 * Whatever compares two requests uses this, so that a new field counts without being listed anywhere.
 */
export function parametersOf({ kind, ifMatch: _, ...fields }: Operation): string {
  const parameters = Object.entries(fields)
    .filter(([name]) => kind !== 'upload' || !UPLOAD_FIELDS.includes(name))
    .sort(([a], [b]) => (a < b ? -1 : 1))
  return parameters.length === 0 ? '' : JSON.stringify(parameters)
}

/** Which transaction a message is about. */
export interface TransactionRef {
  readonly transactionId: TransactionId
  readonly coordinatorId: NodeName
  readonly filename: string
  /** Null for a coordinator of the original system, an older project in Python, which does not send this. */
  readonly origin: Origin | null
}

/** A participant of a transaction. */
export interface NodeIncarnation {
  readonly name: NodeName
  /**
   * Its incarnation when the transaction began; '' where the coordinator did not know it yet. Only this incarnation
   * can know that it never voted. A later incarnation may have a disk from which the vote is missing.
   */
  readonly incarnation: Incarnation
}

/** Phase 1 request. */
export interface VoteRequest extends TransactionRef {
  readonly kind: 'VoteRequest'
  readonly operation: Operation
  /** The incarnation of the participant that is asked; '' for a coordinator of the original system. */
  readonly to: Incarnation
  /** All that are asked for their vote. A participant in doubt may ask them for the decision. */
  readonly participants: readonly NodeIncarnation[]
}

/** Phase 2 request. */
export interface DecisionMessage extends TransactionRef {
  readonly kind: 'GlobalCommit' | 'GlobalAbort'
  /** The coordinator's log position; null for a coordinator of the original system. */
  readonly by: LogPosition | null
}

/** The request of the handshake (handshake.ts). It is also sent later, to say which transactions are finished. */
export interface Hello {
  readonly kind: 'Hello'
  readonly coordinatorId: NodeName
  /** The coordinator's log position. `log.incarnation` is its incarnation. */
  readonly log: LogPosition
  /**
   * Null: the coordinator only asks which incarnation the participant has accepted. Otherwise this is that
   * incarnation ('' for none), and the participant shall accept the sender's instead, and no other.
   */
  readonly supersedes: Incarnation | null
  /** With `supersedes`: the participant's log position in the reply that the sender has judged. */
  readonly judged?: LogPosition
  /** The participant's own log position at the last commit of both. Null: there was none. */
  readonly known: LogPosition | null
  /** The cluster is not new: it has committed something, or began with a backup. So an empty disk lacks pictures. */
  readonly hasHistory?: true
  /**
   * The transactions that are not decided yet, and the commits that are not acknowledged by all. The others
   * that began before this message are finished: the participant may forget that they committed.
   */
  readonly unfinished: readonly TransactionId[]
  /** The sequence number of the sender's next transaction. */
  readonly next: number
}

/** What a participant remembers of the coordinator. */
export interface HelloReply {
  /** The accepted incarnation, and the last known position in that coordinator's log. Null: none was ever accepted. */
  readonly accepted: LogPosition | null
  /** The last known position in the sender's log, if the participant has since accepted another one. */
  readonly formerly?: LogPosition
  /** The coordinator's log position at the last commit of both. Null: there was none. */
  readonly committed: LogPosition | null
  /** The participant's own log position. */
  readonly log: LogPosition
  /** Its disk has a history although `committed` is null: it was filled from another one, or from a backup. */
  readonly isFilled?: true
}

/** Why a participant votes no, or refuses a message. `common/errors.ts` explains each in a sentence. */
export type Refusal =
  | 'COORDINATOR_FENCED'
  | 'DECISION_CONFLICT'
  | 'DISK_FULL'
  | 'INVALID_ARGUMENT'
  | 'NODE_RESTARTED'
  | 'NOT_STAGED'
  | 'OLDER_COPY'
  | 'OVERLOADED'
  | 'PICTURE_EXISTS'
  | 'PICTURE_LOCKED'
  | 'PICTURE_NOT_FOUND'
  | 'PRECONDITION_FAILED'
  | 'TRANSACTION_ABORTED'
  | 'TRANSACTION_FINISHED'
  | 'UNKNOWN_COORDINATOR'
  | 'UNKNOWN_TRANSACTION'

/**
 * The `likes` of an upload, from what each participant has answered to Stage. If they agree, each keeps what it has at the
 * vote, under the lock. Otherwise all get the highest count.
 */
export function likesOfUpload(counts: readonly number[]): { readonly likes: number } {
  return { likes: new Set(counts).size > 1 ? Math.max(...counts) : 0 }
}

/** What a yes tells about the picture. */
export interface VoteReport {
  /** How many it will have here once the transaction commits. */
  readonly likes: number
  /** The upload replaces a picture here. */
  readonly replaces?: true
}

/** A participant's answer to a VoteRequest. `position` is its log position. */
export type Vote =
  | ({ readonly granted: true; readonly position: number } & VoteReport)
  | { readonly granted: false; readonly reason: Refusal }

/** How a transaction ends. */
export type Decision = 'commit' | 'abort'

/** A participant in doubt asks how a transaction was decided. */
export interface DecisionRequest extends Omit<TransactionRef, 'filename'> {
  /** Who asks. */
  readonly from: NodeIncarnation
  /** The incarnation that the asked node had when the transaction began; '' where that is not known. */
  readonly to: Incarnation
}

/**
 * `pending`: the coordinator has not decided yet. `inDoubt`: the asked participant waits for the decision
 * itself. `unknown`: the asked node cannot tell.
 */
export type DecisionAnswer = Decision | 'pending' | 'inDoubt' | 'unknown'

export interface DecisionReply {
  readonly answer: DecisionAnswer
  /** A position in the coordinator's log, of the incarnation for which the answer is given. Null: unknown. */
  readonly by: LogPosition | null
}

/** The free disk space of a node. Deletes free space, so a reserve is kept for them. */
export type Space = 'plenty' | 'deletesOnly' | 'none'

export function hasSpaceFor({ kind }: Pick<Operation, 'kind'>, space: Space): boolean {
  return space === 'plenty' || (OPERATIONS[kind].freesSpace && space === 'deletesOnly')
}

/** At most this many transactions are open while the disk is full. The reserve has space for their decisions. */
export const MAX_ON_FULL_DISK = 64
