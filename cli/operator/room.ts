import { stat } from 'node:fs/promises'
import { freeSpace, nearestExisting } from '../../common/disk/free-space.ts'
import { isMarkedByOther } from '../../common/disk/restore-marker.ts'
import { bytesBelow, megabytes } from './sizes.ts'

/** For the folders and small files of one node, each of which takes a block. */
const OVERHEAD_BYTES = 40 * 1024

/** The bytes that a restore writes into a data directory. */
export interface Need {
  readonly directory: string
  readonly bytes: number
}

/** A sentence for each file system that lacks room. Directories on the same one share it. */
export async function lackOfRoom(needs: readonly Need[]): Promise<readonly string[]> {
  const systems = new Map<number, { directories: string[]; needed: number; free: number }>()
  for (const { directory, bytes } of needs) {
    const folder = nearestExisting(directory)
    const { dev } = await stat(folder)
    const system = systems.get(dev) ?? {
      directories: [],
      needed: 0,
      free: (await freeSpace(folder)).bytes,
    }
    systems.set(dev, system)
    system.directories.push(directory)
    system.needed += bytes + OVERHEAD_BYTES
    // What an interrupted restore has written is removed first.
    if (isMarkedByOther(directory)) system.free += await bytesBelow(directory)
  }
  return [...systems.values()]
    .filter(({ needed, free }) => needed > free)
    .map(({ directories: [first, ...others], needed, free }) => {
      const more = others.length === 0 ? '' : ` and ${others.length} more on the same disk`
      return `The backup needs at least ${megabytes(needed)} in ${first}${more}, where ${megabytes(free)} are free.`
    })
}
