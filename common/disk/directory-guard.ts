import type { BigIntStats } from 'node:fs'
import { readFile, stat } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import type { FileSystem } from './file-system.ts'
import { IDENTITY_FILE, readDiskId } from './identity.ts'
import { isInUse, LOCK_FILE } from './in-use.ts'
import { DirectoryNotLocked, StorageFailure } from './storage-errors.ts'

/** The lock file that this process holds. */
export interface HeldLock {
  readonly file: BigIntStats
  /** What this process has written into it. */
  readonly signature: string
}

/**
 * Keeps a process from changing any directory but the one that it has locked. A mount, a move or a copy can put another
 * one at its path, and Node.js cannot name a file relative to an open directory. So the path is examined before each
 * change:
 *
 * | at the path is | the change |
 * |---|---|
 * | the locked directory | is made |
 * | another disk's id | fails with `StorageFailure`, and the node ends |
 * | another directory without such an id, as a copy of its own | fails like on a full disk, so the node keeps its memory |
 * | no folder for the file, or an unreadable one | is tried, and fails with the error of the operating system |
 */
export class DirectoryGuard {
  readonly #path: string
  readonly #lock: HeldLock
  readonly #directory: BigIntStats
  /** Empty until a new disk has got its identity. */
  #diskIds: readonly string[]
  /** The version of `identity.json` at the last full check, if that was passed. */
  #passedVersion: string | null = null
  #onForeignDisk: (error: StorageFailure) => void = () => undefined
  #isReleased = false

  private constructor(
    path: string,
    lock: HeldLock,
    directory: BigIntStats,
    ids: readonly string[],
  ) {
    this.#path = path
    this.#lock = lock
    this.#directory = directory
    this.#diskIds = ids
  }

  /** For a directory that has just been locked. */
  static async open(path: string, lock: HeldLock): Promise<DirectoryGuard> {
    return new DirectoryGuard(path, lock, await stat(path, { bigint: true }), await diskIdsIn(path))
  }

  /** `listener` also hears of changes whose errors are ignored, such as the removal of a picture. */
  onForeignDisk(listener: (error: StorageFailure) => void): void {
    this.#onForeignDisk = listener
  }

  /** The lock is given up, so no change is allowed any more. */
  release(): void {
    this.#isReleased = true
  }

  /** Rejects if the file at this path must not be created, replaced or deleted now. */
  async check(file: string): Promise<void> {
    const found = await this.#examine()
    if (this.#isReleased) throw new StorageFailure(`${this.#path} is no longer locked`)
    if (found === 'foreign') {
      const error = new StorageFailure(
        `another disk has taken the place of ${this.#path} while the node ran`,
      )
      this.#onForeignDisk(error)
      throw error
    }
    // With the dot, `stat` needs the right to enter the folder.
    if (found === 'unlocked' && (await statOf(`${dirname(file)}/.`)) !== null) {
      throw new DirectoryNotLocked(
        `${this.#path} is not the directory that this process has locked`,
      )
    }
  }

  /** Whether the path no longer leads to the locked directory. */
  async isDisplaced(): Promise<boolean> {
    return (await this.#examine()) !== 'own'
  }

  /** `fs`, with a check before each call that can change something by its path. */
  protect(fs: FileSystem): FileSystem {
    const checked = <T>(path: string, change: () => Promise<T>): Promise<T> =>
      this.check(path).then(change)
    return {
      makeDirectory: (path) => checked(path, () => fs.makeDirectory(path)),
      rename: (from, to) => checked(to, () => fs.rename(from, to)),
      remove: (path) => checked(path, () => fs.remove(path)),
      open: (path, mode) =>
        mode === 'read' || mode === 'directory'
          ? fs.open(path, mode)
          : checked(path, () => fs.open(path, mode)),
      list: fs.list.bind(fs),
      read: fs.read.bind(fs),
      readAt: fs.readAt.bind(fs),
      write: fs.write.bind(fs),
      sync: fs.sync.bind(fs),
      close: fs.close.bind(fs),
      freeBytes: fs.freeBytes.bind(fs),
    }
  }

  async #examine(): Promise<'own' | 'foreign' | 'unlocked'> {
    // A participant asks for every picture. While its identity is the same, unchanged file, one `stat` is enough.
    const identity = await statOf(join(this.#path, IDENTITY_FILE))
    const version =
      identity && `${identity.dev} ${identity.ino} ${identity.ctimeNs} ${identity.size}`
    if (version !== null && version === this.#passedVersion) return 'own'
    // The ids come first, so that a new disk never adopts those of a directory that arrives between the two.
    const ids = await diskIdsIn(this.#path)
    const hasLock = await this.#hasLock()
    if (hasLock && this.#diskIds.length === 0) this.#diskIds = ids
    if (ids.some((id) => !this.#diskIds.includes(id))) return 'foreign'
    if (!hasLock) return 'unlocked'
    this.#passedVersion = ids.length === 0 ? null : version
    return 'own'
  }

  /** An equal inode number proves it. Another number proves nothing, because some file systems change them. */
  async #hasLock(): Promise<boolean> {
    const path = join(this.#path, LOCK_FILE)
    const found = await statOf(path)
    if (found === null) return isSameFile(await statOf(this.#path), this.#directory)
    if (isSameFile(found, this.#lock.file)) return true
    return (await textOf(path)) === this.#lock.signature && (await isInUse(this.#path))
  }
}

/** The identity of a picture node is in the directory itself, that of a Raft node in the folder that `current` names. */
async function diskIdsIn(directory: string): Promise<readonly string[]> {
  const current = (await textOf(join(directory, 'current'))).trim()
  const folders = /^data-\d+$/.test(current) ? [directory, join(directory, current)] : [directory]
  return (await Promise.all(folders.map(readDiskId))).filter((id) => id !== null)
}

function isSameFile(found: BigIntStats | null, known: BigIntStats): boolean {
  return found?.dev === known.dev && found.ino === known.ino
}

function statOf(path: string): Promise<BigIntStats | null> {
  return stat(path, { bigint: true }).catch(() => null)
}

function textOf(path: string): Promise<string> {
  return readFile(path, 'utf8').catch(() => '')
}
