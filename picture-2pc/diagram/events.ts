// The events from which the diagrams of two-phase commit are drawn. This folder is also part of the page and of the lab.
import type { TraceHead } from '../../common/sequence/trace.ts'
import type { CoordinatorNodeEvent, ParticipantNodeEvent } from '../shell/event-stream/types.ts'

/** The coordinator has answered its client. */
export interface AnsweredEvent {
  readonly kind: 'answered'
  readonly transactionId: string
  /** `commit`, `abort`, or the code of an error. */
  readonly outcome: string
}

export type PictureTraceBody = CoordinatorNodeEvent | ParticipantNodeEvent | AnsweredEvent
export type PictureTraceEvent = TraceHead & PictureTraceBody
