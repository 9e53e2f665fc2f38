import { open } from 'node:fs/promises'
import { join } from 'node:path'
import { tryLock } from '../../../common/disk/file-lock.ts'

/** Whether a process has this data directory open, in whichever container. Changes nothing in it. */
export async function isInUse(directory: string): Promise<boolean> {
  await using lock = await open(join(directory, 'LOCK'), 'r').catch(() => null)
  return lock !== null && !tryLock(lock.fd, { shared: true })
}
