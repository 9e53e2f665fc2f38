import type { PeerEvent } from '../../../common/event-stream/event.ts'
import type { NodeReading } from '../../../common/web/model/stream-reader.ts'
import type { CoordinatorState, ParticipantState } from '../../shell/event-stream/types.ts'

export type NodeState = CoordinatorState | ParticipantState

/** A picture that a participant keeps locked. */
export interface Lock {
  readonly filename: string
  readonly transactionId: string
  /** These are empty if nobody has reported them. */
  readonly coordinator: string
  readonly operation: string
  readonly preparedAt: number
}

/** What the page knows about one process, and how old that is. */
export interface NodeView {
  readonly node: string
  /** The time of its last event, by its own clock. 0 if there was none. */
  readonly lastTime: number
  /** Whether the coordinator has a connection to it. Null if the coordinator has not said so yet. */
  readonly reachable: boolean | null
  /** Since when this is so, by the coordinator's clock. */
  readonly reachSince: number
  readonly reason: string
  /** How often it was restarted since the page was opened. */
  readonly restarts: number
  /** How many of its events are missing. */
  readonly missed: number
  /** For a coordinator: how many transactions are undecided or not acknowledged by all. It lists at most 100. */
  readonly underWay: number | null
  readonly pictures: number | null
  readonly diskFull: boolean | null
  readonly forcedWrites: number | null
  /** The nodes from which fault injection has partitioned it. */
  readonly cutOff: readonly string[]
  readonly locks: readonly Lock[]
  /** The number of all locks. Not all of them are listed. */
  readonly locksTotal: number
}

export function nodeView(
  node: string,
  reading: NodeReading<NodeState> | undefined,
  reach: PeerEvent | undefined,
  locks: readonly Lock[],
): NodeView {
  const state = reading?.state ?? null
  const participant = state?.role === 'participant' ? state : null
  const coordinator = state?.role === 'coordinator' ? state : null
  const isCut = participant !== null && participant.locksTotal > participant.locks.length
  return {
    node,
    lastTime: Math.max(reading?.lastTime ?? 0, reach?.lastHeard ?? 0),
    reachable: reach?.reachable ?? null,
    reachSince: reach?.since ?? 0,
    reason: reach?.reason ?? '',
    restarts: reading?.restarts ?? 0,
    missed: reading?.missed ?? 0,
    underWay: coordinator?.transactions.length ?? null,
    pictures: participant?.pictures ?? null,
    diskFull:
      participant === null ? (coordinator?.diskFull ?? null) : participant.space !== 'plenty',
    forcedWrites: state?.forcedWrites ?? null,
    cutOff: state?.cutOff ?? [],
    locks,
    locksTotal: Math.max(locks.length, isCut ? participant.locksTotal : 0),
  }
}
