import type { ChildProcess } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import type { ClientKind } from '../load/client.ts'

/**
 * What is measured: a cluster of ours, or another one that does the same work. A node is named by its index, from 0.
 */
export interface Cluster {
  readonly name: string
  readonly version: string
  /** The processes that serve. What they have started counts as well. */
  pids(): readonly number[]
  /** Waits for work that it leaves until after its responses. That time counts, or a short run would look faster. */
  finished?(): Promise<void>
  stop(): Promise<void>
}

/** A cluster whose nodes are inside the programs that call them. */
export interface Embedded extends Cluster {
  /** The program of each node, by index. It takes the orders of a load process. */
  readonly programs: readonly ChildProcess[]
}

/** A cluster that clients call over the network. */
export interface System extends Cluster {
  /** The kind of client that generates its load. */
  readonly client: ClientKind
  /** Where clients find its nodes, by index. */
  readonly addresses: readonly string[]
  /** The load processes. With one, the coordinator that PostgreSQL needs would be the limit. */
  readonly loadProcesses: number
}

/** The settings of our nodes while they record. The recording must not end before the bench does. */
export const RECORDED = { RECORD: 'bench', RECORD_MAX_BYTES: String(64 * 1024 ** 3) }

/** What is stored under every name: 10 KiB that do not compress, like a JPEG. */
export const PICTURE: Buffer = randomBytes(10 * 1024)

/** Three stores of pictures under two-phase commit. */
export interface PictureSystem extends System {
  /** Stores a picture under each name on all three, without transactions. */
  store(names: readonly string[]): Promise<void>
}

/** Five nodes that agree on every write. */
export interface RaftSystem extends System {
  /** Waits until all nodes follow one leader. */
  leader(): Promise<number>
  kill(node: number): Promise<void>
  launch(node: number): void
}

/** In milliseconds. The election timeouts are the shortest and the longest time that a follower really waits. */
export interface Timers {
  readonly heartbeatMs: number
  readonly electionMinMs: number
  readonly electionMaxMs: number
}

export const NODE_INDEXES: readonly number[] = [0, 1, 2, 3, 4]
