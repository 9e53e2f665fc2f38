import { basename, dirname, join } from 'node:path'
import { readIfExists, replaceFile, syncDirectory } from '../../../common/disk/durable-file.ts'
import { type FileSystem, nodeFileSystem } from '../../../common/disk/file-system.ts'
import {
  CorruptLog,
  errnoOf,
  foreignDataError,
  toStorageError,
} from '../../../common/disk/storage-errors.ts'

/**
 * A node keeps its data in a folder inside its data directory, at first `data-1`. The file `current` names
 * that folder. The recovery of a lost majority writes new data into a second folder and then changes the
 * name in `current`. So there is always one complete set of data, whenever the recovery is killed.
 */
const CURRENT = 'current'
const FIRST = 'data-1'
const FOLDER = /^data-([1-9]\d{0,8})$/

/**
 * The folder with the node's data, made if there is none yet. Rejects with ConfigError, CorruptLog, DiskFull or StorageFailure.
 */
export async function dataFolder(
  directory: string,
  fs: FileSystem = nodeFileSystem,
): Promise<string> {
  const path = join(directory, CURRENT)
  const bytes = await readIfExists(path, fs)
  if (bytes === null && (await namesIn(directory, fs)).includes('identity.json')) {
    throw foreignDataError('a process of the pictures')
  }
  const name = bytes === null ? FIRST : Buffer.from(bytes).toString('latin1').trim()
  if (!FOLDER.test(name)) throw new CorruptLog(path, null, 'it names no folder')
  const folder = join(directory, name)
  const isUsed = (await namesIn(folder, fs)).length > 0
  if (isUsed && bytes !== null) return folder
  if (isUsed) throw new CorruptLog(path, null, `it is missing, though there are data in ${folder}`)
  // `current` has no checksum, and one flipped bit makes another valid name.
  const names = await namesIn(directory, fs)
  const other = names.find((each) => FOLDER.test(each))
  if (other !== undefined && !names.includes(name)) {
    const what = bytes === null ? 'it is missing' : `it names the missing folder ${name}`
    throw new CorruptLog(path, null, `${what}, though there is ${join(directory, other)}`)
  }
  // The folder first, because a start can be killed between the two.
  await make(folder, fs)
  if (bytes === null) await switchDataFolder(folder, fs)
  return folder
}

/** Makes an empty folder for new data. Nothing uses it before `current` names it. Rejects like `dataFolder`. */
export async function nextDataFolder(
  directory: string,
  fs: FileSystem = nodeFileSystem,
): Promise<string> {
  const number = Number(basename(await dataFolder(directory, fs)).slice('data-'.length))
  const folder = join(directory, `data-${number + 1}`)
  // An interrupted attempt may have left a folder behind. It was never used.
  for (const name of await namesIn(folder, fs)) {
    await withStorageErrors(folder, () => fs.remove(join(folder, name)))
  }
  await make(folder, fs)
  return folder
}

/**
 * Makes an empty folder for new data, and touches no other. Unlike `nextDataFolder`, it needs no readable `current`.
 * Rejects with DiskFull or StorageFailure.
 */
export async function unusedDataFolder(
  directory: string,
  fs: FileSystem = nodeFileSystem,
): Promise<string> {
  const numbers = (await namesIn(directory, fs)).map((name) => Number(FOLDER.exec(name)?.[1] ?? 0))
  const folder = join(directory, `data-${Math.max(0, ...numbers) + 1}`)
  await make(folder, fs)
  return folder
}

/** From now on the node uses this folder. Its data must be complete and on disk. Rejects like `dataFolder`. */
export async function switchDataFolder(
  folder: string,
  fs: FileSystem = nodeFileSystem,
): Promise<void> {
  await replaceFile(join(dirname(folder), CURRENT), Buffer.from(`${basename(folder)}\n`), fs)
}

async function make(folder: string, fs: FileSystem): Promise<void> {
  await withStorageErrors(folder, async () => {
    await fs.makeDirectory(folder)
    await syncDirectory(dirname(folder), fs)
  })
}

/** Empty if there is no such folder. */
async function namesIn(folder: string, fs: FileSystem): Promise<string[]> {
  try {
    return await fs.list(folder)
  } catch (error) {
    if (errnoOf(error) === 'ENOENT') return []
    throw toStorageError(error, `reading ${folder}`)
  }
}

async function withStorageErrors<T>(folder: string, work: () => Promise<T>): Promise<T> {
  try {
    return await work()
  } catch (error) {
    throw toStorageError(error, `preparing ${folder}`)
  }
}
