import { open } from 'node:fs/promises'
import { join } from 'node:path'
import { tryLock } from './file-lock.ts'

/** The file in a data directory that its process locks. */
export const LOCK_FILE = 'LOCK'

/** Whether a process holds the lock of this data directory, in whichever container. Null: there is no lock file. */
export async function isLockHeld(directory: string): Promise<boolean | null> {
  await using lock = await open(join(directory, LOCK_FILE), 'r').catch(() => null)
  return lock && !tryLock(lock.fd, { shared: true })
}

/** Whether a process has this data directory open. Changes nothing in it. */
export async function isInUse(directory: string): Promise<boolean> {
  return (await isLockHeld(directory)) === true
}
