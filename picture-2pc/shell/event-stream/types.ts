import type {
  EventHeader,
  MessageEnd,
  PeerEvent,
  StreamEvent,
} from '../../../common/event-stream/event.ts'
import type { StateEvent } from '../../../common/event-stream/event-log.ts'
import type { CoordinatorEvent, CountedVote } from '../../protocol/coordinator-io.ts'
import type { Operation, Space } from '../../protocol/messages.ts'
import type { ParticipantEvent } from '../../protocol/participant-io.ts'

// What is in the event streams of two-phase commit. docs/EVENTS.md explains it. Times are milliseconds since 1970.

/** A transaction that is not over, as its coordinator sees it. */
export interface OpenTransaction {
  readonly transactionId: string
  readonly filename: string
  readonly operation: string
  readonly beganAt: number
  readonly decision: 'commit' | 'abort' | null
  readonly decidedAt: number | null
  readonly participants: readonly {
    readonly node: string
    /** null: it has not voted yet, or the coordinator has restarted since. */
    readonly vote: CountedVote['vote'] | null
    readonly reason: string
    readonly votedAt: number | null
    readonly acknowledgedAt: number | null
    /** Why the decision did not reach it the last time; '': it did, or was not sent yet. */
    readonly lastFailure: string
  }[]
}

export interface CoordinatorState {
  readonly role: 'coordinator'
  /** In the configured order. */
  readonly participants: readonly { readonly node: string; readonly connected: boolean }[]
  readonly stopping: boolean
  readonly diskFull: boolean
  /** Transactions whose clients wait for the outcome. */
  readonly open: number
  /** Commits that some participant has not acknowledged yet. */
  readonly committing: number
  /** At most a hundred, oldest first. */
  readonly transactions: readonly OpenTransaction[]
  readonly forcedWrites: number
  /** Nodes from which an injected fault has partitioned it. */
  readonly cutOff: readonly string[]
}

/** A picture that is locked: the participant has voted yes and waits for the decision. */
export interface Lock {
  readonly filename: string
  readonly transactionId: string
  readonly coordinator: string
  readonly operation: Operation['kind']
  readonly preparedAt: number
}

export interface ParticipantState {
  readonly role: 'participant'
  readonly pictures: number
  readonly space: Space
  /** At most a hundred, oldest first. */
  readonly locks: readonly Lock[]
  readonly locksTotal: number
  readonly forcedWrites: number
  /** Nodes from which an injected fault has partitioned it. */
  readonly cutOff: readonly string[]
}

/** A message of two-phase commit at one of its ends. Its type is the name that the log lines have: VoteCommit, Ack, … */
export interface MessageEvent extends MessageEnd {
  readonly from: string
  readonly to: string
  readonly transactionId: string
  /** Only in a trace: of a VoteRequest. */
  readonly operation?: string
  readonly filename?: string
  /** Only in a trace: of a VoteAbort, at its sender. */
  readonly reason?: string
}

/** One forced write. Its records are durable now. */
export interface ForcedEvent {
  readonly kind: 'forced'
  readonly tookMs: number
  /** The first records of the write. */
  readonly records: readonly { readonly type: string; readonly transactionId: string }[]
  /** How many records the write had. */
  readonly count: number
}

export type CoordinatorNodeEvent = CoordinatorEvent | MessageEvent | ForcedEvent
/** From `prepared` to `decided` the picture is locked. */
export type ParticipantNodeEvent = ParticipantEvent | MessageEvent | ForcedEvent

type Head = Pick<EventHeader, 'node' | 'start' | 'sequence' | 'time'>

/** All events of a stream. */
export type PictureStreamEvent = Head &
  (
    | CoordinatorNodeEvent
    | ParticipantNodeEvent
    | PeerEvent
    | StreamEvent
    | StateEvent<CoordinatorState | ParticipantState>
  )
