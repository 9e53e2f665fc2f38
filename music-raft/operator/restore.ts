import { createHash } from 'node:crypto'
import { openDataDirectory } from '../../common/disk/data-directory.ts'
import { isMarkedByOther } from '../../common/disk/restore-marker.ts'
import { type Inventory, isLocal, Refusal } from '../../common/operator/maintenance.ts'
import { readRaftConfig } from '../server/config.ts'
import { switchDataFolder, unusedDataFolder } from '../shell/storage/data-folder.ts'
import { SnapshotFile } from '../shell/storage/snapshot-file.ts'
import { BackupCheck } from './backup-check.ts'
import { RESTORED, writeNewCluster } from './new-cluster.ts'
import { examineDisk } from './replica-facts.ts'
import { joined } from './report.ts'
import { askNodes, namesOf } from './survey.ts'

/** See `Maintenance.checkRestore`. A disk to which no client has written holds no data. */
export async function checkRestore(inventory: Inventory): Promise<void> {
  const running = namesOf((await askNodes(inventory)).filter(({ status }) => status !== null))
  if (running.length > 0) {
    throw new Refusal(
      `A backup is restored into stopped nodes, and ${joined(running)} ${running.length === 1 ? 'runs' : 'run'}.`,
      [{ do: 'stop', nodes: running }],
    )
  }
  for (const { name, env } of inventory.nodes.filter(isLocal)) {
    const { DATA_DIR, JOIN } = readRaftConfig(env)
    if (JOIN === 'true') {
      throw new Refusal(
        `${name} joins a running cluster (JOIN=true), and gets its data from there.`,
      )
    }
    if (isMarkedByOther(DATA_DIR)) continue
    const disk = await examineDisk(DATA_DIR)
    if (disk.kind === 'empty' || (disk.kind === 'data' && !disk.facts.hasWrites)) continue
    const text = `The disk of ${name} holds data, and a backup is restored only into empty disks.`
    throw new Refusal(text, disk.kind === 'data' ? [] : [{ do: 'repair', node: name }])
  }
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
    const folder = await unusedDataFolder(data.path)
    await writeNewCluster(folder, { ...RESTORED, state }, { nodeId, voters, identity })
    await switchDataFolder(folder)
    first ??= folder
  }
  return check.summary
}

/** A hash in the form of a UUID. */
function uuidOf(text: string): string {
  const hex = createHash('sha256').update(text).digest('hex')
  return hex.replace(/^(.{8})(.{4})(.{4})(.{4})(.{12}).*/, '$1-$2-$3-$4-$5')
}
