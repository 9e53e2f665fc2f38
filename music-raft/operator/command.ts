import { stat } from 'node:fs/promises'
import type { Readable } from 'node:stream'
import { openDataDirectory } from '../../common/disk/data-directory.ts'
import { nodeFileSystem } from '../../common/disk/file-system.ts'
import { isMarkedByOther, RestoreMarkers } from '../../common/disk/restore-marker.ts'
import { unpackedBackup } from '../../common/operator/backup-file.ts'
import { ConfigError } from '../../common/process/config-error.ts'
import type { RaftConfig } from '../server/config.ts'
import { dataFolder, nextDataFolder, switchDataFolder } from '../shell/storage/data-folder.ts'
import { readOnlyFileSystem } from '../shell/storage/read-only.ts'
import { BackupCheck } from './backup-check.ts'
import { aloneIn, type DiskOptions, writeRecovered } from './new-cluster.ts'
import { planOfOneDisk, type RecoveryOptions } from './plan.ts'
import { factsOfDisk } from './read-disk.ts'
import { adviceText, doneText, restoredText, survivorText, warningsText } from './report.ts'
import { restoreDisk } from './restore.ts'
import { readSurvivor } from './survivor.ts'

/** A new cluster must not be bootstrapped from the data on this disk, or it is not necessary. Nothing was changed. */
export class RecoveryRefused extends Error {
  override readonly name = 'RecoveryRefused'
}

export interface RecoveryDependencies extends DiskOptions {
  out(text: string): void
}

/**
 * For a cluster that has lost a majority of its nodes for good. Shows what the disk of a node holds. If `options` say
 * so, makes this node the only member of a new cluster. The node must not run. Rejects with RecoveryRefused,
 * ConfigError, DataDirectoryInUse, CorruptLog, DiskFull or StorageFailure.
 */
export async function recoverQuorum(
  config: RaftConfig,
  options: RecoveryOptions,
  deps: RecoveryDependencies,
): Promise<void> {
  if (!(await isDirectory(config.DATA_DIR))) {
    throw new ConfigError([
      `DATA_DIR is ${JSON.stringify(config.DATA_DIR)}: allowed is the data directory of a node, and there is none.`,
    ])
  }
  await using data = await openDataDirectory(config.DATA_DIR, `the recovery of Node ${config.id}`)
  await recoverDirectory(data.path, config, options, deps)
}

/** The same, when the directory is locked for this process. */
export async function recoverDirectory(
  directory: string,
  config: RaftConfig,
  options: RecoveryOptions,
  deps: RecoveryDependencies,
): Promise<void> {
  const { fileSystem = nodeFileSystem, out } = deps
  const old = await dataFolder(directory, readOnlyFileSystem(fileSystem))
  const survivor = await readSurvivor(old, config, fileSystem)
  if (survivor === null) {
    throw new RecoveryRefused(`${directory} belongs to no cluster yet: nothing is there to recover`)
  }
  out(survivorText(survivor) + warningsText(survivor))
  const plan = planOfOneDisk(factsOfDisk(survivor), options)
  if (plan === 'none') {
    return out('\nIt is the only voter of its cluster and needs no recovery: start it.\n')
  }
  if (plan === 'show') return out(adviceText(survivor))
  if (plan === 'empty-log') {
    throw new RecoveryRefused(`The log in ${old} is empty: nothing is there to recover`)
  }
  if (plan === 'incomplete') {
    throw new RecoveryRefused(
      `The node of ${old} had lost its disk and had not caught up, so acknowledged writes may be missing. Recover another disk. If there is no other, recover this one with --despite-lost-disk`,
    )
  }
  const folder = await nextDataFolder(directory, fileSystem)
  const clusterId = await writeRecovered(folder, survivor, config, [], deps)
  await switchDataFolder(folder, fileSystem)
  out(doneText(config.id, clusterId, old))
}

/**
 * Makes a node without data the only member of a new cluster, which the other nodes in PEERS join. The cluster is
 * bootstrapped from a backup. Rejects like `recoverQuorum`, and with Refusal if the file is no whole backup of the music.
 */
export async function restoreBackup(
  config: RaftConfig,
  file: Readable,
  deps: RecoveryDependencies,
): Promise<void> {
  const { fileSystem = nodeFileSystem, out } = deps
  const backup = await unpackedBackup(file, 'music')
  await using markers = new RestoreMarkers()
  if (isMarkedByOther(config.DATA_DIR)) await markers.takeOver(config.DATA_DIR)
  await using data = await openDataDirectory(config.DATA_DIR, `the restoring of Node ${config.id}`)
  const old = await dataFolder(data.path, fileSystem)
  if ((await readSurvivor(old, config, fileSystem)) !== null) {
    throw new RecoveryRefused(
      `${data.path} belongs to a cluster: a backup is restored only into a new one`,
    )
  }
  await markers.mark(data.path)
  const check = new BackupCheck()
  const everyone = config.members.map(({ id }) => id)
  const cluster = aloneIn(config, everyone, [], deps.uuid)
  const { clusterId } = await restoreDisk(data.path, check.read(backup), cluster, deps)
  await markers.remove()
  out(restoredText(config.id, clusterId, check.queued))
}

async function isDirectory(path: string): Promise<boolean> {
  return stat(path).then(
    (found) => found.isDirectory(),
    () => false,
  )
}
