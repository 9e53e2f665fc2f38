import type {
  EventHeader,
  MessageEnd,
  PeerEvent,
  StreamEvent,
} from '../../../common/event-stream/event.ts'
import type { StateEvent } from '../../../common/event-stream/event-log.ts'
import type { TermSpan } from '../../raft/log.ts'
import type { Message } from '../../raft/messages.ts'
import type { RaftEvent, RoleKind } from '../../raft/ready.ts'
import type { MemberStatus } from '../../shell/status.ts'

// The events in the stream of a Raft node. docs/EVENTS.md explains them. This file is also part of the page, so it may
// import only types.

/** The state of a node at one moment, as far as pages show it. Times are milliseconds since 1970. */
export interface RaftNodeState {
  readonly id: number
  readonly clusterId: string
  readonly role: RoleKind
  readonly term: number
  readonly votedFor: number | null
  readonly leaderId: number | null
  /** Since when this node has known of that leader, or of none. */
  readonly leaderSince: number
  readonly firstIndex: number
  readonly lastIndex: number
  /** The durable index: the last entry on this node's disk. */
  readonly savedIndex: number
  /** The range of entries of each term. Only the newest terms. */
  readonly terms: readonly TermSpan[]
  readonly commitIndex: number
  readonly lastApplied: number
  readonly snapshotIndex: number
  readonly snapshotTerm: number
  /** The node began with an empty disk in a running cluster, and does not vote yet. */
  readonly recovering: boolean
  readonly transferTarget: number | null
  /** The members of the cluster. Only the leader knows their replication progress. */
  readonly members: readonly MemberStatus[]
  readonly membershipIndex: number
  readonly ready: boolean
  readonly notReadyBecause: string
  readonly diverged: boolean
  readonly diskTrouble: boolean
  /** The nodes from which an injected partition separates it. */
  readonly cutOff: readonly string[]
  readonly queueLength: number
  readonly historyLength: number
  readonly pendingRequests: number
}

/** A Raft message at one of its ends. */
export interface MessageEvent extends MessageEnd {
  readonly type: Message['type']
  readonly from: number
  readonly to: number
  readonly term: number
  /** The number of entries in an AppendEntries. 0: a heartbeat. */
  readonly entries?: number
  /** Whether a response reports success or grants the vote. */
  readonly success?: boolean
  readonly preVote?: boolean
}

/** If there are too many messages, they have no events of their own. This event counts them. */
export interface MessagesEvent {
  readonly kind: 'messages'
  readonly spanMs: number
  readonly counts: readonly {
    readonly direction: 'sent' | 'received'
    readonly type: Message['type']
    readonly peer: number
    readonly count: number
  }[]
}

/** The node has applied these entries. */
export interface AppliedEvent {
  readonly kind: 'applied'
  readonly firstIndex: number
  readonly lastIndex: number
  /** How many there were of each command, such as ADD. */
  readonly commands: Readonly<Record<string, number>>
}

/** A client's call at this node, or one that it forwards to the leader. */
export interface CallEvent {
  readonly kind: 'call'
  readonly direction: 'sent' | 'received'
  readonly rpc: string
  /** `unknown`: the client does not send its name. */
  readonly peer: string
}

/** The events of the protocol and of this node. Ignored messages are only in the log. */
export type RaftNodeEvent =
  | Exclude<RaftEvent, { kind: 'messageIgnored' }>
  | MessageEvent
  | MessagesEvent
  | AppliedEvent
  | CallEvent

/** All events that can be in a stream. */
export type RaftStreamEvent = Pick<EventHeader, 'node' | 'start' | 'sequence' | 'time'> &
  (RaftNodeEvent | PeerEvent | StreamEvent | StateEvent<RaftNodeState>)

/** The kinds of retained events. A late subscriber gets them as well. */
export const RAFT_RETAINED_KINDS: ReadonlySet<string> = new Set<RaftEvent['kind']>([
  'electionTimeout',
  'leaderSuspected',
  'roleChanged',
  'leaderChanged',
  'becameLeader',
  'voteCast',
  'voteReceived',
  'truncated',
  'configChanged',
  'snapshotInstalled',
  'compacted',
  'transferStarted',
  'transferEnded',
  'recovering',
  'recovered',
  'followerLostEntries',
])
