import { randomUUID } from 'node:crypto'
import { type FileSystem, nodeFileSystem } from '../../common/disk/file-system.ts'
import { writeIdentity } from '../../common/disk/identity.ts'
import { StorageFailure } from '../../common/disk/storage-errors.ts'
import { voterIds } from '../raft/configuration.ts'
import type { LogPosition, Member, NodeId, Term } from '../raft/messages.ts'
import type { RaftConfig } from '../server/config.ts'
import { UNNAMED_MACHINE } from '../shell/state-machine.ts'
import { openDisk } from '../shell/storage/disk.ts'
import { emptyDisk, type Identity } from '../shell/storage/identity.ts'
import { RaftStorage } from '../shell/storage/raft-storage.ts'
import { readOnlyFileSystem } from '../shell/storage/read-only.ts'
import type { Survivor } from './survivor.ts'

/** The data from which the new cluster is bootstrapped: those of a disk, or a backup. */
export interface Origin {
  /** The highest term that the old cluster is known to have used. */
  readonly term: Term
  readonly last: LogPosition
  /** The queue after the last entry, with the client sessions, so that a retry still takes effect once. */
  readonly state: Iterable<Uint8Array> | AsyncIterable<Uint8Array>
}

/** The node whose data are written, and its cluster. */
export interface NewCluster {
  readonly nodeId: NodeId
  /** The name of the state machine, if it is not the music queue. */
  readonly machine?: string
  readonly voters: readonly Member[]
  /**
   * Called when the state has been read. The cluster id must be a new one, so that the new cluster refuses every disk of
   * the old cluster.
   */
  identity(): Pick<Identity, 'cluster'> &
    Partial<Pick<Identity, 'disk' | 'awaited' | 'predecessors'>>
}

export interface DiskOptions {
  readonly fileSystem?: FileSystem
  readonly segmentBytes?: number
  readonly uuid?: () => string
}

/** A cluster whose only member is this node. Those of `everyone` join it when they start with empty disks. */
export function aloneIn(
  { id: nodeId, members }: RaftConfig,
  everyone: readonly NodeId[],
  predecessors: readonly string[],
  uuid: () => string = randomUUID,
): NewCluster {
  const voters = members.filter(({ id }) => id === nodeId)
  const awaited = members.map(({ id }) => id).filter((id) => id !== nodeId && everyone.includes(id))
  return { nodeId, voters, identity: () => ({ cluster: uuid(), awaited, predecessors }) }
}

/**
 * Makes this node the only member of a new cluster with all that `survivor` holds, in an empty data folder. `givenUp`
 * are further clusters that the new one replaces. Resolves and rejects like `writeNewCluster`.
 */
export function writeRecovered(
  folder: string,
  { term, last, replica, configuration, identity, clusterId }: Survivor,
  config: RaftConfig,
  givenUp: readonly string[],
  options: DiskOptions = {},
): Promise<string> {
  const predecessors = [...new Set([...(identity.predecessors ?? []), clusterId, ...givenUp])]
  const everyone = [...voterIds(configuration), ...(identity.awaited ?? [])]
  const cluster = aloneIn(config, everyone, predecessors, options.uuid)
  return writeNewCluster(folder, { term, last, state: replica.snapshot() }, cluster, options)
}

/**
 * Writes the data of a member of a new cluster into an empty folder: a snapshot of the origin, and a term that is higher
 * than the origin's. At the end it reads the data back. Resolves with the cluster id. Rejects with DiskFull,
 * StorageFailure or the error of the state.
 */
export async function writeNewCluster(
  directory: string,
  { term, last, state }: Origin,
  { nodeId, machine = UNNAMED_MACHINE, voters, identity }: NewCluster,
  { fileSystem = nodeFileSystem, segmentBytes }: DiskOptions = {},
): Promise<string> {
  const configuration = { voters, learners: [] }
  const sizes = segmentBytes === undefined ? {} : { segmentBytes }
  const { storage } = await RaftStorage.open({ directory, fileSystem, keepsSpare: false, ...sizes })
  try {
    const point = { lastIncludedIndex: last.index, lastIncludedTerm: last.term, configuration }
    await storage.takeSnapshot(point, state)
    const ids = identity()
    storage.adoptCluster(ids.cluster)
    const hardState = { currentTerm: term + 1, votedFor: null, recovering: 0 }
    const nothing = { snapshot: null, truncateFrom: null, entries: [] }
    await storage.save([{ ...nothing, id: 1, hardState, discardLog: true }])
    const bootstrapped = { hasBegun: true, initialConfiguration: configuration }
    await writeIdentity(
      directory,
      { ...emptyDisk(nodeId, machine), ...bootstrapped, ...ids },
      fileSystem,
    )
  } finally {
    await storage.close()
  }
  const readBack = await openDisk(
    nodeId,
    { ...DISCARD, name: machine },
    {
      directory,
      fileSystem: readOnlyFileSystem(fileSystem),
    },
  )
  await readBack.storage.close()
  if (
    readBack.storage.snapshot.current?.checksum !== storage.snapshot.current?.checksum ||
    readBack.storage.position?.index !== last.index ||
    readBack.found.clusterId !== storage.clusterId
  ) {
    throw new StorageFailure(`the data in ${directory} are not what was written there`)
  }
  return storage.clusterId
}

/** A state machine that keeps nothing. Reading a snapshot checks its checksum. */
const DISCARD = {
  kinds: {},
  async restore(chunks: AsyncIterable<Uint8Array>): Promise<void> {
    for await (const _ of chunks);
  },
}
