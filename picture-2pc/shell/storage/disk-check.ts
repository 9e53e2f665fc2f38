import { constants, existsSync } from 'node:fs'
import { access, readdir } from 'node:fs/promises'
import { dirname, join, resolve } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { DirectoryGuard } from '../../../common/disk/directory-guard.ts'
import { freeSpace } from '../../../common/disk/free-space.ts'
import { isInUse } from '../../../common/disk/in-use.ts'
import { TooManyOpenFiles, toStorageError } from '../../../common/disk/storage-errors.ts'
import { readOwner } from './disk.ts'
import type { WriteAheadLog } from './write-ahead-log.ts'

/** A log that is read while it is written can look damaged. So it counts as damaged only after this many readings. */
const READINGS = 3
const BETWEEN_READINGS_MS = 100

/** Whether something can be written to a data directory, and how much. */
export interface Room {
  readonly isWritable: boolean
  readonly freeBytes: number
}

/** Whether a running node would start again on its disk. */
export interface DiskCheck extends Room {
  /** `deleted`: its files are gone, or others are in their place. */
  readonly condition: 'sound' | 'deleted' | 'damaged'
  /** What is damaged. */
  readonly damage: string
}

/** With `verify`, the whole log and the checkpoint are read. */
export type DiskChecker = (verify: boolean) => Promise<DiskCheck>

/**
 * For the running node that has this log open. `folders`: those that it needs in its data directory. Only the node itself
 * has a `guard`.
 */
export function diskChecker(
  directory: string,
  wal: Pick<WriteAheadLog<never, never>, 'verify'>,
  folders: readonly string[],
  guard?: Pick<DirectoryGuard, 'look'>,
): DiskChecker {
  // Callers share one reading, so that many of them cost no more than one.
  let reading: Promise<string> | null = null
  const read = () => {
    reading ??= damageIn(directory, wal).finally(() => {
      reading = null
    })
    return reading
  }
  return async (verify) => {
    const room = await roomIn(directory)
    if (!(await hasItsFiles(directory, folders)) || (await guard?.look()))
      return { ...room, condition: 'deleted', damage: '' }
    const damage = verify ? await read() : ''
    return { ...room, condition: damage === '' ? 'sound' : 'damaged', damage }
  }
}

/** For a directory that does not exist, this is about the place where it would be made. */
export async function roomIn(directory: string): Promise<Room> {
  let folder = resolve(directory)
  while (!existsSync(folder) && folder !== dirname(folder)) folder = dirname(folder)
  const isWritable = await access(folder, constants.W_OK).then(
    () => true,
    () => false,
  )
  return { isWritable, freeBytes: (await freeSpace(folder)).bytes }
}

/** The message of a storage error, without the advice that is meant for the log of a node. */
export function damageOf({ message }: Error): string {
  return message.replace(/; the log was not.*/, '')
}

async function hasItsFiles(directory: string, folders: readonly string[]): Promise<boolean> {
  return (
    ['identity.json', ...folders].every((name) => existsSync(join(directory, name))) &&
    (await readdir(directory)).some((name) => name.endsWith('.log')) &&
    (await isInUse(directory))
  )
}

/** '': there is none. */
async function damageIn(
  directory: string,
  wal: Pick<WriteAheadLog<never, never>, 'verify'>,
): Promise<string> {
  for (let reading = 1; ; reading += 1) {
    try {
      await readOwner(directory)
      await wal.verify()
      return ''
    } catch (thrown) {
      const error = toStorageError(thrown, `reading ${directory}`)
      if (error instanceof TooManyOpenFiles) throw error
      if (reading === READINGS) return damageOf(error)
    }
    await sleep(BETWEEN_READINGS_MS)
  }
}
