import { mkdir, readdir } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { openDataDirectory } from '../../common/disk/data-directory.ts'
import { renameDurably, syncDirectory } from '../../common/disk/durable-file.ts'
import { writeIdentity } from '../../common/disk/identity.ts'
import { type Inventory, Refusal } from '../../common/operator/maintenance.ts'
import { failureOf } from '../client/verdict.ts'
import type { RaftConfig } from '../server/config.ts'
import { switchDataFolder, unusedDataFolder } from '../shell/storage/data-folder.ts'
import { emptyDisk } from '../shell/storage/identity.ts'
import { writeRecovered } from './new-cluster.ts'
import type { Change } from './plan.ts'
import { readAnyNode } from './read-disk.ts'
import { counted } from './report.ts'
import { callAdmin } from './survey.ts'

type DiskChange = Exclude<Change, { kind: 'save' }>

/** Has these running nodes write their memory to their disks, all at once. Rejects unless all have done it. */
export async function saveStates(
  inventory: Inventory,
  names: readonly string[],
): Promise<string[]> {
  const results = await Promise.all(
    names.map((name) =>
      callAdmin(inventory, name, (admin, options) => admin.unary('SaveState', {}, options)).then(
        ({ folder }) => ({
          name,
          isSaved: true,
          text: `${name} has saved its state in ${folder}.`,
        }),
        (error) => ({ name, isSaved: false, text: `${name}: ${failureOf(error).message}` }),
      ),
    ),
  )
  const failed = results.find(({ isSaved }) => !isSaved)
  if (failed === undefined) return results.map(({ text }) => text)
  const text = `Correct that while ${failed.name} keeps running: only its memory holds its data.`
  throw new Refusal(`No node was stopped, because a save failed. ${failed.text}`, [
    { do: 'manual', text },
    { do: 'inspect', node: failed.name },
  ])
}

/** Gives a stopped node a new data folder, and says what was done. If it is killed, the disk is the old or the new one. */
export async function replaceDisk(config: RaftConfig, change: DiskChange): Promise<string[]> {
  await using data = await openDataDirectory(config.DATA_DIR, `the repair of raft-node${config.id}`)
  const folder = await unusedDataFolder(data.path)
  const done = await fill(folder, data.path, config, change)
  await switchDataFolder(folder)
  const kept = await keepAside(data.path, basename(folder))
  return kept === null ? [done] : [done, `The old content is in ${kept}.`]
}

async function fill(
  folder: string,
  directory: string,
  config: RaftConfig,
  change: DiskChange,
): Promise<string> {
  const { id, initialConfiguration } = config
  const name = `raft-node${id}`
  if (change.kind === 'empty') return `${name} has an empty disk.`
  if (change.kind === 'refill') {
    const joining = { hasBegun: true, lostDisk: true, cluster: change.clusterId }
    await writeIdentity(folder, { ...emptyDisk(id), ...joining, initialConfiguration })
    return `${name} has an empty disk, which the leader fills when the node runs.`
  }
  const survivor = await readAnyNode(directory)
  if (survivor?.clusterId !== change.clusterId) {
    throw new Refusal(`The disk of ${name} has changed.`, [{ do: 'inspect', node: name }])
  }
  const clusterId = await writeRecovered(folder, survivor, config, change.givenUp)
  return `${name} is the only member of the new cluster ${clusterId}, with ${counted(survivor.machine.size, 'queued track')}.`
}

/** Moves the data that are no longer in use into a new folder, and resolves with its path. null: there are none. */
async function keepAside(directory: string, inUse: string): Promise<string | null> {
  const names = await readdir(directory)
  const ofPictures = names.includes('identity.json')
  const old = names
    .filter((name) => name !== inUse && !/^(LOCK|current|lost\+found|before-.*)$/.test(name))
    .filter((name) => ofPictures || name.startsWith('data-'))
  if (old.length === 0) return null
  const numbers = names.map((name) => Number(/^before-repair-(\d+)$/.exec(name)?.[1] ?? 0))
  const kept = join(directory, `before-repair-${Math.max(...numbers) + 1}`)
  await mkdir(kept)
  for (const name of old) await renameDurably(join(directory, name), join(kept, name))
  await syncDirectory(directory)
  return kept
}
