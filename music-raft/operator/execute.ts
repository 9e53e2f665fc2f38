import { mkdir, readdir, readFile, rmdir } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { type DataDirectory, openDataDirectory } from '../../common/disk/data-directory.ts'
import { renameDurably, replaceFile, syncDirectory } from '../../common/disk/durable-file.ts'
import { writeIdentity } from '../../common/disk/identity.ts'
import type { Guard } from '../../common/operator/guard.ts'
import { type Inventory, Refusal } from '../../common/operator/maintenance.ts'
import { failureOf } from '../client/verdict.ts'
import type { RaftConfig } from '../server/config.ts'
import { switchDataFolder, unusedDataFolder } from '../shell/storage/data-folder.ts'
import { emptyDisk } from '../shell/storage/identity.ts'
import { writeRecovered } from './new-cluster.ts'
import type { Change } from './plan.ts'
import { examineDisk, readAnyNode } from './read-disk.ts'
import { counted } from './report.ts'
import { callAdmin, directoryOf } from './survey.ts'

type DiskChange = Exclude<Change, { kind: 'save' }>

/**
 * Has these running nodes write their memory to their disks, all at once. Rejects unless all have done it. A node
 * without one of the `guards` is not local, and guards its disk itself.
 */
export async function saveStates(
  inventory: Inventory,
  names: readonly string[],
  guards: ReadonlyMap<string, Guard>,
): Promise<string[]> {
  for (const guard of guards.values()) await guard.check()
  const save = async (name: string) => {
    const directory = directoryOf(inventory, name)
    const before = directory === null ? null : await readCurrent(directory)
    const request = { diskWasRead: guards.has(name) }
    const { folder } = await callAdmin(inventory, name, (admin, options) =>
      admin.unary('SaveState', request, options),
    )
    const saved = `${name} has saved its state in ${folder}.`
    if (directory === null) return saved
    const content = await readBack(name, directory, basename(folder))
    const kept = await keepAside(directory, basename(folder), before)
    return `${saved} ${content}${kept === null ? '' : ` The old content is in ${kept}.`}`
  }
  const results = await Promise.all(
    names.map((name) =>
      save(name).then(
        (text) => ({ name, isSaved: true, text }),
        (error) => ({
          name,
          isSaved: false,
          text: `${name}: ${(error instanceof Refusal ? error : failureOf(error)).message}`,
        }),
      ),
    ),
  )
  const failed = results.find(({ isSaved }) => !isSaved)
  if (failed === undefined) return results.map(({ text }) => text)
  const text = `Correct that while ${failed.name} keeps running: its memory may be the only copy of its data.`
  throw new Refusal(`No node was stopped, because a save failed. ${failed.text}`, [
    { do: 'manual', text },
    { do: 'inspect', node: failed.name },
  ])
}

/** Gives a stopped node a new data folder, and says what was done. If it is killed, the disk is the old or the new one. */
export async function replaceDisk(
  config: RaftConfig,
  change: DiskChange,
  guard?: Guard,
): Promise<string[]> {
  await using data = await openDataDirectory(config.DATA_DIR, `the repair of raft-node${config.id}`)
  await guard?.check()
  const before = await readCurrent(data.path)
  const folder = await unusedDataFolder(data.path, data.fileSystem)
  const done = await fill(folder, data, config, change)
  await switchDataFolder(folder, data.fileSystem)
  const content = await readBack(`raft-node${config.id}`, data.path, basename(folder))
  const said = change.kind === 'recover' ? [done, content] : [done]
  const kept = await keepAside(data.path, basename(folder), before)
  return kept === null ? said : [...said, `The old content is in ${kept}.`]
}

async function fill(
  folder: string,
  { path: directory, fileSystem }: DataDirectory,
  config: RaftConfig,
  change: DiskChange,
): Promise<string> {
  const { id, initialConfiguration } = config
  const name = `raft-node${id}`
  if (change.kind === 'empty') return `${name} has an empty disk.`
  if (change.kind === 'refill') {
    const joining = { hasBegun: true, lostDisk: true, cluster: change.clusterId }
    await writeIdentity(folder, { ...emptyDisk(id), ...joining, initialConfiguration }, fileSystem)
    return `${name} has an empty disk, which the leader fills when the node runs.`
  }
  const survivor = await readAnyNode(directory)
  if (survivor?.clusterId !== change.clusterId) {
    throw new Refusal(`The disk of ${name} has changed.`, [{ do: 'inspect', node: name }])
  }
  const clusterId = await writeRecovered(folder, survivor, config, change.givenUp, { fileSystem })
  return `${name} is the only member of the new cluster ${clusterId}, with ${counted(survivor.machine.size, 'queued track')}.`
}

/** Reads the disk as the node will at its start, and says what it holds. Rejects unless that is sound, and in `folder`. */
async function readBack(name: string, directory: string, folder: string): Promise<string> {
  const refusal = (why: string): Error =>
    new Refusal(
      `Nothing was set aside, because the new content cannot be read back in ${directory}: ${why}.`,
    )
  if (String(await readCurrent(directory)).trim() !== folder) {
    throw refusal(
      'it went to another place. Perhaps this folder was moved while its nodes ran. Then the folder still has their data, and the nodes only need a restart',
    )
  }
  const { disk, facts } = await examineDisk(directory)
  if ('why' in disk) throw refusal(disk.why)
  return `The disk of ${name} now holds ${counted(facts?.tracks ?? 0, 'track')}.`
}

function readCurrent(directory: string): Promise<Buffer | null> {
  return readFile(join(directory, 'current')).catch(() => null)
}

/**
 * Moves the data that are no longer in use into a new folder, and resolves with its path. null: there are none. With
 * the old content of the file `current`, that folder is a whole data directory.
 */
async function keepAside(
  directory: string,
  inUse: string,
  current: Buffer | null,
): Promise<string | null> {
  for (const name of await readdir(directory)) {
    // This removes only empty folders.
    if (name !== inUse && name.startsWith('data-'))
      await rmdir(join(directory, name)).catch(() => null)
  }
  const names = await readdir(directory)
  const ofPictures = names.includes('identity.json')
  const old = names
    .filter((name) => name !== inUse && !/^(LOCK|current|lost\+found|before-.*)$/.test(name))
    .filter((name) => ofPictures || name.startsWith('data-'))
  if (old.length === 0) return null
  const numbers = names.map((name) => Number(/^before-repair-(\d+)$/.exec(name)?.[1] ?? 0))
  const kept = join(directory, `before-repair-${Math.max(...numbers) + 1}`)
  await mkdir(kept)
  if (current !== null) await replaceFile(join(kept, 'current'), current)
  for (const name of old) await renameDurably(join(directory, name), join(kept, name))
  await syncDirectory(directory)
  return kept
}
