import type { Incarnation, LogPosition } from './lineage.ts'
import type {
  CallId,
  Conditional,
  Decision,
  DecisionAnswer,
  DecisionMessage,
  DecisionReply,
  DecisionRequest,
  Hello,
  HelloReply,
  NodeName,
  Refusal,
  Space,
  TransactionId,
  Vote,
  VoteRequest,
} from './messages.ts'
import type { ParticipantRecord, Prepared } from './participant-records.ts'
import type { Picture } from './pictures.ts'
import type { Staged } from './resource.ts'

/** An operation on this node alone, without a transaction. */
export type LocalOperation = Conditional & {
  readonly callId: CallId
  readonly filename: string
} & (
    | { readonly kind: 'delete' | 'like' }
    /** `onlyNew`: refuse it if there is a picture of this name. */
    | { readonly kind: 'upload'; readonly picture: Picture; readonly onlyNew?: boolean }
  )

/** Everything that can happen to a participant. */
export type ParticipantInput =
  /** The process has started. This is the first input. The shell chooses the incarnation at random. */
  | { readonly kind: 'start'; readonly incarnation: Incarnation }
  | { readonly kind: 'hello'; readonly callId: CallId; readonly message: Hello }
  | {
      readonly kind: 'voteRequest'
      readonly callId: CallId
      readonly message: VoteRequest
      readonly staged: Staged | null
      /** Why nothing is staged, where that is known. */
      readonly stagingFailure?: Refusal
      /** Milliseconds since 1970. */
      readonly wallTime: number
    }
  | { readonly kind: 'decision'; readonly callId: CallId; readonly message: DecisionMessage }
  /** Another participant is in doubt, and asks for the decision. */
  | {
      readonly kind: 'decisionRequest'
      readonly callId: CallId
      readonly decisionRequest: DecisionRequest
    }
  /** The coordinator or another participant has answered a DecisionRequest of this one. Null: it did not answer. */
  | {
      readonly kind: 'answered'
      readonly transactionId: TransactionId
      readonly from: NodeName
      readonly answer: DecisionAnswer | null
      readonly by: LogPosition | null
    }
  | LocalOperation
  /** The operator asks what this node knows about a transaction. With `decision`, it is a heuristic decision. */
  | {
      readonly kind: 'settle'
      readonly callId: CallId
      readonly transactionId: TransactionId
      readonly decision: Decision | null
    }
  | { readonly kind: 'space'; readonly space: Space }
  | { readonly kind: 'tick' }

/**
 * The effects of an input, which the shell executes in this order. A `force` must be durable, with all records before
 * it, before the shell executes what follows. A `write` may become durable later.
 */
export type ParticipantOutput =
  | { readonly kind: 'force' | 'write'; readonly record: ParticipantRecord }
  | { readonly kind: 'vote'; readonly callId: CallId; readonly vote: Vote }
  | { readonly kind: 'helloReply'; readonly callId: CallId; readonly helloReply: HelloReply }
  /** `position`: this node's log position. */
  | { readonly kind: 'ack'; readonly callId: CallId; readonly position: number }
  | ({ readonly kind: 'answer'; readonly callId: CallId } & DecisionReply)
  | {
      readonly kind: 'done'
      readonly callId: CallId
      readonly success: boolean
      readonly likes: number
      /** Whether an upload has replaced a picture. */
      readonly replaced?: true
    }
  | { readonly kind: 'knows'; readonly callId: CallId; readonly knowledge: TransactionStatus }
  | { readonly kind: 'refuse'; readonly callId: CallId; readonly reason: Refusal }
  | { readonly kind: 'ask'; readonly to: NodeName; readonly decisionRequest: DecisionRequest }
  /**
   * Remove a file that is no longer needed. If the process ends before that, the next start removes the file.
   */
  | { readonly kind: 'discard'; readonly blob: string }
  /** The transaction is over: remove the bytes that have come for it, and accept no more. */
  | { readonly kind: 'unstage'; readonly transactionId: TransactionId }
  /** This disk is a stale copy: records are missing that this node wrote before. The process must stop. */
  | { readonly kind: 'outdated' }
  | { readonly kind: 'event'; readonly event: ParticipantEvent }

/** What a participant knows about a transaction, for its operator. */
export type TransactionStatus =
  | {
      readonly state: 'prepared'
      readonly transaction: Prepared
      /**
       * Whether this node has accepted a coordinator that has the log of the transaction. Nobody else may decide it
       * then.
       */
      readonly isAwaited: boolean
    }
  | { readonly state: 'committed' | 'aborted' | 'unknown' }

/** What logs and pages show. */
export type ParticipantEvent =
  | { readonly kind: 'prepared'; readonly transactionId: TransactionId; readonly filename: string }
  | {
      readonly kind: 'decided'
      readonly transactionId: TransactionId
      readonly filename: string
      readonly decision: Decision
      /** Which node told the decision. */
      readonly by: NodeName
      /** Whether this participant had to ask for it. */
      readonly asked: boolean
    }
  /** Heuristic damage: the coordinator's decision contradicts a heuristic one. `filename` is empty if not sent. */
  | {
      readonly kind: 'contradicted'
      readonly transactionId: TransactionId
      readonly filename: string
      readonly decision: Decision
    }
  /** This disk is empty, and replaces another one. */
  | { readonly kind: 'lacksPictures' }
  | {
      readonly kind: 'stillInDoubt'
      readonly transactionId: TransactionId
      readonly filename: string
      readonly retryInMs: number
    }
