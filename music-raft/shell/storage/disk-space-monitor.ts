import { type Clock, systemClock } from '../../../common/clock.ts'
import type { DirectoryState } from '../../../common/disk/directory-guard.ts'
import { CodedError } from '../../../common/errors.ts'
import type { Logger } from '../../../common/process/logger.ts'
import type { Observer } from '../observer.ts'
import type { RaftStorage } from './raft-storage.ts'

const CHECK_MS = 500
/** Kept free in the log: a node that takes no more writes must still be able to store terms and votes. */
const RESERVE_BYTES = 1024 * 1024
/** A record takes less than this in addition to its command. */
const RECORD_BYTES = 64

type Space = Pick<RaftStorage, 'hasReserve' | 'tryReserve' | 'waitsForSpace'>

/**
 * Watches the free space for the log. While the disk is full, the node takes no writes, and a leader transfers
 * leadership. When there is room again, the node goes on without a restart.
 */
export class DiskSpaceMonitor implements Observer {
  readonly #storage: Space
  readonly #log: Logger
  readonly #fatal: (error: unknown) => void
  #full = false
  /**
   * Bytes of writes that were admitted while space was short and are not finished. They may not be in the log
   * yet.
   */
  #admittedBytes = 0
  readonly #clock: Clock
  readonly #directory: DirectoryState
  #checkAt = Number.NEGATIVE_INFINITY

  constructor(
    storage: Space,
    log: Logger,
    fatal: (error: unknown) => void,
    clock: Clock = systemClock,
    directory: DirectoryState = { isDisplaced: false },
  ) {
    this.#storage = storage
    this.#log = log
    this.#fatal = fatal
    this.#clock = clock
    this.#directory = directory
  }

  get isFull(): boolean {
    return this.#full
  }

  /** Polls the free space, unless it has just done so. */
  ticked(): void {
    if (this.#clock.now() < this.#checkAt) return
    this.#checkAt = this.#clock.now() + CHECK_MS
    if (this.#full || !this.#storage.hasReserve(Number.POSITIVE_INFINITY)) void this.#probe()
  }

  /**
   * Runs a write of this many bytes if there is room for it. The check every half second is not enough: between two
   * checks, clients may send more than the reserve. Then the log would wait for space, and the leader would lose its
   * leadership. Rejects with CodedError DISK_FULL, or like `run`.
   */
  admit<T>(bytes: number, run: () => Promise<T>): Promise<T> {
    // Nearly always a whole empty segment is ready.
    const hasSpareSegment = this.#storage.hasReserve(Number.POSITIVE_INFINITY)
    return hasSpareSegment && !this.#full ? run() : this.#admitIfRoom(bytes + RECORD_BYTES, run)
  }

  async #admitIfRoom<T>(bytes: number, run: () => Promise<T>): Promise<T> {
    if (!this.#full && !this.#hasRoomFor(bytes)) await this.#probe(bytes)
    if (this.#directory.isDisplaced) throw new CodedError('DATA_DIR_LOST')
    // Other writes may have taken the room meanwhile.
    if (!this.#full && !this.#hasRoomFor(bytes)) this.#setFull(true)
    if (this.#full) throw new CodedError('DISK_FULL')
    this.#admittedBytes += bytes
    try {
      return await run()
    } finally {
      this.#admittedBytes -= bytes
    }
  }

  #hasRoomFor(bytes: number): boolean {
    return this.#storage.hasReserve(RESERVE_BYTES + this.#admittedBytes + bytes)
  }

  /** A full disk counts as full until it has room for a new segment. */
  async #probe(bytes = 0): Promise<void> {
    const storage = this.#storage
    try {
      const room = (!this.#full && this.#hasRoomFor(bytes)) || (await storage.tryReserve())
      // A displaced directory gets no new segment, however much room there is.
      if (!this.#directory.isDisplaced) this.#setFull(!room || storage.waitsForSpace)
    } catch (error) {
      this.#fatal(error)
    }
  }

  #setFull(full: boolean): void {
    if (full === this.#full) return
    this.#full = full
    if (full) this.#log.error('the disk is full: no writes are taken until space is free')
    else this.#log.info('the disk has room again: writes are taken')
  }
}
