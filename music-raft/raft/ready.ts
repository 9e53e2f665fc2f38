import type {
  Configuration,
  Entry,
  LogIndex,
  Member,
  Message,
  NodeId,
  SnapshotMetadata,
  Term,
} from './messages.ts'

// The terms used in this folder:
// - Every node keeps a *log* of commands. All nodes apply the same commands in the same order.
// - A *term* begins with an election. It has at most one leader. The leader adds commands to the log.
// - An entry of the log is *committed* when it cannot be lost any more, because a majority has it on disk.
// - A *configuration* is the list of the cluster's nodes: voters, and learners, which only receive the log.
// - A *snapshot* holds the state after some entry. It replaces the log up to that entry.
// - The *core*, which is the code in this folder, decides. The *shell* (shell/loop.ts) has the disk and the
//   network, and does what the core asks for.
// Sections (§) and figures are those of Diego Ongaro's dissertation, "Consensus: Bridging Theory and Practice".

/** These values must be on disk before a message that depends on them leaves (Figure 3.1). */
export interface HardState {
  readonly currentTerm: Term
  /** The node that this one voted for in currentTerm. null: none. */
  readonly votedFor: NodeId | null
  /** Not 0: this node lost its disk and may not vote yet (recovery.ts). */
  readonly recovering: number
}

/** The shell chooses this number for each request. The result echoes it. */
export type RequestId = number

/**
 * A change concerns only one node (§4.1). So every majority before the change shares a node with every majority
 * after it. A learner receives the log but does not vote.
 */
export type MembershipChange =
  | { readonly kind: 'addLearner'; readonly member: Member }
  | { readonly kind: 'promote'; readonly id: NodeId }
  | { readonly kind: 'demote'; readonly id: NodeId }
  | { readonly kind: 'remove'; readonly id: NodeId }

/** Makes a leader step down at the next tick. Unlike a transfer, it does not wait for the successor to catch up. */
export interface HandOver {
  readonly kind: 'handOver'
  /** For so long this node then starts no election. */
  readonly abstainTicks: number
  /** The core only reports it. The shell decides (shell/health/hand-over.ts). */
  readonly reason: 'diskStalled' | 'unreachable' | 'commitStalled'
}

/** Everything that can happen to a node. Even time is an input. */
export type Input =
  /**
   * Ticks of the shell's clock: one, or as many as `times` says. After a pause of the process, the shell leaves out the
   * missed ticks. Otherwise the node would think that its leader was unresponsive, although the leader's messages are
   * waiting to be read.
   */
  | { readonly kind: 'tick'; readonly times?: number }
  | { readonly kind: 'receive'; readonly message: Message }
  | {
      readonly kind: 'propose'
      readonly requestId: RequestId
      readonly command: string
      readonly data: Uint8Array
    }
  /** A linearizable read: it sees every write that was answered before it began. Any node can do it (§6.4). */
  | { readonly kind: 'read'; readonly requestId: RequestId }
  | {
      readonly kind: 'changeMembership'
      readonly requestId: RequestId
      readonly change: MembershipChange
    }
  /** Transfer leadership to `target` (§3.10). null: to the best successor. */
  | { readonly kind: 'transfer'; readonly requestId: RequestId; readonly target: NodeId | null }
  | HandOver
  /** A leader chooses its successor among these followers, if one of them answers. */
  | { readonly kind: 'prefer'; readonly successors: readonly NodeId[] }
  /** Start an election as if the timeout had passed. */
  | { readonly kind: 'campaign' }
  /** The process stops soon. The node no longer campaigns, and abandons a running campaign. */
  | { readonly kind: 'retire' }
  /** The save with this id and all earlier ones are on disk. */
  | { readonly kind: 'saved'; readonly id: number }
  /** The state machine has applied all entries up to here. */
  | { readonly kind: 'applied'; readonly index: LogIndex }
  /** A snapshot that was taken at a `snapshotPoint()` is on disk. The log before it may be discarded. */
  | { readonly kind: 'compact'; readonly snapshot: SnapshotMetadata }
  /** A message to this peer could not be delivered, or a connection to it broke. This is only a hint. */
  | { readonly kind: 'unreachable'; readonly peer: NodeId }
  /**
   * The process of this peer seems to have died. This is only a hint, and may be wrong. If the peer is the leader, the
   * voters start their pre-votes early, `staggerTicks` after one another.
   */
  | { readonly kind: 'peerDown'; readonly peer: NodeId; readonly staggerTicks: number }
  /** The snapshot for this peer can no longer be read. Send the newest one. */
  | { readonly kind: 'snapshotUnavailable'; readonly peer: NodeId }

/**
 * What must be written to disk, in the order of the fields. The shell acknowledges it with `saved` when all of it is
 * on disk.
 */
export interface Save {
  /** Grows from save to save. `saved` acknowledges this one and all earlier ones. */
  readonly id: number
  /** null: it has not changed. */
  readonly hardState: HardState | null
  /** The file that belongs to this metadata becomes the node's snapshot. */
  readonly snapshot: SnapshotMetadata | null
  /** Discard the whole log. The next entry follows the snapshot (Figure 5.3). */
  readonly discardLog: boolean
  /** Truncate this entry and all later ones before appending. null: truncate nothing. */
  readonly truncateFrom: LogIndex | null
  /** Their indexes have no gaps. They follow the rest of the log, or the snapshot. */
  readonly entries: readonly Entry[]
}

/** Why a request was refused. It is in no log and took no effect. */
export type Refusal =
  | 'notLeader'
  | 'transferring' // a leader that is transferring leadership takes no new commands (§3.10)
  | 'tailFull' // too many uncommitted entries
  | 'logFull' // the log waits for a snapshot
  | 'entryTooLarge'
  | 'reservedCommand' // only the core may write NOOP and CONFIG
  | 'tooManyReads'
  | 'readTimeout' // no leader confirmed it in time; a retry is safe
  | 'changePending' // the previous change is not committed yet (§4.1)
  | 'noOwnTermCommit' // nothing of this term is committed yet (§4.1)
  | 'notCaughtUp' // a learner may not vote yet (§4.2.1)
  | 'tooFewAnswer' // most of the new voters are unresponsive, so the change could not be committed
  | 'unknownServer'
  | 'alreadyMember'
  | 'notLearner'
  | 'notVoter'
  | 'lastVoter'
  | 'alreadyLeader'
  | 'superseded' // another transfer replaced this one
  | 'transferTimeout'
  | 'targetUnreachable'
  | 'leadershipLost' // the leader stepped down for another reason than the transfer

export type RequestResult =
  /**
   * The command is in the log and not yet committed. Later, `apply` holds an entry with this index. If that entry has
   * this term, the command is done. If not, another entry has overwritten it, and the command is lost.
   */
  | {
      readonly kind: 'accepted'
      readonly requestId: RequestId
      readonly index: LogIndex
      readonly term: Term
    }
  /** The read may be answered now: the state machine has applied `readIndex`. */
  | { readonly kind: 'read'; readonly requestId: RequestId; readonly readIndex: LogIndex }
  /** A higher term has begun, so another node leads or will lead. */
  | { readonly kind: 'transferred'; readonly requestId: RequestId }
  | {
      readonly kind: 'refused'
      readonly requestId: RequestId
      readonly reason: Refusal
      readonly leaderHint: NodeId | null
    }

export type RoleKind = 'follower' | 'preCandidate' | 'candidate' | 'leader'

/** What happened, for log lines and pages. The shell formats it. */
export type RaftEvent =
  | { readonly kind: 'electionTimeout'; readonly term: Term }
  /** The leader seems to be down, so the election timeout ends early. */
  | { readonly kind: 'leaderSuspected'; readonly leaderId: NodeId; readonly term: Term }
  | {
      readonly kind: 'roleChanged'
      readonly role: RoleKind
      readonly term: Term
      readonly leaderId: NodeId | null
      readonly reason: RoleReason
    }
  | { readonly kind: 'leaderChanged'; readonly leaderId: NodeId | null; readonly term: Term }
  | { readonly kind: 'becameLeader'; readonly term: Term; readonly index: LogIndex }
  /** This node granted or rejected a vote or pre-vote. */
  | {
      readonly kind: 'voteCast'
      readonly candidateId: NodeId
      readonly term: Term
      readonly preVote: boolean
      readonly granted: boolean
      readonly reason: VoteReason
    }
  /** Another node granted this one its vote or pre-vote, or rejected it. */
  | {
      readonly kind: 'voteReceived'
      readonly from: NodeId
      readonly term: Term
      readonly preVote: boolean
      readonly granted: boolean
    }
  | {
      readonly kind: 'committed'
      readonly index: LogIndex
      readonly term: Term
      /** Only at the leader: the voters that it knows to have the entry on disk. */
      readonly storedOn?: readonly NodeId[]
    }
  | { readonly kind: 'truncated'; readonly from: LogIndex }
  | {
      readonly kind: 'configChanged'
      readonly index: LogIndex
      readonly configuration: Configuration
      /** False: it is not committed, but already in effect (§4.1). */
      readonly committed: boolean
    }
  | { readonly kind: 'peerState'; readonly peer: NodeId; readonly state: PeerState }
  | { readonly kind: 'snapshotInstalled'; readonly index: LogIndex; readonly term: Term }
  | { readonly kind: 'compacted'; readonly index: LogIndex; readonly firstIndex: LogIndex }
  | { readonly kind: 'transferStarted'; readonly target: NodeId }
  | {
      readonly kind: 'transferEnded'
      readonly target: NodeId
      readonly outcome: TransferOutcome
    }
  /** A peer or this node lost its disk. It counts in no majority until it has caught up. */
  | { readonly kind: 'recovering'; readonly id: NodeId }
  | { readonly kind: 'recovered'; readonly id: NodeId }
  /** A follower lacks entries that it had acknowledged: its disk has lost data. An operator must intervene. */
  | { readonly kind: 'followerLostEntries'; readonly peer: NodeId; readonly matchIndex: LogIndex }
  | {
      readonly kind: 'messageIgnored'
      readonly from: NodeId
      readonly type: Message['type']
      readonly reason: string
    }

export type TransferOutcome =
  | 'transferred'
  | 'transferTimeout'
  | 'targetUnreachable'
  | 'superseded'
  | 'leadershipLost'

export type PeerState = 'probe' | 'replicate' | 'snapshot'

export type RoleReason =
  | 'electionTimeout'
  | 'transfer' // asked by the leader (§3.10)
  | 'won'
  | 'lost'
  | 'higherTerm'
  | 'leaderFound'
  | 'quorumLost' // check quorum failed for an election timeout (§6.2)
  | HandOver['reason']
  | 'retired' // the process ends soon
  | 'removed' // not a voter in the committed configuration (§4.2.2)

export type VoteReason =
  | 'granted'
  | 'staleTerm'
  | 'alreadyVoted'
  | 'logBehind' // §3.6.1
  | 'leaderAlive' // §4.2.3
  | 'recovering'

/**
 * What the shell must do after one or more inputs: first `events`, then the other fields in order. It does
 * one Ready after the other. It need not wait for a save before it takes the next Ready: only `send` and
 * `releaseTo` wait, for the save in the same Ready and for all earlier ones. After `saved` and `applied` there may
 * be more to do. The shell goes on until `ready()` is null.
 */
export interface Ready {
  /** Send these at once. They do not depend on this node's disk (§10.2.1). */
  readonly sendNow: readonly Message[]
  /** null: nothing to save. */
  readonly save: Save | null
  /** Send these only when this save and all earlier ones are on disk (§3.8). */
  readonly send: readonly Message[]
  /**
   * Replace the state by this snapshot before applying `apply`, and report `applied` with its lastIncludedIndex.
   * The snapshot is on disk already. `restore`, `apply` and `answers` wait for no save.
   */
  readonly restore: SnapshotMetadata | null
  /**
   * Committed entries to apply, in order. Each comes once, NOOP and CONFIG too. They are on this disk. Report
   * `applied` when all are done: only then come the next ones.
   */
  readonly apply: readonly Entry[]
  readonly answers: readonly RequestResult[]
  /**
   * The log up to this index may be deleted from the disk, because a snapshot on disk covers it. null: nothing
   * new.
   */
  readonly releaseTo: LogIndex | null
  readonly events: readonly RaftEvent[]
}
