import type { BigIntStats } from 'node:fs'
import { readFile, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { isSameFile, statOf } from './file-stats.ts'
import { IDENTITY_FILE, readDiskId } from './identity.ts'
import { isLockHeld, LOCK_FILE } from './in-use.ts'
import type { OpenSegments } from './open-segments.ts'

/** The lock file that this process holds. */
export interface HeldLock {
  readonly file: BigIntStats
  /** What this process has written into it. */
  readonly signature: string
}

/**
 * What is at the path. `foreign`: another disk's id. `displaced`: nothing, another directory without such an id, or the
 * locked one without its open log. `unknown`: a system call has failed, for example for lack of descriptors.
 */
export type Finding = 'own' | 'foreign' | 'displaced' | 'unknown'

/** Recognizes the directory that this process has locked. */
export class LockedDirectory {
  readonly path: string
  readonly #lock: HeldLock
  readonly #directory: BigIntStats
  /** Empty until a new disk has got its identity. */
  #diskIds: readonly string[]
  /** The version of `identity.json` at the last full check, if that was passed. */
  #passedVersion: string | null = null
  #segments: OpenSegments | null = null

  private constructor(
    path: string,
    lock: HeldLock,
    directory: BigIntStats,
    ids: readonly string[],
  ) {
    this.path = path
    this.#lock = lock
    this.#directory = directory
    this.#diskIds = ids
  }

  static async open(path: string, lock: HeldLock): Promise<LockedDirectory> {
    const directory = await stat(path, { bigint: true })
    return new LockedDirectory(path, lock, directory, await diskIdsIn(path))
  }

  /** A directory can stay while it is emptied, or while its files are replaced. Then only the log shows it. */
  expect(segments: OpenSegments): void {
    this.#segments = segments
  }

  /** Never rejects. */
  async examine({ thorough }: { readonly thorough: boolean }): Promise<Finding> {
    try {
      // A participant asks for every picture. While its identity is the same, unchanged file, one `stat` is enough.
      const identity = await statOf(join(this.path, IDENTITY_FILE))
      const version =
        identity && `${identity.dev} ${identity.ino} ${identity.ctimeNs} ${identity.size}`
      if (!thorough && version !== null && version === this.#passedVersion) return 'own'
      // The ids come first, so that a new disk never adopts those of a directory that arrives between the two.
      const ids = await diskIdsIn(this.path)
      const hasLock = await this.#hasLock()
      if (hasLock && this.#diskIds.length === 0) this.#diskIds = ids
      const isForeign = ids.some((id) => !this.#diskIds.includes(id))
      const isOwn = !isForeign && hasLock && !(await this.#segments?.isAnyLost())
      this.#passedVersion = isOwn && ids.length > 0 ? version : null
      if (isForeign) return 'foreign'
      return isOwn ? 'own' : 'displaced'
    } catch {
      return 'unknown'
    }
  }

  async #hasLock(): Promise<boolean> {
    const path = join(this.path, LOCK_FILE)
    const found = await statOf(path)
    if (found === null) return isSameFile(await statOf(this.path), this.#directory)
    if (isSameFile(found, this.#lock.file)) return true
    if ((await readFile(path, 'utf8')) !== this.#lock.signature) return false
    const isHeld = await isLockHeld(this.path)
    if (isHeld === null) throw new Error(`${path} cannot be opened`)
    return isHeld
  }
}

/** The identity of a picture node is in the directory itself, that of a Raft node in the folder that `current` names. */
async function diskIdsIn(directory: string): Promise<readonly string[]> {
  const current = (await readFile(join(directory, 'current'), 'utf8').catch(() => '')).trim()
  const folders = /^data-\d+$/.test(current) ? [directory, join(directory, current)] : [directory]
  return (await Promise.all(folders.map(readDiskId))).filter((id) => id !== null)
}
