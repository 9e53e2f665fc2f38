import { constants, existsSync, rmSync } from 'node:fs'
import { type FileHandle, open, readdir, rm } from 'node:fs/promises'
import { join, resolve } from 'node:path'
import { RESTORE_MARKER } from '../operator/maintenance.ts'
import { syncDirectory } from './durable-file.ts'
import { tryLock } from './file-lock.ts'
import { DataDirectoryInUse, errnoOf } from './storage-errors.ts'

/** What a restore writes into a data directory. Everything else stays, such as the content that a repair kept aside. */
const RESTORED =
  /^(identity\.json|current|checkpoint\.json|pictures|unfinished|data-\d+|\d{20}\.log|.+\.tmp)$/

/** The directories that this process is restoring. */
const own = new Set<string>()

/** Whether another process is restoring this directory, or was interrupted. */
export function isMarkedByOther(directory: string): boolean {
  return !own.has(resolve(directory)) && existsSync(join(directory, RESTORE_MARKER))
}

/** Rejects with `DataDirectoryInUse` if another restore is at work there. Changes nothing. */
export async function checkNoRestore(directory: string): Promise<void> {
  await using file = await open(join(directory, RESTORE_MARKER), 'r').catch(() => null)
  if (file !== null && !tryLock(file.fd, { shared: true })) throw inUse(directory)
}

function inUse(directory: string): Error {
  return new DataDirectoryInUse(`Another restore is filling ${directory}.`)
}

/** The markers of one restore. They keep nodes from starting until every disk is complete. */
export class RestoreMarkers implements AsyncDisposable {
  readonly #held = new Map<string, FileHandle>()

  /** Marks a directory that exists. Rejects with `DataDirectoryInUse` if another restore is at work there. */
  mark(path: string): Promise<void> {
    return this.#lock(resolve(path), constants.O_CREAT | constants.O_EXCL)
  }

  async #lock(directory: string, flags: number): Promise<void> {
    if (this.#held.has(directory)) return
    const file = await open(join(directory, RESTORE_MARKER), constants.O_RDWR | flags).catch(
      (error: unknown) => {
        if (!['EEXIST', 'ENOENT'].includes(errnoOf(error))) throw error
        return null
      },
    )
    // A marker without a name is that of a restore which has just finished.
    if (file === null || !tryLock(file.fd) || (await file.stat()).nlink === 0) {
      await file?.close()
      throw inUse(directory)
    }
    this.#held.set(directory, file)
    await file.truncate(0)
    own.add(directory)
    await syncDirectory(directory)
  }

  /** Takes over the marker of an interrupted restore, and removes what that restore has written. */
  async takeOver(directory: string): Promise<void> {
    await this.#lock(resolve(directory), 0)
    for (const name of await readdir(directory)) {
      if (RESTORED.test(name)) await rm(join(directory, name), { recursive: true })
    }
    await syncDirectory(directory)
  }

  /** Writes into the markers why the restore has failed, if there is room for that. */
  async note(why: string): Promise<void> {
    for (const file of this.#held.values()) await file.write(why, 0).catch(() => undefined)
  }

  /** All disks are complete. */
  async remove(): Promise<void> {
    const directories = [...this.#held.keys()]
    for (const directory of directories) rmSync(join(directory, RESTORE_MARKER))
    await this[Symbol.asyncDispose]()
    for (const directory of directories) await syncDirectory(directory)
  }

  /** Releases the locks. The markers stay. */
  async [Symbol.asyncDispose](): Promise<void> {
    for (const [directory, file] of this.#held) {
      own.delete(directory)
      await file.close()
    }
    this.#held.clear()
  }
}
