import type { Incarnation, LogPosition } from './lineage.ts'
import type {
  Decision,
  NodeIncarnation,
  NodeName,
  TransactionId,
  TransactionRef,
} from './messages.ts'
import type { PictureRecord } from './pictures.ts'
import type { Promised } from './resource.ts'

/** A transaction on which this participant has voted yes, and whose decision it does not know. */
export interface Prepared extends TransactionRef, Promised {
  readonly participants: readonly NodeIncarnation[]
  /** Milliseconds since 1970, for people. */
  readonly preparedAt: number
}

/** A record of the vote log. The state of a participant is made from these records alone. */
export type ParticipantRecord =
  /** The process has started. This incarnation writes the records that follow. */
  | { readonly type: 'start'; readonly incarnation: Incarnation }
  /** This participant accepts this incarnation of a coordinator, and fences all earlier ones. */
  | {
      readonly type: 'accept'
      readonly coordinatorId: NodeName
      readonly logPosition: LogPosition
      /** The log position of the disk of this node that this one replaces. */
      readonly replaces?: LogPosition
      /** This disk is empty, and replaces another one. */
      readonly lacksPictures?: true
    }
  | { readonly type: 'prepare'; readonly transaction: Prepared }
  | {
      readonly type: 'commit'
      readonly transactionId: TransactionId
      /** The coordinator's log position when the accepted incarnation sent the decision; 0 if unknown. */
      readonly position: number
      /** Read from stored logs, and never written: the position of an incarnation that was not accepted, and told the commit. */
      readonly by?: LogPosition
    }
  | { readonly type: 'abort'; readonly transactionId: TransactionId }
  /** The record before this one is a heuristic decision. */
  | {
      readonly type: 'heuristicDecision'
      readonly transactionId: TransactionId
      readonly decision: Decision
    }
  | PictureRecord

/** All kinds of records that this build knows. */
export const PARTICIPANT_RECORDS = {
  start: true,
  accept: true,
  prepare: true,
  commit: true,
  abort: true,
  heuristicDecision: true,
  upload: true,
  delete: true,
  like: true,
} as const satisfies Readonly<Record<ParticipantRecord['type'], true>>
