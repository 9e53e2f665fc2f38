import { createHash, randomUUID } from 'node:crypto'
import { type FileHandle, link, mkdir, open, opendir, readdir, unlink } from 'node:fs/promises'
import { join } from 'node:path'
import { AdmissionQueue } from '../../../common/admission-queue.ts'
import type { DirectoryGuard } from '../../../common/disk/directory-guard.ts'
import { syncDirectory } from '../../../common/disk/durable-file.ts'
import { type FreeSpace, freeSpaceIfExists } from '../../../common/disk/free-space.ts'
import type { StallDetector } from '../../../common/disk/stall-detector.ts'
import {
  DirectoryNotLocked,
  DiskFull,
  errnoOf,
  isOutOfFiles,
  TooManyOpenFiles,
  toStorageError,
} from '../../../common/disk/storage-errors.ts'
import { CodedError } from '../../../common/errors.ts'
import type { Staged } from '../../protocol/resource.ts'

/** At most this many files wait to be removed. The others go to the thread pool at once, which slows down new requests. */
const MAX_WAITING = 1000

/** A large file is fsynced in steps of this size. So a slow disk shows progress, and a vote never waits for a whole file. */
const SYNC_EVERY_BYTES = 1024 * 1024

/** A process has four threads for its files. On a slow disk, syncs must leave some for the vote log and for reads. */
const syncs = new AdmissionQueue({ capacity: 2 })

type DiskWatcher = Pick<StallDetector, 'watch'>
type Guard = Pick<DirectoryGuard, 'check' | 'unlessGone'>

/**
 * The bytes of the pictures, each in a file of its own. A file gets a random name, is written once and never
 * changes. Only the vote log says which picture it belongs to. So a crash can leave files that belong to nothing,
 * which the next start removes, but never half a picture.
 */
export class BlobStore {
  /** It must hear of all work on the files. */
  readonly disk: DiskWatcher
  readonly #folder: string
  readonly #guard: Guard
  /** The files that a reading has found damaged. */
  readonly damaged = new Set<string>()
  /** The number of files that have to be removed. */
  #removals = 0
  /** Settles when the last of them is gone. */
  #removed: Promise<void> = Promise.resolve()

  private constructor(folder: string, disk: DiskWatcher, guard: Guard) {
    this.#guard = guard
    this.disk = disk
    this.#folder = folder
  }

  static async open(
    dataDirectory: string,
    disk: DiskWatcher = { watch: (_kind, work) => work },
    guard: Guard = { check: async () => undefined, unlessGone: (work) => work },
  ): Promise<BlobStore> {
    const folder = join(dataDirectory, 'pictures')
    try {
      await guard.check(folder)
      await mkdir(folder, { recursive: true })
      await syncDirectory(dataDirectory)
    } catch (error) {
      throw toStorageError(error, `opening ${folder}`)
    }
    return new BlobStore(folder, disk, guard)
  }

  /**
   * Stores bytes. They are durable when the promise resolves. Rejects with CodedError PICTURE_TOO_LARGE,
   * EMPTY_PICTURE, DISK_FULL, DATA_DIR_LOST or OVERLOADED, with what `chunks` throws, or with StorageFailure. Then no file is left.
   */
  async receive(chunks: AsyncIterable<Uint8Array>, maxBytes: number): Promise<Staged> {
    const blob = newBlobName()
    const path = this.#path(blob)
    // Pictures that were deleted a moment ago may still take the space that this one needs. Wait until they are gone.
    await this.removed()
    try {
      const { size, sha256 } = await writeNew(path, chunks, maxBytes, this.disk, this.#guard)
      if (size === 0) throw new CodedError('EMPTY_PICTURE')
      await this.sync()
      return { blob, size, sha256 }
    } catch (error) {
      await this.#unlink(path).catch(() => undefined)
      if (error instanceof DirectoryNotLocked) throw new CodedError('DATA_DIR_LOST')
      if (error instanceof DiskFull) throw new CodedError('DISK_FULL')
      throw error instanceof TooManyOpenFiles ? new CodedError('OVERLOADED') : error
    }
  }

  /** Does one forced write, as a vote does, unless the disk has no room for it. Rejects with StorageFailure. */
  async tryWrite(): Promise<void> {
    const blob = newBlobName()
    try {
      // Like a vote, it needs no permit.
      await writeNew(this.#path(blob), [Uint8Array.of(0)], 1, this.disk, this.#guard, (sync) =>
        sync(),
      )
    } catch (error) {
      if (!(error instanceof DiskFull || error instanceof TooManyOpenFiles)) throw error
    } finally {
      this.remove(blob).catch(() => undefined) // the next start removes it
    }
  }

  /** Adds a file of the same disk by a hard link, which takes no space. It is durable after `sync`. Null: that failed. */
  async link(path: string): Promise<string | null> {
    const blob = newBlobName()
    return link(path, this.#path(blob)).then(
      () => blob,
      () => null,
    )
  }

  sync(): Promise<void> {
    return withStorageErrors(
      this.#folder,
      withPermit(() =>
        this.disk.watch('sync', this.#guard.unlessGone(syncDirectory(this.#folder))),
      ),
    )
  }

  /** Opens a file for reading. Null: there is no such file. */
  async read(blob: string): Promise<FileHandle | null> {
    try {
      return await this.disk.watch('read', open(this.#path(blob), 'r'))
    } catch (error) {
      if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return null
      throw new CodedError(isOutOfFiles(error) ? 'OVERLOADED' : 'DAMAGED_PICTURE')
    }
  }

  /** Removes a file if it is there. Resolves when it and all files before it are gone. */
  async remove(blob: string): Promise<void> {
    const path = this.#path(blob)
    this.damaged.delete(blob)
    this.#removed = this.#removeAfter(this.removed(), path)
    return this.disk.watch('write', this.#removed)
  }

  /** Files are removed one by one, so that other work on the disk finds a free thread. */
  async #removeAfter(earlier: Promise<void>, path: string): Promise<void> {
    this.#removals += 1
    try {
      if (this.#removals <= MAX_WAITING) await earlier
      await this.#unlink(path)
    } finally {
      this.#removals -= 1
      await earlier
    }
  }

  async #unlink(path: string): Promise<void> {
    await this.#guard.check(path)
    await unlink(path).catch((error: unknown) => {
      if (errnoOf(error) !== 'ENOENT') throw error
    })
  }

  /** Resolves when all files that had to be removed are gone. */
  async removed(): Promise<void> {
    await this.#removed.catch(() => undefined) // whoever removes a file hears of the error
  }

  /** How much of the disk is free. Null: the folder is gone. */
  freeSpace(): Promise<FreeSpace | null> {
    return this.disk.watch('read', freeSpaceIfExists(this.#folder))
  }

  async isEmpty(): Promise<boolean> {
    return (await readdir(this.#folder)).length === 0
  }

  /** Those of these files that are not there, or are known to be damaged. */
  async unsound(needed: Set<string>): Promise<ReadonlySet<string>> {
    for await (const { name } of await opendir(this.#folder, { bufferSize: 1000 })) {
      if (!this.damaged.has(name)) needed.delete(name)
    }
    return needed
  }

  /** Removes all files except those that are needed. `missing` are the needed ones that are not there. */
  async sweep(
    needed: Iterable<string>,
  ): Promise<{ removed: number; missing: ReadonlySet<string> }> {
    const missing = new Set(needed)
    const orphans: string[] = []
    // The names are read one after the other, because a list of a million names would take much memory.
    for await (const { name } of await opendir(this.#folder, { bufferSize: 1000 })) {
      if (!missing.delete(name)) orphans.push(name)
    }
    for (const name of orphans) await this.remove(name)
    return { removed: orphans.length, missing }
  }

  #path(blob: string): string {
    return join(this.#folder, blob)
  }
}

function newBlobName(): string {
  return createHash('sha256').update(randomUUID()).digest('hex')
}

async function writeNew(
  path: string,
  chunks: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  maxBytes: number,
  disk: DiskWatcher,
  guard: Guard,
  inTurn = withPermit,
) {
  const hash = createHash('sha256')
  let size = 0
  let synced = 0
  const created = guard.check(path).then(() => guard.unlessGone(open(path, 'wx', 0o600)))
  const file = await withStorageErrors(path, disk.watch('write', created))
  const sync = () =>
    withStorageErrors(
      path,
      inTurn(() => disk.watch('sync', file.sync())),
    )
  try {
    for await (const chunk of chunks) {
      if (size - synced >= SYNC_EVERY_BYTES) {
        await sync()
        synced = size
      }
      size += chunk.byteLength
      if (size > maxBytes) throw new CodedError('PICTURE_TOO_LARGE', `at most ${maxBytes} bytes`)
      hash.update(chunk)
      await withStorageErrors(path, disk.watch('write', file.writeFile(chunk)))
    }
    await sync()
  } finally {
    await disk.watch('write', file.close())
  }
  return { size, sha256: hash.digest('hex') }
}

/** A permit covers one sync, so a slow sender holds none. */
async function withPermit(sync: () => Promise<void>): Promise<void> {
  const ticket = syncs.enter()
  await ticket.admitted
  await sync().finally(() => ticket.release())
}

/** Turns errors of the disk into DiskFull or StorageFailure. */
async function withStorageErrors<T>(path: string, work: Promise<T>): Promise<T> {
  try {
    return await work
  } catch (error) {
    throw toStorageError(error, `writing ${path}`)
  }
}
