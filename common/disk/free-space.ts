import { execFile } from 'node:child_process'
import { existsSync } from 'node:fs'
import { statfs } from 'node:fs/promises'
import { dirname, resolve } from 'node:path'
import { promisify } from 'node:util'
import { isMissing } from './storage-errors.ts'

/** With less free space, `doctor` notes that a disk is nearly full. */
export const LOW_FREE_RATIO = 0.05
const USUAL_BLOCK_BYTES = 4096
const STAT_TIMEOUT_MS = 5000

export interface FreeSpace {
  readonly bytes: number
  /** From 0 to 1. */
  readonly ratio: number
}

type Counts = Readonly<Record<'type' | 'bsize' | 'blocks' | 'bavail', number>> & {
  readonly frsize?: number
}

/** How much of the file system with this directory is free. */
export async function freeSpace(
  directory: string,
  count: (path: string) => Promise<Counts> = statfs,
): Promise<FreeSpace> {
  const counts = await count(directory)
  const { bavail, blocks } = counts
  return {
    bytes: bavail * (await blockBytes(directory, counts)),
    ratio: bavail / Math.max(blocks, 1),
  }
}

/** Null: the directory is gone. */
export function freeSpaceIfExists(directory: string): Promise<FreeSpace | null> {
  return freeSpace(directory).catch((error: unknown) => {
    if (isMissing(error)) return null
    throw error
  })
}

/** By the kind of file system. */
const blockSizes = new Map<string, Promise<number>>()

/**
 * Linux counts blocks in `frsize`, which most versions of Node.js do not tell. `bsize` is the best size of a transfer. On
 * most file systems the two are equal, but on virtiofs `bsize` is a megabyte.
 */
async function blockBytes(directory: string, { type, bsize, frsize }: Counts): Promise<number> {
  if (frsize || bsize <= USUAL_BLOCK_BYTES || process.platform !== 'linux') return frsize || bsize
  const kind = `${type} ${bsize}`
  const asking =
    blockSizes.get(kind) ??
    promisify(execFile)('stat', ['-f', '-c', '%S', resolve(directory)], {
      timeout: STAT_TIMEOUT_MS,
    }).then(
      ({ stdout }) => Number(stdout) || bsize,
      () => bsize,
    )
  blockSizes.set(kind, asking)
  return asking
}

/** This directory, or the one in which it would be made. */
export function nearestExisting(directory: string): string {
  let folder = resolve(directory)
  while (!existsSync(folder) && folder !== dirname(folder)) folder = dirname(folder)
  return folder
}
