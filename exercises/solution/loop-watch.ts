import { getHeapStatistics } from 'node:v8'
import { UsageError } from './usage-error.ts'

const MAX_TURNS = 10_000_000
/** CPU time, so that neither a busy machine nor a breakpoint counts. */
const MAX_CPU_MS = 2_000
const MAX_BYTES = 256 * 2 ** 20
/** Most loops end within so many turns, and are never measured. */
const FREE_TURNS = 8

/** Watches one execution of one loop, and stops it when it has taken too many turns, or too much time or memory. */
export class LoopWatch {
  readonly #line: number
  readonly #stop: (usageError: UsageError) => never
  #turns = 0
  #measuredAt = 0
  #first: Usage | null = null

  constructor(line: number, stop: (usageError: UsageError) => never) {
    this.#line = line
    this.#stop = stop
  }

  turn(): void {
    this.#turns += 1
    if (this.#turns > MAX_TURNS || (this.#turns > FREE_TURNS && this.#hasUsedTooMuch())) {
      this.#stop(new UsageError('This is an endless loop: the handler never returns.', this.#line))
    }
  }

  /** Makes each call of the callback a turn. */
  each(callback: unknown): unknown {
    if (typeof callback !== 'function') return callback
    const watch = this
    return function (this: unknown, ...values: unknown[]) {
      watch.turn()
      return callback.apply(this, values)
    }
  }

  /** Measuring is slow, so it is done once in a millisecond. */
  #hasUsedTooMuch(): boolean {
    const before = this.#measuredAt
    this.#measuredAt = Date.now()
    if (before === 0 || before === this.#measuredAt) return false
    const now = usage()
    this.#first ??= now
    const maxBytes = Math.min(MAX_BYTES, this.#first.freeBytes / 3)
    return now.cpuMs - this.#first.cpuMs > MAX_CPU_MS || now.bytes - this.#first.bytes > maxBytes
  }
}

interface Usage {
  readonly cpuMs: number
  readonly bytes: number
  readonly freeBytes: number
}

function usage(): Usage {
  const heap = getHeapStatistics()
  return {
    cpuMs: process.cpuUsage().user / 1000,
    bytes: heap.used_heap_size + heap.external_memory,
    freeBytes: heap.total_available_size,
  }
}
