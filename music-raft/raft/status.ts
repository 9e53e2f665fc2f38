import { isPromotable } from './election.ts'
import type { TermSpan } from './log.ts'
import type { Configuration, LogIndex, NodeId, SnapshotMetadata, Term } from './messages.ts'
import { unansweredTicks } from './read-index.ts'
import type { PeerState, RoleKind } from './ready.ts'
import { leaderHint, type State } from './state.ts'
import { successors } from './transfer.ts'

export interface PeerStatus {
  readonly id: NodeId
  readonly state: PeerState
  readonly matchIndex: LogIndex
  readonly nextIndex: LogIndex
  readonly inflightMessages: number
  readonly inflightBytes: number
  /** Ticks since its last response. null: it has not answered in this term. */
  readonly silentTicks: number | null
  /** Ticks since this leader first sent to it. */
  readonly knownTicks: number
  readonly hasAsked: boolean
  /** For how long it has repeated a ReadIndex without any copy arriving here. On a link that is only slow, they arrive. */
  readonly unheardTicks: number
  readonly hearsCandidate: boolean
  readonly recovering: boolean
}

/** A copy of the node's state, for `/status`. */
export interface Status {
  readonly id: NodeId
  readonly role: RoleKind
  readonly currentTerm: Term
  readonly votedFor: NodeId | null
  readonly leaderId: NodeId | null
  /**
   * This node becomes a candidate after this many ticks, unless it hears from a leader or grants its vote first.
   * null: it leads already, or may not lead.
   */
  readonly electionTicksLeft: number | null
  readonly commitIndex: LogIndex
  /** The last committed entry that its leader has named. This log may not have it yet. */
  readonly leaderCommit: LogIndex
  readonly lastApplied: LogIndex
  readonly firstIndex: LogIndex
  readonly lastIndex: LogIndex
  /** The last durable index. */
  readonly savedIndex: LogIndex
  /** The range of entries of each term. Only the newest terms. */
  readonly terms: readonly TermSpan[]
  readonly logBytes: number
  readonly snapshot: SnapshotMetadata | null
  readonly configuration: Configuration
  readonly configurationIndex: LogIndex
  readonly transferTarget: NodeId | null
  /** On a leader: the nodes that could lead next, the best one first. */
  readonly successors: readonly NodeId[]
  readonly preferred: readonly NodeId[]
  readonly pendingReads: number
  /** The last read index that the present leader has confirmed to this node (§6.4). */
  readonly readIndex: LogIndex | null
  /** The ticks that the core has counted so far. */
  readonly tick: number
  /** How long its oldest read has waited. */
  readonly readTicks: number
  /** For how long this follower has asked its leader in vain. */
  readonly unansweredTicks: number
  /** This node lost its disk and does not vote yet. */
  readonly recovering: boolean
  /** On a leader: all followers. */
  readonly peers: readonly PeerStatus[]
}

/** Enough to see where two logs begin to differ. */
const MAX_TERMS = 8

export function statusOf(state: State): Status {
  const { role, log, tick } = state
  const progress = role.kind === 'leader' ? [...role.progress.values()] : []
  return {
    id: state.id,
    role: role.kind,
    currentTerm: state.currentTerm,
    votedFor: state.votedFor,
    leaderId: leaderHint(state),
    electionTicksLeft:
      role.kind === 'leader' || !isPromotable(state) ? null : state.electionDeadline - state.tick,
    commitIndex: state.commitIndex,
    leaderCommit: state.leaderCommit,
    lastApplied: state.lastApplied,
    firstIndex: log.firstIndex,
    lastIndex: log.lastIndex,
    savedIndex: state.saves.savedIndex,
    terms: log.newestTerms(MAX_TERMS),
    logBytes: log.bytes,
    snapshot: state.snapshot,
    configuration: state.configurations.current,
    configurationIndex: state.configurations.index,
    transferTarget: role.kind === 'leader' ? (role.transfer?.target ?? null) : null,
    successors: role.kind === 'leader' ? successors(state, role) : [],
    preferred: role.kind === 'leader' ? role.preferred : [],
    pendingReads: state.reads.size,
    readIndex: state.reads.readIndex,
    tick,
    readTicks: tick - (state.reads.oldest?.sinceTick ?? tick),
    unansweredTicks: unansweredTicks(state),
    recovering: state.recovering !== 0,
    peers: progress.map((peer) => ({
      id: peer.id,
      state: peer.mode.kind,
      matchIndex: peer.matchIndex,
      nextIndex: peer.nextIndex,
      inflightMessages: peer.inflight.count,
      inflightBytes: peer.inflight.bytes,
      silentTicks: peer.ackedSequence === 0 ? null : state.tick - peer.lastContactTick,
      knownTicks: tick - peer.createdTick,
      hasAsked: peer.askedTick !== null,
      unheardTicks: tick - Math.max(peer.unansweredSince ?? tick, peer.askedTick ?? 0),
      hearsCandidate: peer.hearsCandidate,
      recovering: peer.recovery !== null,
    })),
  }
}
