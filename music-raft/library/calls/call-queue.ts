import { type Clock, nextTurn, sleep } from '../../../common/clock.ts'
import { RaftError } from '../error.ts'
import { explain } from '../explain.ts'
import { withoutContext } from './context.ts'

/** A call that no leader has taken after this time fails. That is long enough for several elections. */
export const TIMEOUT_MS = 10_000
const RETRY_MS = 25

/** With its header, a batch is smaller than the largest entry of the log, which has 1 MiB. */
export const MAX_BATCH_BYTES = 1_000_000
const MAX_BATCH_CALLS = 1024
export const MAX_WAITING_BYTES = 64 * MAX_BATCH_BYTES
export const MAX_WAITING_CALLS = 100_000

export interface Call<Request> {
  readonly request: Request
  readonly bytes: number
  deadline: number
  resolve: (value: unknown) => void
  reject: (error: unknown) => void
}

/** Drops the batch's reference to a settled call, so that its result can be garbage-collected. */
export function forget(call: Call<unknown>): void {
  call.resolve = ignore
  call.reject = ignore
}

function ignore(): void {}

/**
 * Rejects in the next turn of the event loop. Otherwise a loop that repeats a failed call would keep all else from
 * running, also what would end the failure.
 */
export async function rejectSoon(clock: Clock, error: unknown): Promise<never> {
  await nextTurn(clock)
  throw error
}

/**
 * Settles every call of the batch, or rejects. `until` is the deadline of its first call. If it rejects with a RaftError,
 * the calls fail with that. Any other error says that they had no effect, and they are tried again.
 */
export type Serve<Request> = (batch: readonly Call<Request>[], until: number) => Promise<void>

/**
 * Serves calls in batches, one batch at a time, in the order of the calls. Those that come while one batch is under way
 * form the next one. So a lone call does not wait, and many calls share one round trip.
 */
export class CallQueue<Request> {
  readonly #clock: Clock
  readonly #serve: Serve<Request>
  readonly #isPaused: () => boolean
  readonly #closing = new AbortController()
  #waiting: Call<Request>[] = []
  #bytes = 0
  #isRunning = false
  /** When the last attempt ended. */
  #lastAttemptAt = 0

  constructor(clock: Clock, serve: Serve<Request>, isPaused: () => boolean) {
    this.#isPaused = isPaused
    this.#clock = clock
    this.#serve = serve
  }

  /** The size of the calls that wait or are under way. */
  get bytes(): number {
    return this.#bytes
  }

  /** `bytes` is at most MAX_BATCH_BYTES. */
  add(request: Request, bytes = 0): Promise<unknown> {
    const { signal } = this.#closing
    if (signal.aborted) return rejectSoon(this.#clock, signal.reason)
    if (this.#waiting.length >= MAX_WAITING_CALLS || this.#bytes + bytes > MAX_WAITING_BYTES) {
      return rejectSoon(
        this.#clock,
        new RaftError('NO_EFFECT', 'Too many calls are waiting at this node.'),
      )
    }
    return new Promise((resolve, reject) => {
      const deadline = this.#clock.now() + TIMEOUT_MS
      this.#waiting.push({ request, bytes, deadline, resolve, reject })
      this.#bytes += bytes
      if (!this.#isRunning) void withoutContext(() => this.#run())
    })
  }

  /** Calls that wait, and all later ones, fail with this error. */
  close(error: RaftError): void {
    this.#closing.abort(error)
    this.#fail(this.#waiting.splice(0), error)
  }

  async #run(): Promise<void> {
    this.#isRunning = true
    this.#lastAttemptAt = this.#clock.now()
    while (this.#waiting.length > 0) {
      // The callers that were just answered make their next calls first.
      await nextTurn(this.#clock)
      const batch = this.#take()
      const [first] = batch
      if (first === undefined) break
      try {
        await this.#serve(batch, first.deadline)
        this.#bytes -= bytesOf(batch)
        this.#lastAttemptAt = this.#clock.now()
      } catch (error) {
        this.#discountPause(batch)
        if (error instanceof RaftError) this.#fail(batch, error)
        else await this.#putBack(batch, error)
      }
    }
    this.#isRunning = false
  }

  #take(): Call<Request>[] {
    let count = 0
    let bytes = 0
    for (const call of this.#waiting) {
      bytes += call.bytes
      if (count === MAX_BATCH_CALLS || bytes > MAX_BATCH_BYTES) break
      count += 1
    }
    return this.#waiting.splice(0, count)
  }

  /** The time of an attempt that fails while the node pauses does not count: the pause ends by itself. */
  #discountPause(batch: readonly Call<Request>[]): void {
    const now = this.#clock.now()
    const spentMs = now - this.#lastAttemptAt
    this.#lastAttemptAt = now
    if (!this.#isPaused()) return
    for (const call of batch.concat(this.#waiting)) {
      call.deadline = Math.min(call.deadline + spentMs, now + TIMEOUT_MS)
    }
  }

  async #putBack(batch: readonly Call<Request>[], cause: unknown): Promise<void> {
    const { signal } = this.#closing
    if (signal.aborted) return this.#fail(batch, signal.reason)
    const all = batch.concat(this.#waiting)
    const now = this.#clock.now()
    this.#waiting = all.filter(({ deadline }) => deadline > now)
    const late = all.slice(0, all.length - this.#waiting.length)
    if (late.length > 0) {
      const message = `The cluster did not take the call within ${TIMEOUT_MS / 1000} s: ${explain(cause)}`
      this.#fail(late, new RaftError('NO_EFFECT', message, { cause }))
    }
    await sleep(this.#clock, RETRY_MS, signal)
  }

  #fail(calls: readonly Call<Request>[], error: unknown): void {
    this.#bytes -= bytesOf(calls)
    for (const call of calls) call.reject(error)
  }
}

function bytesOf(calls: readonly Call<unknown>[]): number {
  return calls.reduce((sum, { bytes }) => sum + bytes, 0)
}
