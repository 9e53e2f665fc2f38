import assert from 'node:assert/strict'
import { type FileSystem, nodeFileSystem, writeAll } from '../disk/file-system.ts'
import {
  BatchTooLarge,
  DirectoryNotLocked,
  DiskFull,
  isOutOfSpace,
  StorageFailure,
  toStorageError,
} from '../disk/storage-errors.ts'
import { batchBytes, encodeFrame, FRAME_OVERHEAD_BYTES, type FrameKind } from './frame.ts'
import {
  type ActiveSegment,
  activateSegment,
  type OpenedLog,
  openSegments,
  type Segment,
} from './opening.ts'
import {
  installSegment,
  largestFrame,
  MARKERS_RESERVE_BYTES,
  MAX_SEGMENT_BYTES,
  preallocate,
  randomKey,
  roundCapacity,
  SEGMENT_HEADER_BYTES,
  SPARE_NAME,
} from './segment.ts'

const DEFAULT_SEGMENT_BYTES = 16 << 20

export interface RecordLogOptions {
  /** An existing directory that only this log uses. */
  readonly directory: string
  /** Size of a segment file; rounded up to a multiple of 512. Default 16 MiB, at most 64 MiB. */
  readonly segmentBytes?: number
  /** Sequence number of the first record of a log that does not exist yet. Default 1. */
  readonly firstSequence?: number
  /** Called while the log is opened, for every record that it has, in order. The callback may keep the bytes. */
  readonly onRecord: (sequence: number, record: Uint8Array) => void
  readonly fileSystem?: FileSystem
  /** False: opening preallocates no spare segment. For a log that is written once, beside data that need the room. */
  readonly keepsSpare?: boolean | undefined
}

interface Spare {
  readonly fd: number
  readonly capacity: number
}

/**
 * A write-ahead log (WAL) that survives crashes and power failures. A record can be any bytes. The records are in
 * segments: fixed-size files that are preallocated with zeros.
 *
 * - A batch of records takes one forced write. This is a synchronous write (O_DSYNC): it returns when the bytes are
 *   durable, and not only in the page cache. A batch is atomic: after a crash, the log has all of it or none. If
 *   `append` has resolved, it has the batch. Records are numbered from 1, and no number is used twice.
 * - All writes run in the thread pool. So a process whose disk hangs still answers, and can report that.
 * - After a failed write or fsync, that call and all later ones reject. A later fsync may succeed although earlier
 *   bytes are lost, so the log must not be used any more.
 * - The next segment is preallocated in the background. It is also the reserve for a full disk: while `hasReserve` is
 *   false, callers reject new work and call `tryReserve` periodically. When there is space again they resume, without a
 *   restart.
 */
export class RecordLog implements AsyncDisposable {
  readonly #fs: FileSystem
  readonly #directory: { readonly path: string; readonly fd: number }
  readonly #capacity: number
  readonly #sealed: Segment[]
  #active: ActiveSegment
  #nextSequence: number
  #spare: Spare | null = null
  /** The next segment, if it is complete but there was no space to seal the active one. */
  #next: ActiveSegment | null = null
  #reserving: Promise<boolean> | null = null
  /** Why the last attempt made no spare segment, if space was not the reason. */
  #notLocked: DirectoryNotLocked | null = null
  #dropping: Promise<void> = Promise.resolve()
  #closing: Promise<void> | null = null
  #failure: Error | null = null
  #isAppending = false
  /** The current append has taken the spare as its segment. */
  #hasTakenSpare = false
  #hasCloseMarker: boolean
  #forcedWrites = 0
  #buffer: Buffer = Buffer.alloc(0)

  private constructor(fs: FileSystem, capacity: number, opened: OpenedLog) {
    this.#fs = fs
    this.#capacity = capacity
    this.#directory = opened.directory
    this.#sealed = opened.sealed
    this.#active = opened.active
    this.#nextSequence = opened.nextSequence
    this.#hasCloseMarker = opened.isClosed
  }

  /**
   * Replays the log, and makes it ready for more records. Creates it if the directory has none. Rejects with
   * `CorruptLog` (nothing was changed, and records that `onRecord` got must not be used), `DiskFull` (only if the log
   * is new) or `StorageFailure`.
   */
  static async open(options: RecordLogOptions): Promise<RecordLog> {
    const { directory, onRecord, firstSequence = 1, fileSystem: fs = nodeFileSystem } = options
    const capacity = roundCapacity(options.segmentBytes ?? DEFAULT_SEGMENT_BYTES)
    assert(largestFrame(capacity) > 0, `segments of ${capacity} bytes hold nothing`)
    assert(capacity <= MAX_SEGMENT_BYTES, `segments of ${capacity} bytes are too large`)
    try {
      const opened = await openSegments(fs, { directory, capacity, firstSequence, onRecord })
      const log = new RecordLog(fs, capacity, opened)
      if (options.keepsSpare !== false) log.#reserveInBackground()
      return log
    } catch (error) {
      throw toStorageError(error, `opening the log in ${directory}`)
    }
  }

  /** The sequence number of the next record. */
  get nextSequence(): number {
    return this.#nextSequence
  }

  /** The sequence number of the first record in the log; `nextSequence` if there is none. */
  get firstSequence(): number {
    return (this.#sealed[0] ?? this.#active).firstSequence
  }

  /** Bytes in use, without the zeros that are still to be overwritten. */
  get sizeInBytes(): number {
    return this.#sealed.reduce((sum, segment) => sum + segment.end, this.#active.end)
  }

  /** How many forced writes there have been since the log was opened. */
  get forcedWrites(): number {
    return this.#forcedWrites
  }

  /** Why the log cannot be used any more; null: it can. */
  get failure(): Error | null {
    return this.#failure
  }

  /** The largest batch that `append` accepts. Each record counts with its bytes plus 4. */
  get maxBatchBytes(): number {
    return largestFrame(this.#capacity) - FRAME_OVERHEAD_BYTES
  }

  /**
   * Appends a batch of records. Resolves when it is durable. Only one call at a time is allowed. Rejects with
   * `BatchTooLarge` (nothing was written), `DiskFull` (the same batch can be appended again when there is space) or
   * `StorageFailure` (only a restart shows whether the batch is there).
   */
  async append(records: readonly Uint8Array[]): Promise<{ first: number; last: number }> {
    assert(!this.#isAppending, 'one append at a time')
    assert(records.length > 0, 'a batch has at least one record')
    this.#isAppending = true
    try {
      this.#assertUsable()
      const length = batchBytes(records)
      if (length > largestFrame(this.#capacity)) {
        const limit = `a segment of ${this.#capacity} bytes takes`
        throw new BatchTooLarge(`the batch takes ${length} bytes, more than ${limit}.`)
      }
      if (length > this.#freeBytes || this.#next !== null) await this.#rotate()
      try {
        await this.#write('batch', records)
      } catch (error) {
        if (!(error instanceof DiskFull) || !(await this.#releaseSpare())) throw error
        await this.#write('batch', records)
      }
      const first = this.#nextSequence
      this.#nextSequence += records.length
      return { first, last: this.#nextSequence - 1 }
    } finally {
      this.#isAppending = false
      this.#hasTakenSpare = false
    }
  }

  /** Bytes that can still be appended without allocating disk space. */
  bytesLeft(): number {
    return Math.max(0, this.#freeBytes) + (this.#spare ? largestFrame(this.#spare.capacity) : 0)
  }

  /** Whether a spare segment exists, or the active one has room for this many bytes. */
  hasReserve(bytes: number): boolean {
    // During a rotation the old segment is still the active one, although the room is in the new one.
    const freeBytes = this.#hasTakenSpare ? largestFrame(this.#capacity) : this.#freeBytes
    return this.#spare !== null || freeBytes >= bytes
  }

  /**
   * Makes sure that there is a spare segment. Resolves with false if the disk is full, or if the log is being closed.
   * Rejects with `StorageFailure`.
   */
  tryReserve(): Promise<boolean> {
    if (this.#spare) return Promise.resolve(true)
    this.#reserving ??= this.#reserve().finally(() => {
      this.#reserving = null
    })
    return this.#reserving
  }

  /**
   * Truncates the prefix of the log: deletes the segments that only have records before `sequence`, oldest first, but
   * not the active one. Each removal is fsynced before the next one, so that a crash leaves no gap. The newest
   * `kept` of those segments stay.
   */
  dropBefore(sequence: number, kept = 0): Promise<void> {
    const dropped = this.#dropping.then(() => this.#drop(sequence, kept))
    this.#dropping = dropped.catch(() => undefined)
    return dropped
  }

  /** Writes the clean-shutdown marker and closes the files. No append may be in flight. */
  close(): Promise<void> {
    assert(!this.#isAppending, 'close waits for no append')
    this.#closing ??= this.#close()
    return this.#closing
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  /** Bytes that a batch can take in the active segment. */
  get #freeBytes(): number {
    return this.#active.header.capacity - this.#active.end - MARKERS_RESERVE_BYTES
  }

  #assertUsable(): void {
    if (this.#failure) throw this.#failure
    assert(this.#closing === null, 'the log is closed')
  }

  /** Records the failure. The log is fail-stop: from now on the log writes nothing. */
  #fail(error: unknown, operation: string): Error {
    const found = toStorageError(error, `${operation} in ${this.#directory.path}`)
    // If the disk became full during this operation, the write may be partial. So the log cannot be used any more.
    const isFull = found instanceof DiskFull
    this.#failure ??= isFull ? new StorageFailure(found.message, { cause: error }) : found
    return this.#failure
  }

  async #write(kind: FrameKind, records: readonly Uint8Array[]): Promise<void> {
    const active = this.#active
    const needed = batchBytes(records)
    if (needed > this.#buffer.byteLength)
      this.#buffer = Buffer.alloc(Math.min(needed * 2, this.#capacity))
    const frame = { kind, position: active.end, first: this.#nextSequence, records }
    const length = encodeFrame(this.#buffer, active.header.key, frame)
    // A write that failed with ENOSPC may have left bytes here. First they are overwritten with zeros, in a write of
    // its own. Otherwise a crash could leave a mixture of two batches, which recovery would take for corruption.
    if (active.dirtyEnd > active.end) await this.#force(Buffer.alloc(active.dirtyEnd - active.end))
    await this.#force(this.#buffer.subarray(0, length))
    active.end += length
    this.#forcedWrites++
    this.#hasCloseMarker = kind === 'close'
  }

  /** Writes after the last batch. */
  async #force(bytes: Uint8Array): Promise<void> {
    const active = this.#active
    active.dirtyEnd = Math.max(active.dirtyEnd, active.end + bytes.byteLength)
    try {
      await writeAll(this.#fs, active.fd, bytes, active.end)
    } catch (error) {
      if (isOutOfSpace(error)) throw toStorageError(error, `writing to ${active.path}`)
      throw this.#fail(error, 'writing to the log')
    }
    active.dirtyEnd = active.end
  }

  /**
   * Removes the spare segment to make room. Btrfs and ZFS are copy-on-write, so they need space even to overwrite
   * preallocated zeros. Returns false if there is no spare segment.
   */
  async #releaseSpare(): Promise<boolean> {
    await this.#reserving?.catch(() => undefined)
    const spare = this.#spare
    if (spare === null) return false
    this.#spare = null
    try {
      await this.#fs.close(spare.fd)
      await this.#fs.remove(`${this.#directory.path}/${SPARE_NAME}`)
      return true
    } catch (error) {
      throw this.#fail(error, 'removing the spare log segment')
    }
  }

  /**
   * Rotates to the next segment: makes it durable, then writes the seal of the old one, then switches. So after a crash
   * at any point, it is clear which segment is the last.
   */
  async #rotate(): Promise<void> {
    const next = this.#next ?? (await this.#installNext())
    this.#next = next
    try {
      await this.#write('seal', [])
      await this.#fs.close(this.#active.fd)
    } catch (error) {
      throw error instanceof DiskFull ? error : this.#fail(error, 'starting a log segment')
    }
    this.#next = null
    const { path, firstSequence, end } = this.#active
    this.#sealed.push({ path, firstSequence, end })
    this.#active = next
    this.#reserveInBackground()
  }

  /** Installs the spare as the next segment. Rejects with `DiskFull` if there is none, or no room for its header. */
  async #installNext(): Promise<ActiveSegment> {
    const spare = (await this.tryReserve()) ? this.#spare : null
    if (spare === null) {
      throw (
        this.#notLocked ??
        new DiskFull(`no space for another log segment in ${this.#directory.path}.`)
      )
    }
    const header = {
      key: randomKey(),
      number: this.#active.header.number + 1,
      firstSequence: this.#nextSequence,
      capacity: spare.capacity,
    }
    try {
      await installSegment(this.#fs, this.#directory, spare.fd, header)
    } catch (error) {
      // Btrfs and ZFS need space even to overwrite. The file is still the spare then.
      if (isOutOfSpace(error)) throw toStorageError(error, 'writing the header of a log segment')
      throw this.#fail(error, 'starting a log segment')
    }
    // Not earlier: while the file still has the name of the spare, a new spare would overwrite it.
    this.#spare = null
    this.#hasTakenSpare = true
    return activateSegment(this.#fs, this.#directory.path, spare.fd, header).catch(
      (error: unknown) => {
        throw this.#fail(error, 'opening a log segment')
      },
    )
  }

  #reserveInBackground(): void {
    this.tryReserve().catch(() => undefined) // the failure is recorded, and the next append reports it
  }

  async #reserve(): Promise<boolean> {
    this.#assertUsable()
    const path = `${this.#directory.path}/${SPARE_NAME}`
    const isWanted = (): boolean => this.#closing === null
    try {
      const fd = await preallocate(this.#fs, path, this.#capacity, isWanted)
      if (fd !== null) this.#spare = { fd, capacity: this.#capacity }
      return fd !== null
    } catch (error) {
      this.#notLocked = error instanceof DirectoryNotLocked ? error : null
      if (isOutOfSpace(error)) return false
      throw this.#fail(error, 'preallocating a log segment')
    }
  }

  async #drop(sequence: number, kept: number): Promise<void> {
    if (this.#closing !== null) return // the segments are deleted after the next start
    this.#assertUsable()
    const successors = [...this.#sealed, this.#active].slice(1)
    const unneeded = successors.filter((next) => next.firstSequence <= sequence).length
    for (const oldest of this.#sealed.slice(0, Math.max(0, unneeded - kept))) {
      try {
        await this.#fs.remove(oldest.path)
        await this.#fs.sync(this.#directory.fd)
      } catch (error) {
        if (error instanceof DirectoryNotLocked) return // the next call deletes it
        throw this.#fail(error, 'deleting a log segment')
      }
      this.#sealed.shift()
    }
  }

  async #close(): Promise<void> {
    await this.#dropping
    await this.#reserving?.catch(() => undefined)
    const isEmpty = this.#active.end === SEGMENT_HEADER_BYTES
    try {
      if (!this.#failure && !this.#hasCloseMarker && !isEmpty) await this.#write('close', [])
    } catch (error) {
      if (!(error instanceof DiskFull)) throw error // recovery does not need the marker
    } finally {
      const files = [this.#active, this.#directory, this.#spare, this.#next]
      for (const file of files) {
        if (file !== null) await this.#fs.close(file.fd).catch(() => undefined)
      }
    }
  }
}
