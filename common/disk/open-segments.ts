import { type BigIntStats, fstat } from 'node:fs'
import { promisify } from 'node:util'
import { isHiddenByRename, isSameFile, statOf } from './file-stats.ts'

interface OpenSegment {
  readonly fd: number
  readonly path: string
  /** The result of the last examination that had one. */
  isLost: boolean
}

/**
 * The segments that a log has open for writing, with its spare. A segment is *lost* if its name no longer leads to it, for
 * example because a tool that syncs folders has replaced it by a copy. Writes to it succeed, but no restart finds them.
 */
export class OpenSegments {
  readonly #byDescriptor = new Map<number, OpenSegment>()
  /** Closing a lost segment does not bring its records back. */
  #hasClosedLost = false

  /** Call it when a file has been opened or renamed. */
  set(fd: number, path: string): void {
    this.#byDescriptor.set(fd, { fd, path, isLost: false })
  }

  /** Call it before a file is closed. */
  delete(fd: number): void {
    this.#hasClosedLost ||= this.#inUse.some((segment) => segment.fd === fd && segment.isLost)
    this.#byDescriptor.delete(fd)
  }

  at(path: string): OpenSegment | undefined {
    return [...this.#byDescriptor.values()].find((segment) => segment.path === path)
  }

  /** The spare does not count, because it holds no records. */
  get #inUse(): OpenSegment[] {
    return [...this.#byDescriptor.values()].filter(({ path }) => path.endsWith('.log'))
  }

  /** Never rejects. */
  async isAnyLost(): Promise<boolean> {
    const lost = await Promise.all(this.#inUse.map((segment) => this.isLost(segment)))
    return this.#hasClosedLost || lost.includes(true)
  }

  /** Never rejects. */
  async isLost(segment: OpenSegment): Promise<boolean> {
    try {
      const named = await statOf(segment.path)
      segment.isLost =
        named === null
          ? !(await isHiddenByRename(segment.fd))
          : isReplaced(await promisify(fstat)(segment.fd, { bigint: true }), named)
    } catch {
      // A failed system call proves nothing.
    }
    // Meanwhile the log may have closed and deleted it, and another file may have got its descriptor.
    return segment.isLost && this.#byDescriptor.get(segment.fd) === segment
  }
}

/**
 * A file without links has no name, unless its file system counts no links at all. A file that was moved aside, or has a
 * hard link elsewhere, still has a name. Its copy is then told by the time of its creation.
 */
export function isReplaced(open: BigIntStats, named: BigIntStats): boolean {
  if (isSameFile(named, open)) return false
  return (open.nlink === 0n && named.nlink > 0n) || open.birthtimeNs !== named.birthtimeNs
}
