import { type FileSystem, nodeFileSystem } from '../../common/disk/file-system.ts'
import type { QueueMachine } from '../queue/queue.ts'
import type { Configuration, LogIndex, LogPosition, NodeId, Term } from '../raft/messages.ts'
import type { RaftConfig } from '../server/config.ts'
import { Replica } from '../server/replica.ts'
import { type Comparison, StateCheck } from '../shell/integrity/state-check.ts'
import { readDisk } from '../shell/storage/disk.ts'
import type { Identity } from '../shell/storage/identity.ts'

/** What the disk of a node holds. All entries of its log are applied, also those that may not be committed. */
export interface Survivor {
  readonly directory: string
  readonly nodeId: NodeId
  readonly identity: Identity
  /** Empty if its cluster never got an id. */
  readonly clusterId: string
  readonly term: Term
  readonly snapshotIndex: LogIndex
  /** The size of its snapshot and its log entries. */
  readonly bytes: number
  /** The term and index of the last entry. The disk with the highest ones has the most up-to-date log. */
  readonly last: LogPosition
  readonly configuration: Configuration
  /** The node had lost its disk and had not caught up. So entries that it acknowledged before may be missing. */
  readonly recovering: boolean
  readonly divergence: Comparison | null
  readonly replica: Replica
  readonly machine: QueueMachine
}

/**
 * Reads a data directory like a node that starts, but changes nothing in it. Null if no node has ever started there.
 * Rejects with ConfigError, CorruptLog or StorageFailure, like the node.
 */
export async function readSurvivor(
  directory: string,
  config: Pick<RaftConfig, 'id'>,
  fileSystem: FileSystem = nodeFileSystem,
): Promise<Survivor | null> {
  const replica = new Replica()
  const options = { directory, fileSystem }
  const { identity, storage, state } = await readDisk(config.id, replica, options)
  if (!identity.hasBegun) return null
  const all = Number.MAX_SAFE_INTEGER
  const check = new StateCheck(state.id, replica)
  for (const entry of state.log.slice(state.lastApplied + 1, all, all)) {
    replica.apply(entry)
    check.applied(entry)
  }
  const { term, index } = state.log.last
  return {
    directory,
    nodeId: config.id,
    identity,
    clusterId: storage.clusterId,
    term: Math.max(state.currentTerm, term),
    snapshotIndex: state.snapshot?.lastIncludedIndex ?? 0,
    bytes: (state.snapshot?.size ?? 0) + state.log.bytes,
    last: { term, index },
    configuration: state.configurations.current,
    recovering: state.recovering !== 0,
    divergence: check.divergence,
    replica,
    machine: replica.machine,
  }
}
