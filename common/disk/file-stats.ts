import { type BigIntStats, fstat } from 'node:fs'
import { stat } from 'node:fs/promises'
import { errnoOf, isMissing } from './storage-errors.ts'

/** An equal inode number proves it. Another number proves nothing, because some file systems change them. */
export function isSameFile(found: BigIntStats | null, known: BigIntStats): boolean {
  return found?.dev === known.dev && found.ino === known.ino
}

/** Null: the path leads nowhere. Rejects if that cannot be told. */
export function statOf(path: string): Promise<BigIntStats | null> {
  return stat(path, { bigint: true }).catch((error: unknown) => {
    if (isMissing(error)) return null
    throw error
  })
}

/**
 * On a Windows drive under WSL 2, a file that was renamed while open answers ENOENT until it is closed, even to `fstat`.
 * On an ordinary disk `fstat` also finds a deleted file.
 */
export function isHiddenByRename(fd: number): Promise<boolean> {
  return new Promise((resolve) => fstat(fd, (error) => resolve(errnoOf(error) === 'ENOENT')))
}
