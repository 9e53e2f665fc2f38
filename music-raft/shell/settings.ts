import type { Configuration, Member, NodeId } from '../raft/messages.ts'
import type { Options } from '../raft/options.ts'

export interface Timing {
  readonly tickMs: number
  readonly heartbeatTicks: number
  readonly electionTimeoutMinTicks: number
  readonly electionTimeoutMaxTicks: number
}

/** How a node behaves. */
export interface NodeSettings extends Timing {
  readonly id: NodeId
  /** The configured addresses, this node's included. They override those in the log (known-members.ts). */
  readonly members: readonly Member[]
  /** The members that a new cluster is bootstrapped with. Empty for a node that joins a running cluster. */
  readonly initialConfiguration: Configuration
  /** The outcome of a request that has no answer after this time is unknown. */
  readonly requestTimeoutMs: number
  /** At most this many requests may be in flight. More are refused at once. */
  readonly maxRequests: number
  /** See storage/compaction.ts. */
  readonly maxLogBytes: number
  readonly snapshotEntries: number
  readonly snapshotIntervalMs: number
  /** How long a new cluster waits for nodes that do not answer (discover-cluster.ts). */
  readonly bootstrapGraceMs: number
  /** See peers/failure-detector.ts. */
  readonly fastFailover: boolean
  /** The log may be as large as the state, and `maxLogBytes` refuses no write. See storage/compaction.ts. */
  readonly logGrowsWithState?: boolean
  /** A node that starts applies the entries that it has seen committed, without waiting for a leader. */
  readonly appliesAtStart?: boolean
  /** See `StorageOptions`. */
  readonly keepsOldSegment?: boolean
  /** Options of the Raft core that have no setting. */
  readonly core?: Partial<Options>
}

/** With longer ticks, election timeouts would be less random. Shorter ticks would cost CPU time. */
const MAX_TICK_MS = 50
const MIN_TICK_MS = 5
const TICKS_PER_HEARTBEAT = 20

/** Chooses the length of a tick, and rounds the timeouts to it. */
export function inTicks(heartbeatMs: number, electionMinMs: number, electionMaxMs: number): Timing {
  const wanted = Math.round(heartbeatMs / TICKS_PER_HEARTBEAT)
  const tickMs = Math.min(MAX_TICK_MS, Math.max(MIN_TICK_MS, wanted))
  const heartbeatTicks = Math.max(1, Math.round(heartbeatMs / tickMs))
  const min = Math.max(heartbeatTicks + 1, Math.round(electionMinMs / tickMs))
  const max = Math.max(min + 1, Math.round(electionMaxMs / tickMs))
  return { tickMs, heartbeatTicks, electionTimeoutMinTicks: min, electionTimeoutMaxTicks: max }
}

/** The longest election timeout. */
export function electionTimeoutMs({ electionTimeoutMaxTicks, tickMs }: Timing): number {
  return electionTimeoutMaxTicks * tickMs
}
