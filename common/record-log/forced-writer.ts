import { performance } from 'node:perf_hooks'
import { type FileSystem, writeAll } from '../disk/file-system.ts'
import { StorageFailure } from '../disk/storage-errors.ts'

const BLOCKING_LIMIT_BYTES = 64 << 10
const SLOW_MS = 2
/** A node whose writes are further apart has CPU time to spare. */
const BUSY_GAP_MS = 25
const WEIGHT = 1 / 8

/** How a batch is written to the disk. Music nodes use `adaptive`, all others `threaded`. `blocking` is for tests. */
export type WriteMode = 'adaptive' | 'blocking' | 'threaded'

export interface ForcedWriterOptions {
  readonly writeMode?: WriteMode
  /** The largest batch that may block the event loop, bytes (65536). */
  readonly blockingLimitBytes?: number
  /** A clock in milliseconds, which a test can replace. */
  readonly now?: () => number
}

/**
 * Decides how a batch is written. A write that blocks the process takes half the CPU time of one in the thread pool,
 * and is done sooner. But the process does nothing else meanwhile, not even send heartbeats. So only small batches are
 * written like this, and only while one follows the other at once and the disk is fast, as a moving average of the write
 * latency shows. When the disk stalls just then, one write blocks the process, and the next ones are done in the thread
 * pool until the disk is fast again.
 */
export class ForcedWriter {
  readonly #fs: FileSystem
  readonly #mode: WriteMode
  readonly #limit: number
  readonly #now: () => number
  /** The latency of a small forced write: a moving average. */
  #averageMs = 0
  #lastEnd = Number.NEGATIVE_INFINITY

  constructor(fs: FileSystem, options: ForcedWriterOptions = {}) {
    this.#fs = fs
    this.#mode = options.writeMode ?? 'adaptive'
    this.#limit = options.blockingLimitBytes ?? BLOCKING_LIMIT_BYTES
    this.#now = options.now ?? (() => performance.now())
  }

  /** Resolves when `bytes` are durable. `fd` must be open for forced (synchronous) writes. */
  async write(fd: number, bytes: Uint8Array, position: number): Promise<void> {
    const isSmall = bytes.byteLength <= this.#limit
    const start = this.#now()
    const isWorthIt = isSmall && this.#averageMs < SLOW_MS && start - this.#lastEnd < BUSY_GAP_MS
    const blocks = this.#mode === 'blocking' || (this.#mode === 'adaptive' && isWorthIt)
    if (blocks) this.#writeBlocking(fd, bytes, position)
    else await writeAll(this.#fs, fd, bytes, position)
    this.#lastEnd = this.#now()
    if (isSmall) this.#averageMs += (this.#lastEnd - start - this.#averageMs) * WEIGHT
  }

  /** Writes all of `bytes`, and blocks the process meanwhile. */
  #writeBlocking(fd: number, bytes: Uint8Array, position: number): void {
    for (let done = 0; done < bytes.byteLength; ) {
      const written = this.#fs.writeBlocking(fd, bytes.subarray(done), position + done)
      if (written <= 0) throw new StorageFailure('the operating system has written nothing')
      done += written
    }
  }
}
