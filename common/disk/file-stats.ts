import type { BigIntStats } from 'node:fs'
import { stat } from 'node:fs/promises'
import { errnoOf } from './storage-errors.ts'

/** An equal inode number proves it. Another number proves nothing, because some file systems change them. */
export function isSameFile(found: BigIntStats | null, known: BigIntStats): boolean {
  return found?.dev === known.dev && found.ino === known.ino
}

/** Null: the path leads nowhere. Rejects if that cannot be told. */
export function statOf(path: string): Promise<BigIntStats | null> {
  return stat(path, { bigint: true }).catch((error: unknown) => {
    if (['ENOENT', 'ENOTDIR', 'ELOOP'].includes(errnoOf(error))) return null
    throw error
  })
}
