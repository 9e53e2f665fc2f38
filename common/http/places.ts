import { once } from 'node:events'
import type { IncomingMessage as Request } from 'node:http'
import { setTimeout as sleep } from 'node:timers/promises'
import type { RequestHandler } from 'express'
import { CodedError } from '../errors.ts'

/** When there is no place left, a transfer that is slower than this may lose its own. */
const LEAST_BYTES_PER_SECOND = 16 * 1024
/** The speed of a transfer is measured over at least this time. */
const MEASURED_MS = 2000
/** A request that waits for a place looks for one this often. */
const LOOK_MS = 100

/** The place of one transfer. */
export interface Place {
  /** Never resolves. Rejects with CodedError REQUEST_TIMEOUT or STOPPING when the transfer must end. */
  readonly lost: Promise<never>
}

export interface PlacesOptions {
  /** At most this many transfers are under way. */
  readonly most: number
  /** How many bytes the client has sent or read. */
  moved(request: Request): number
  /** Whether the transfer waits for the client now, and not for this server. */
  waits(request: Request): boolean
  /** How long a request may wait for a place, milliseconds; by default not at all. */
  readonly patienceMs?: number
  /** How long a transfer may take, milliseconds. */
  readonly deadlineMs?: number
  /** When this is aborted, all transfers end. */
  readonly stopping?: AbortSignal
}

interface Taken extends Place {
  readonly request: Request
  /** Since when its speed is measured, and how many bytes had moved before. */
  since: number
  bytesBefore: number
  lose(error: CodedError): void
}

/**
 * Limits the number of transfers of one kind, because each holds memory. A slow one may go on as long as there are places
 * for others. When there is none left, the slowest ends.
 */
export class Places {
  readonly #taken = new Set<Taken>()
  /** The requests that wait for a place. The latest is the first to get one, so that it never waits for many stuck ones. */
  readonly #waiting: Request[] = []
  readonly #options: PlacesOptions

  constructor(options: PlacesOptions) {
    this.#options = options
    options.stopping?.addEventListener('abort', () => {
      for (const place of this.#taken) place.lose(new CodedError('STOPPING'))
    })
  }

  /** Does `work` in a place for the transfer. Rejects with CodedError STOPPING or OVERLOADED, or as `work` does. */
  async hold<T>(request: Request, work: (place: Place) => Promise<T>): Promise<T> {
    const { deadlineMs, stopping } = this.#options
    if (stopping?.aborted === true) throw new CodedError('STOPPING')
    const place = await this.#turn(request)
    const lose = () => place.lose(new CodedError('REQUEST_TIMEOUT'))
    const late = deadlineMs === undefined ? null : setTimeout(lose, deadlineMs)
    try {
      return await work(place)
    } finally {
      if (late !== null) clearTimeout(late)
      this.#taken.delete(place)
    }
  }

  async #turn(request: Request): Promise<Taken> {
    const { most, patienceMs = 0 } = this.#options
    const until = performance.now() + patienceMs
    this.#waiting.push(request)
    try {
      while (this.#waiting.at(-1) !== request || (this.#taken.size >= most && !this.#makeRoom())) {
        if (request.socket.destroyed) throw new CodedError('CALLER_GONE')
        if (performance.now() >= until) throw new CodedError('OVERLOADED')
        await sleep(LOOK_MS)
      }
      return this.#take(request)
    } finally {
      this.#waiting.splice(this.#waiting.indexOf(request), 1)
    }
  }

  #take(request: Request): Taken {
    let lose: (error: CodedError) => void = () => undefined
    const lost = new Promise<never>((_, reject) => {
      lose = reject
    })
    lost.catch(() => undefined) // it may reject when nothing waits for it any more
    const bytesBefore = this.#options.moved(request)
    const place = { request, lost, lose, since: performance.now(), bytesBefore }
    this.#taken.add(place)
    return place
  }

  /** Ends the slowest transfer. Returns false if all are fast, new or wait for this server. */
  #makeRoom(): boolean {
    const { moved, waits } = this.#options
    const now = performance.now()
    let slowest: Taken | null = null
    let least = LEAST_BYTES_PER_SECOND
    for (const place of this.#taken) {
      const { request, since, bytesBefore } = place
      if (now - since < MEASURED_MS) continue
      const bytes = moved(request)
      const bytesPerSecond = (bytes - bytesBefore) / ((now - since) / 1000)
      if (!waits(request) || bytesPerSecond >= LEAST_BYTES_PER_SECOND) {
        place.since = now
        place.bytesBefore = bytes
      } else if (bytesPerSecond < least) {
        least = bytesPerSecond
        slowest = place
      }
    }
    if (slowest === null) return false
    this.#taken.delete(slowest)
    slowest.lose(
      new CodedError(
        'REQUEST_TIMEOUT',
        'it was the slowest transfer, and another one needed its place',
      ),
    )
    return true
  }
}

/** How a client gets on that reads an answer. */
export const readBy: Pick<PlacesOptions, 'moved' | 'waits'> = {
  moved: ({ socket }) => socket.bytesWritten - socket.writableLength,
  waits: ({ socket }) => socket.writableLength > 0,
}

/** Answers requests only in a place. Each keeps its place until the client has read the answer. */
export function inPlace(places: Places, handler: RequestHandler): RequestHandler {
  return (request, response, next) =>
    places.hold(request, async ({ lost }) => {
      if (response.destroyed) return // the client has gone
      const read = once(response, 'close')
      await Promise.race([lost, Promise.all([handler(request, response, next), read])])
    })
}
