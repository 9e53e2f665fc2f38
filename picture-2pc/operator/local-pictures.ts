import { createHash } from 'node:crypto'
import { createReadStream } from 'node:fs'
import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { isOutOfFiles } from '../../common/disk/storage-errors.ts'

/** This many pictures of one participant are checked at a time. */
const CONCURRENCY = 4

export function pathOfBlob(directory: string, blob: string): string {
  return join(directory, 'pictures', blob)
}

/** Calls `check` for each item, a few at a time. */
export async function checkEach<T>(
  items: readonly T[],
  check: (item: T) => Promise<void>,
  checked: (done: number, all: number) => void,
): Promise<void> {
  const waiting = items.values()
  let done = 0
  const work = async () => {
    for (const item of waiting) {
      await check(item)
      done += 1
      checked(done, items.length)
    }
  }
  await Promise.all(Array.from({ length: CONCURRENCY }, work))
}

/**
 * The checksums of the files of pictures in a data directory, by the file's name. This needs no log. Files that cannot be
 * read are left out. `blobs` null: all files.
 */
export async function checksumsIn(
  directory: string,
  blobs: readonly string[] | null,
  checked: (done: number, all: number) => void,
): Promise<Map<string, string>> {
  const checksums = new Map<string, string>()
  const add = async (blob: string) => {
    const hash = createHash('sha256')
    try {
      for await (const chunk of createReadStream(pathOfBlob(directory, blob))) hash.update(chunk)
      checksums.set(blob, hash.digest('hex'))
    } catch (error) {
      if (isOutOfFiles(error)) throw error
    }
  }
  await checkEach(blobs ?? (await readdir(pathOfBlob(directory, '')).catch(() => [])), add, checked)
  return checksums
}
