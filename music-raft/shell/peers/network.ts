import type { Logger } from '../../../common/process/logger.ts'
import type {
  Configuration,
  LogIndex,
  Message,
  NodeId,
  Request,
  Term,
} from '../../raft/messages.ts'
import type { Input } from '../../raft/ready.ts'
import type { Leadership } from '../leadership.ts'
import type { KnownMembers } from '../membership/known-members.ts'
import type { NodeSettings } from '../settings.ts'
import type { Proposal } from '../state-machine.ts'
import type { DiskLogPosition } from '../storage/identity.ts'
import type { SnapshotFile } from '../storage/snapshot-file.ts'
import type { Sender } from './wire.ts'

/** How nodes reach each other. The real one is in peers/grpc-network.ts. */
export interface Network {
  /**
   * Until it is closed, it tells nodes with empty disks the cluster id, and refuses everything else. Rejects if it
   * cannot listen.
   */
  announce(sender: Sender, log: Logger): Promise<{ close(): Promise<void> }>
  connect(options: TransportOptions): Transport
}

export interface TransportOptions {
  readonly settings: NodeSettings
  /** The transport checks every envelope against it (peers/membership-check.ts). */
  readonly membership: KnownMembers
  readonly leadership: Pick<Leadership, 'leaderId'>
  readonly snapshot: Pick<SnapshotFile, 'openChecked' | 'receive' | 'discard'>
  readonly log: Logger
}

/** The connections of one node. It may lose, delay, reorder and duplicate the messages of the core. */
export interface Transport {
  /** From now on `endpoint` gets what arrives. Rejects if it cannot listen. */
  listen(endpoint: Endpoint): Promise<void>
  /** Takes the addresses of a new configuration. */
  reconfigure(configuration: Configuration): void
  send(message: Message): void
  /**
   * Brings a client's write to the leader, at most once. Rejects with Refused if the leader certainly did not get it,
   * else with CodedError OUTCOME_UNKNOWN.
   */
  forward(leader: NodeId, write: Proposal, timeoutMs: number): Promise<ForwardResult>
  /** Node `id` leads now. Writes that were forwarded to an earlier leader end soon. */
  leaderIs(id: NodeId): void
  /**
   * Asks a node for its log position. `own`: this node's position, if the other should compare it with the last one it
   * knows. null: it does not answer.
   */
  position(
    id: NodeId,
    timeoutMs: number,
    own?: DiskLogPosition | null,
  ): Promise<PositionInfo | null>
  /** The host names of members that do not resolve. */
  unresolved?(): string[]
  /** Answers the writes that were forwarded to this node, for a few seconds at most. */
  drain(): Promise<void>
  /** Nothing is sent after this call. Calls in flight may end for `graceMs`. Never rejects. */
  close(graceMs: number): Promise<void>
}

/** What the transport calls when something arrives. */
export interface Endpoint {
  /** A request of another node. Throws CodedError if this node cannot take it now. */
  receive(message: Request): void
  /** A response of another node, or news about the connection to it. */
  submit(input: Input): void
  /** `position`: the log position of the node that asks. null: its disk is empty. `clusterId`: its cluster, or ''. */
  position(from: NodeId, position: DiskLogPosition | null, clusterId: string): Promise<PositionInfo>
  /** A client's write that another node has forwarded. Never rejects. */
  forwarded(write: Proposal): Promise<ForwardResult>
  /** The snapshot on this node's disk is corrupt. */
  replaceSnapshot(): void
}

/** The leader's response to a forwarded write. See raft.ForwardedReply. */
export interface ForwardResult {
  readonly code: string
  readonly detail: string
  readonly response: Uint8Array
  /** Of a write with a `trace`: the entry that it has become. 0: none. */
  readonly index?: LogIndex
  readonly term?: Term
}

/** What a node answers about its log. See raft.PositionReply. */
export interface PositionInfo {
  readonly clusterId: string
  readonly lastIndex: LogIndex
  readonly term: Term
  readonly isReplaced: boolean
  readonly hasNoWrites: boolean
  readonly knownTerm: Term
  readonly knownIndex: LogIndex
  readonly absentAt: LogIndex
}
