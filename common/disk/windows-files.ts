// Windows does not let a file be replaced while it is open, by this process or by another one.
import { randomUUID } from 'node:crypto'
import { copyFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { errnoOf } from './storage-errors.ts'

const IS_OPEN: readonly string[] = ['EPERM', 'EACCES', 'EBUSY']
const RETRY_TIMEOUT_MS = 10_000
const RETRY_MS = 50

/** Opens a nameless copy of a file. So a snapshot that is being sent to a slow peer does not hold up the next one. */
export async function openCopy(
  path: string,
  open: (path: string) => Promise<number>,
): Promise<number> {
  const copy = join(tmpdir(), `votelab-${randomUUID()}`)
  try {
    await copyFile(path, copy)
    return await open(copy)
  } finally {
    await rm(copy, { force: true })
  }
}

/** Virus scanners and `doctor` hold a file open for a moment. */
export async function retryWhileOpen(
  rename: () => Promise<void>,
  timeoutMs = RETRY_TIMEOUT_MS,
): Promise<void> {
  for (let waited = 0; ; waited += RETRY_MS) {
    try {
      return await rename()
    } catch (error) {
      if (!IS_OPEN.includes(errnoOf(error)) || waited >= timeoutMs) throw error
    }
    await sleep(RETRY_MS)
  }
}
