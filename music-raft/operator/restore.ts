import { createHash } from 'node:crypto'
import { openDataDirectory } from '../../common/disk/data-directory.ts'
import { nodeFileSystem } from '../../common/disk/file-system.ts'
import { isMarkedByOther } from '../../common/disk/restore-marker.ts'
import { StorageFailure } from '../../common/disk/storage-errors.ts'
import { guardLeftovers } from '../../common/operator/guard.ts'
import { type Inventory, isLocal, Refusal } from '../../common/operator/maintenance.ts'
import { readRaftConfig } from '../server/config.ts'
import { dataFolder, switchDataFolder, unusedDataFolder } from '../shell/storage/data-folder.ts'
import { readOnlyFileSystem } from '../shell/storage/read-only.ts'
import { SnapshotFile } from '../shell/storage/snapshot-file.ts'
import { BackupCheck } from './backup-check.ts'
import { namesOf } from './description.ts'
import { type DiskOptions, type NewCluster, type Origin, writeNewCluster } from './new-cluster.ts'
import { restoreRefusal } from './plan.ts'
import { readDataSummary } from './read-disk.ts'
import { survey, withJoiner } from './survey.ts'

/** A restored cluster begins with a snapshot at this position. */
const RESTORED = { term: 1, last: { term: 1, index: 1 } } as const

/** See `Maintenance.checkRestore`. */
export async function checkRestore(inventory: Inventory): Promise<void> {
  const local = inventory.nodes
    .filter(isLocal)
    .map(({ name, env }) => ({ name, ...readRaftConfig(env) }))
  const joining = local.find(({ JOIN }) => JOIN === 'true')
  if (joining !== undefined) {
    throw new Refusal(
      `${joining.name} joins a running cluster (JOIN=true), and gets its data from there.`,
    )
  }
  // What an interrupted restore has left is no data.
  const interrupted = local.filter(({ DATA_DIR }) => isMarkedByOther(DATA_DIR))
  for (const { DATA_DIR } of interrupted) {
    guardLeftovers(DATA_DIR, await readDataSummary(DATA_DIR), [
      RESTORED.last.term,
      RESTORED.last.index,
    ])
  }
  const marked = namesOf(interrupted)
  const { nodes } = await survey(withJoiner(inventory))
  const running = namesOf(nodes.filter(({ hasProcess }) => hasProcess))
  // After a second restore of one backup it is of the same cluster, and could be elected.
  if (running.length === 1 && running[0] === inventory.joiner?.name) {
    const text = 'Delete it and its data: see "A leftover node 6" in docs/DISKS.md.'
    throw new Refusal(`${running[0]} still runs, and could bring its songs back.`, [
      { do: 'manual', text },
    ])
  }
  const refusal = restoreRefusal(nodes.filter((it) => it.hasProcess || !marked.includes(it.name)))
  if (refusal !== null) throw new Refusal(refusal.why, refusal.next)
}

/**
 * See `Maintenance.restore`. Every node gets the same snapshot, with all of PEERS as voters. The ids of the cluster and of the
 * disks are derived from the backup, so nodes that are restored one at a time agree without talking. If a node is
 * restored a second time while its cluster has gone on, the others take its disk for an older copy, which it is.
 */
export async function restore(
  inventory: Inventory,
  backup: AsyncIterable<Uint8Array>,
): Promise<string> {
  const check = new BackupCheck(inventory.progress)
  let stored = check
  let first: string | null = null
  for (const { name, env } of inventory.nodes.filter(isLocal)) {
    const { DATA_DIR, id: nodeId, initialConfiguration } = readRaftConfig(env)
    const { voters } = initialConfiguration
    await using data = await openDataDirectory(DATA_DIR, `the restoring of ${name}`)
    inventory.progress(`filling the disk of ${name}`)
    const state = first === null ? check.read(backup) : (await SnapshotFile.open(first)).read()
    const identity = () => {
      const cluster = uuidOf(`${check.digest} ${voters.map(({ id }) => id).join()}`)
      return { cluster, disk: uuidOf(`${cluster} ${nodeId}`).slice(-12) }
    }
    const { folder } = await restoreDisk(
      data.path,
      state,
      { nodeId, voters, identity },
      { fileSystem: data.fileSystem },
    )
    first ??= folder
    stored = await readBack(data.path, check.digest)
  }
  return stored.summary
}

/** Counts the snapshot that a node would start from. Rejects unless it has the digest of the backup. */
async function readBack(directory: string, digest: string): Promise<BackupCheck> {
  const stored = new BackupCheck()
  const snapshot = await SnapshotFile.open(
    await dataFolder(directory, readOnlyFileSystem(nodeFileSystem)),
  )
  for await (const _ of stored.read(snapshot.read()));
  if (stored.digest === digest) return stored
  throw new StorageFailure(`${directory} holds ${stored.summary}, which is not the backup`)
}

/** Fills a locked data directory with the state of a backup. `restore` and `recover.js` differ only in `cluster`. */
export async function restoreDisk(
  directory: string,
  state: Origin['state'],
  cluster: NewCluster,
  options: DiskOptions = {},
): Promise<{ folder: string; clusterId: string }> {
  const folder = await unusedDataFolder(directory, options.fileSystem)
  const clusterId = await writeNewCluster(folder, { ...RESTORED, state }, cluster, options)
  await switchDataFolder(folder, options.fileSystem)
  return { folder, clusterId }
}

/** A hash in the form of a UUID. */
function uuidOf(text: string): string {
  const hex = createHash('sha256').update(text).digest('hex')
  return hex.replace(/^(.{8})(.{4})(.{4})(.{4})(.{12}).*/, '$1-$2-$3-$4-$5')
}
