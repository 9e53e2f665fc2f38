import { nodeFileSystem } from '../../../common/disk/file-system.ts'
import { writeIdentity } from '../../../common/disk/identity.ts'
import { CorruptLog, foreignDataError } from '../../../common/disk/storage-errors.ts'
import { ConfigError } from '../../../common/process/config-error.ts'
import type { Logger } from '../../../common/process/logger.ts'
import type { NodeId } from '../../raft/messages.ts'
import { checkedOptions, type RestartState } from '../../raft/options.ts'
import { restartedState, type State } from '../../raft/state.ts'
import { encodeEntry } from '../entry-codec.ts'
import { entryKinds } from '../entry-kinds.ts'
import type { StateMachine } from '../state-machine.ts'
import { emptyDisk, type Identity, readIdentity } from './identity.ts'
import { RaftStorage, type RecoveredState, type StorageOptions } from './raft-storage.ts'
import { readOnlyFileSystem } from './read-only.ts'

/** The data of a node, opened and checked. */
export interface Disk {
  /** The folder with the data. */
  readonly directory: string
  /** Replaced when the node bootstraps. */
  identity: Identity
  readonly storage: RaftStorage
  readonly found: RecoveredState
}

/** Opens the data and restores the state machine. Rejects with ConfigError, CorruptLog or StorageFailure. */
export async function openDisk(
  id: NodeId,
  machine: Pick<StateMachine<unknown>, 'name' | 'kinds' | 'restore'>,
  options: StorageOptions,
  ifEmpty: Identity = emptyDisk(id, machine.name),
): Promise<Disk> {
  const { directory, fileSystem } = options
  let identity = await readIdentity(directory, fileSystem)
  if (identity === null) {
    identity = ifEmpty
    await writeIdentity(directory, identity, fileSystem)
  }
  if (identity.machine !== machine.name) {
    throw foreignDataError(`the state machine "${identity.machine}", and this is "${machine.name}"`)
  }
  if (identity.nodeId !== id) {
    throw new ConfigError([
      `NODE_ID is "${id}": allowed is ${identity.nodeId}, whose data is in DATA_DIR.`,
    ])
  }
  const { storage, found } = await RaftStorage.open({
    ...options,
    kinds: entryKinds(machine.kinds),
  })
  // Without its log, a node still refuses the messages of other clusters.
  if (identity.cluster !== '' && found.clusterId === '') storage.adoptCluster(identity.cluster)
  const disk = { directory, identity, storage, found }
  try {
    checkConsistency(disk)
    if (storage.snapshot.current !== null) await machine.restore(storage.snapshot.read())
  } catch (error) {
    await storage.close()
    throw error
  }
  return disk
}

/** Reads the data like a node that starts, but changes nothing in them. Rejects like `openDisk`. */
export async function readDisk(
  id: NodeId,
  machine: Pick<StateMachine<unknown>, 'name' | 'kinds' | 'restore'>,
  { directory, fileSystem = nodeFileSystem }: StorageOptions,
): Promise<Disk & { readonly state: State }> {
  const untouched = { directory, fileSystem: readOnlyFileSystem(fileSystem) }
  const disk = await openDisk(id, machine, untouched)
  await disk.storage.close()
  const options = checkedOptions({ id, random: () => 0, encodeEntry })
  return { ...disk, state: restartedState(options, restartStateOf(disk)) }
}

/** Throws if a part of the data is missing or does not fit the others. */
function checkConsistency({ directory, identity, storage, found }: Disk): void {
  const fail = (what: string): never => {
    throw new CorruptLog(`the data of this node in ${directory}`, null, what)
  }
  const { entries, hardState } = found
  const last = entries.at(-1)
  if (last !== undefined && last.term > (hardState?.currentTerm ?? 0)) {
    fail(`the log holds an entry of term ${last.term}, but this node never saved that term`)
  }
  if (!identity.hasBegun && (entries.length > 0 || storage.snapshot.current !== null)) {
    fail('identity.json was missing')
  }
}

/** What the core needs to restart from this disk. */
export function restartStateOf({ identity, storage, found }: Disk, log?: Logger): RestartState {
  const lostLog = found.hardState === null && !identity.lostDisk
  if (lostLog)
    log?.warn('the log of this node is missing: the node does not vote until it has caught up')
  return {
    hardState: found.hardState,
    snapshot: storage.snapshot.current,
    entries: found.entries.splice(0), // only the core keeps them, so that a snapshot frees their memory
    initialConfiguration: identity.initialConfiguration,
    lostDisk: lostLog || identity.lostDisk,
  }
}
