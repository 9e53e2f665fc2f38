import type {
  Configuration,
  Entry,
  LogIndex,
  LogPosition,
  NodeId,
  SnapshotMetadata,
  Term,
} from './messages.ts'
import type { HardState } from './ready.ts'

/** How a node behaves. Times are in ticks, sizes in encoded bytes. */
export interface Options {
  readonly id: NodeId
  /** A random number from 0 up to, but not including, 1. Every node needs its own sequence of them. */
  readonly random: () => number
  /** Makes the bytes of an entry that are sent and stored. Called once for each entry, on the leader. */
  readonly encodeEntry: (entry: {
    readonly term: Term
    readonly index: LogIndex
    readonly command: string
    readonly data: Uint8Array
  }) => Uint8Array
  /** Finds `data` within those bytes. With it, the log of a leader holds the data of an entry once instead of twice. */
  readonly dataOf?: (encoded: Uint8Array) => Uint8Array | undefined
  readonly heartbeatTicks: number
  readonly electionTimeoutMinTicks: number
  readonly electionTimeoutMaxTicks: number
  /** A read is refused after this time, but not before another leader can have been elected. */
  readonly readTimeoutTicks: number
  /** Ask for pre-votes (§9.6). */
  readonly preVote: boolean
  /** A leader without an active quorum steps down (§6.2). Nodes within a leader's lease grant no votes (§4.2.3). */
  readonly checkQuorum: boolean
  /** One AppendEntries holds at most this much, but always at least one entry. */
  readonly maxMessageBytes: number
  readonly maxMessageEntries: number
  /** At most this many AppendEntries may be in flight to one follower. */
  readonly maxInflightMessages: number
  readonly maxInflightBytes: number
  /** This much may be in flight to a follower that has acknowledged nothing lately. See `Inflight`. */
  readonly minInflightBytes: number
  readonly maxEntryBytes: number
  /** At most this much may wait to be committed. A leader refuses commands that would exceed it. */
  readonly maxUncommittedBytes: number
  readonly maxUncommittedEntries: number
  /**
   * The largest size of the log. A leader with a larger log refuses commands until a snapshot has made it
   * shorter. The shell takes a snapshot at half of this size.
   */
  readonly maxLogBytes: number
  /** false: the log may outgrow `maxLogBytes`, which then only bounds the entries that stay before a snapshot. */
  readonly limitsLog: boolean
  /** One Ready holds at most this much to apply. */
  readonly maxApplyBytes: number
  readonly maxApplyEntries: number
  /** At most this many reads of this node's clients may wait. */
  readonly maxPendingReads: number
  /** For a read, the leader asks only the followers that confirmed the last one, and the others at the next tick. */
  readonly thriftyReads: boolean
  /** This many entries stay before a snapshot, if there is room, for followers that are only a little behind. */
  readonly trailingEntries: number
  /** A learner may be at most this many entries behind when it becomes a voter. */
  readonly promotionLagEntries: number
}

export type RequiredOptions = 'id' | 'random' | 'encodeEntry'

const KIB = 1024
const MIB = 1024 * KIB

/** Defaults for a tick of 100 ms: a heartbeat every second, and an election after 1.5 to 3 s without a leader. */
export const DEFAULTS: Omit<Options, RequiredOptions> = {
  heartbeatTicks: 10,
  electionTimeoutMinTicks: 15,
  electionTimeoutMaxTicks: 30,
  readTimeoutTicks: 1,
  preVote: true,
  checkQuorum: true,
  maxMessageBytes: MIB,
  maxMessageEntries: 4096,
  maxInflightMessages: 16,
  maxInflightBytes: 4 * MIB,
  minInflightBytes: 32 * KIB,
  maxEntryBytes: MIB,
  maxUncommittedBytes: 16 * MIB,
  maxUncommittedEntries: 65_536,
  maxLogBytes: 128 * MIB,
  limitsLog: true,
  maxApplyBytes: 64 * KIB,
  maxApplyEntries: 32,
  maxPendingReads: 10_000,
  thriftyReads: false,
  trailingEntries: 1000,
  promotionLagEntries: 1000,
}

/** Throws a RangeError that names the option. */
export function checkedOptions(given: Pick<Options, RequiredOptions> & Partial<Options>): Options {
  const options: Options = { ...DEFAULTS, ...given }
  for (const [name, value] of Object.entries(options)) {
    if (typeof value !== 'number') continue
    const min = name === 'trailingEntries' || name === 'promotionLagEntries' ? 0 : 1
    if (!Number.isSafeInteger(value) || value < min) {
      throw new RangeError(`${name} is ${value}: it must be an integer of at least ${min}`)
    }
  }
  const { heartbeatTicks, electionTimeoutMinTicks, electionTimeoutMaxTicks } = options
  if (electionTimeoutMinTicks <= heartbeatTicks) {
    throw new RangeError(
      `electionTimeoutMinTicks is ${electionTimeoutMinTicks}: it must exceed heartbeatTicks (${heartbeatTicks}), or healthy leaders are voted out`,
    )
  }
  if (electionTimeoutMaxTicks <= electionTimeoutMinTicks) {
    throw new RangeError(
      `electionTimeoutMaxTicks is ${electionTimeoutMaxTicks}: it must exceed electionTimeoutMinTicks (${electionTimeoutMinTicks}), or votes split again and again`,
    )
  }
  return options
}

/**
 * What was on disk when the process started. The shell has restored its state machine from `snapshot` already.
 * `entries` may begin before the end of the snapshot.
 */
export interface RestartState {
  /** null: the disk was empty. */
  readonly hardState: HardState | null
  readonly snapshot: SnapshotMetadata | null
  /** Their indexes have no gaps. */
  readonly entries: readonly Entry[]
  /**
   * The configuration that the cluster was bootstrapped with. It is in effect until the log or a snapshot holds another
   * one. It must be the same at every start, so the shell stores it. Empty for a node that is added to a running
   * cluster.
   */
  readonly initialConfiguration: Configuration
  /**
   * The disk is empty although the cluster is bootstrapped (recovery.ts). Set it also for a new node whose id may
   * have been used before. That costs only one more entry in the log.
   */
  readonly lostDisk?: boolean
  /** An entry that this node has seen committed. If the log has it, it is applied without waiting for a leader. */
  readonly committed?: LogPosition | undefined
}
