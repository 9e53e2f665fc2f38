import type { Incarnation, LineageSnapshot, LogPosition } from './lineage.ts'
import type {
  CallId,
  Decision,
  DecisionMessage,
  DecisionReply,
  DecisionRequest,
  Hello,
  HelloReply,
  NodeName,
  Operation,
  Origin,
  Space,
  TransactionId,
  VoteReport,
  VoteRequest,
} from './messages.ts'

/** The Idempotency-Key of a client. A retry with the same key gets the response to the first request. */
export interface IdempotencyKey {
  readonly key: string
  /** What the client asked for. A key cannot be used for two different requests. */
  readonly fingerprint: string
}

/** A record of the decision log. A transaction that has no `commit` record is aborted (presumed abort). */
export type CoordinatorRecord =
  /** The process has started. This incarnation writes the records that follow. */
  | { readonly type: 'start'; readonly incarnation: Incarnation }
  /** A participant's log position at its last commit. Written if it has restarted since. */
  | { readonly type: 'participant'; readonly node: NodeName; readonly logPosition: LogPosition }
  | {
      readonly type: 'commit'
      readonly transactionId: TransactionId
      readonly origin: Origin
      readonly filename: string
      readonly operation: Operation
      readonly participants: readonly NodeName[]
      readonly likes: number
      readonly replaced?: true
      /** The idempotency key. */
      readonly requestKey: IdempotencyKey | null
      /** Each participant's log position when it voted. */
      readonly positions: readonly number[]
    }
  | {
      readonly type: 'end'
      readonly transactionId: TransactionId
      /** Each participant's log position when it acknowledged the commit. */
      readonly positions: readonly number[]
    }

/** All kinds of records that this build knows. */
export const COORDINATOR_RECORDS = {
  start: true,
  participant: true,
  commit: true,
  end: true,
} as const satisfies Readonly<Record<CoordinatorRecord['type'], true>>

export type CommitRecord = Extract<CoordinatorRecord, { type: 'commit' }>

/** Everything that a coordinator must know after a restart. This is what a checkpoint holds. */
export interface CoordinatorState {
  readonly lineage: LineageSnapshot
  /** The log position of each participant at its last commit. */
  readonly lastCommits: readonly (readonly [NodeName, LogPosition])[]
  /** Commits that some participant has not acknowledged yet. */
  readonly unfinished: readonly CommitRecord[]
}

/** A participant's vote in phase 1. */
export type CountedVote =
  | ({ readonly vote: 'commit' } & VoteReport)
  | { readonly vote: 'abort'; readonly reason: string }
  /** The participant did not vote in time, or could not be asked. */
  | { readonly vote: 'none'; readonly reason: string }

/** What a client is told. Both lists are in the order of the participants. */
export interface Outcome {
  readonly transactionId: TransactionId
  readonly filename: string
  readonly decision: Decision
  /** `FAILED`: not acknowledged yet. A commit is resent until it is acknowledged. */
  readonly details: readonly ('ACK' | 'FAILED')[]
  readonly votes: readonly (readonly [NodeName, CountedVote])[]
  /** The likes of the picture after the transaction. If participants differ, the highest count. */
  readonly likes: number
  /** Whether an upload has replaced a picture on some participant. */
  readonly replaced?: true
}

/** Everything that can happen to a coordinator. */
export type CoordinatorInput =
  /** The process has started. This is the first input. The shell chooses the incarnation at random. */
  | { readonly kind: 'start'; readonly incarnation: Incarnation }
  /** There is a new connection to a participant. With `trouble` (a connection error), it is lost. */
  | { readonly kind: 'connection'; readonly from: NodeName; readonly trouble: string }
  | {
      readonly kind: 'helloReply'
      readonly from: NodeName
      readonly helloReply: HelloReply
      /** `known` of the Hello that it replies to. If it is missing, that Hello counts as up to date. */
      readonly known?: LogPosition | null
    }
  | {
      readonly kind: 'begin'
      readonly callId: CallId
      /** The shell chooses it at random. */
      readonly transactionId: TransactionId
      readonly filename: string
      readonly operation: Operation
      /** The idempotency key. */
      readonly requestKey: IdempotencyKey | null
    }
  | {
      readonly kind: 'vote'
      readonly transactionId: TransactionId
      readonly from: NodeName
      readonly vote: CountedVote
      /** The participant's log position; 0 if unknown. */
      readonly position: number
    }
  | {
      readonly kind: 'ack'
      readonly transactionId: TransactionId
      readonly from: NodeName
      readonly position: number
    }
  | {
      readonly kind: 'deliveryFailed'
      readonly transactionId: TransactionId
      readonly from: NodeName
      readonly reason: string
    }
  | {
      readonly kind: 'decisionRequest'
      readonly callId: CallId
      readonly decisionRequest: DecisionRequest
    }
  | { readonly kind: 'space'; readonly space: Space }
  | { readonly kind: 'tick' }

/**
 * The effects of an input, which the shell executes in this order. A `force` must be durable, with all records before
 * it, before the shell executes what follows. A `write` may become durable later.
 */
export type CoordinatorOutput =
  | { readonly kind: 'force' | 'write'; readonly record: CoordinatorRecord }
  | {
      readonly kind: 'send'
      readonly to: NodeName
      readonly message: Hello | VoteRequest | DecisionMessage
    }
  | { readonly kind: 'reply'; readonly callId: CallId; readonly outcome: Outcome }
  | ({ readonly kind: 'answer'; readonly callId: CallId } & DecisionReply)
  | {
      readonly kind: 'refuse'
      readonly callId: CallId
      readonly reason: 'COORDINATOR_FENCED' | 'OVERLOADED' | 'DISK_FULL' | 'OUTCOME_UNKNOWN'
    }
  /**
   * This participant relies on another disk of the coordinator. So this one is fenced: it begins no more transactions.
   */
  | { readonly kind: 'fenced'; readonly from: NodeName }
  | { readonly kind: 'event'; readonly event: CoordinatorEvent }

/** What logs and pages show. */
export type CoordinatorEvent =
  | {
      readonly kind: 'began'
      readonly transactionId: TransactionId
      readonly filename: string
      readonly operation: Operation['kind']
    }
  | {
      readonly kind: 'voted'
      readonly transactionId: TransactionId
      readonly from: NodeName
      readonly vote: CountedVote
    }
  | { readonly kind: 'decided'; readonly transactionId: TransactionId; readonly decision: Decision }
  | {
      readonly kind: 'acknowledged'
      readonly transactionId: TransactionId
      readonly from: NodeName
    }
  | {
      readonly kind: 'deliveryFailed'
      readonly transactionId: TransactionId
      readonly from: NodeName
      readonly reason: string
    }
  /** The transaction is over. `complete`: all participants have acknowledged its decision. */
  | {
      readonly kind: 'forgotten'
      readonly transactionId: TransactionId
      readonly complete: boolean
    }
