import { AdmissionQueue, type Ticket } from '../../../common/admission-queue.ts'
import { CodedError } from '../../../common/errors.ts'
import type { PictureChunk } from '../../shell/read-picture.ts'
import { imageType } from '../http/image-type.ts'
import { type Result, ThumbnailCache } from './cache.ts'
import { Decoder, DecoderUnavailable } from './decoder.ts'
import { LIMITS, type ThumbnailLimits } from './limits.ts'

/** Reads the picture that has a certain name now. Throws CodedError PICTURE_NOT_FOUND if there is none. */
export type PictureReader = (signal: AbortSignal) => AsyncIterator<PictureChunk>

/** `changed`: the name has other bytes by now, or none. `unavailable`: this machine cannot make thumbnails. */
export type Made = Result | 'changed' | 'unavailable'

export interface ThumbnailOptions {
  warn(text: string): void
  /** When this is aborted, the decoders end. */
  readonly stopping: AbortSignal
  readonly limits?: ThumbnailLimits
  /** A program to run in place of the decoder. */
  readonly decoderMain?: string
}

/** The making of one thumbnail. All requests for it share the job. */
interface Job {
  readonly ticket: Ticket
  readonly made: Promise<Made>
  waiters: number
}

/** Makes thumbnails in a small pool of decoder processes, and caches them by the hash of their picture. */
export class Thumbnails {
  readonly #options: ThumbnailOptions
  readonly #limits: ThumbnailLimits
  readonly #cache: ThumbnailCache
  readonly #queue: AdmissionQueue
  readonly #jobs = new Map<string, Job>()
  readonly #idle: Decoder[] = []
  readonly #busy = new Set<Decoder>()
  /** The last time that a decoder did not start. */
  #unavailable: { readonly reason: string; readonly until: number } | null = null

  constructor(options: ThumbnailOptions) {
    const { limits = LIMITS, stopping } = options
    const { decoders: capacity, maxWaiting, maxWaitMs } = limits
    this.#options = options
    this.#limits = limits
    this.#cache = new ThumbnailCache(limits.cacheBytes, limits.retryMs)
    this.#queue = new AdmissionQueue({ capacity, maxWaiting, maxWaitMs })
    stopping.addEventListener('abort', () => {
      for (const decoder of [...this.#idle, ...this.#busy]) decoder.end('the node is stopping')
    })
  }

  cached(sha256: Buffer): Result | undefined {
    return this.#cache.get(sha256.toString('hex'), performance.now())
  }

  /**
   * Makes the thumbnail of the picture with this hash. A job that has not begun is dropped when all who wait for it are
   * `gone`. Rejects with CodedError OVERLOADED, STOPPING, CALLER_GONE or UNREACHABLE, or as the reader does.
   */
  async make(sha256: Buffer, read: PictureReader, gone: AbortSignal): Promise<Made> {
    if (gone.aborted) throw new CodedError('CALLER_GONE')
    const hash = sha256.toString('hex')
    const known = this.#jobs.get(hash)
    const job =
      known === undefined || known.ticket.state === 'released' ? this.#add(hash, read) : known
    const leave = () => {
      job.waiters -= 1
      if (job.waiters === 0 && job.ticket.state === 'waiting') job.ticket.release()
    }
    job.waiters += 1
    gone.addEventListener('abort', leave)
    return job.made.finally(() => gone.removeEventListener('abort', leave))
  }

  #add(hash: string, read: PictureReader): Job {
    const ticket = this.#queue.enter()
    const made = ticket.admitted
      .then(() => this.#run(hash, read))
      .finally(() => {
        ticket.release()
        if (this.#jobs.get(hash) === job) this.#jobs.delete(hash)
      })
    const job: Job = { ticket, made, waiters: 0 }
    this.#jobs.set(hash, job)
    return job
  }

  async #run(hash: string, read: PictureReader): Promise<Made> {
    this.#refuseIfStopping()
    if (performance.now() < (this.#unavailable?.until ?? 0)) return 'unavailable'
    const made = await this.#readAndDecode(hash, read).catch((error) => this.#explain(error))
    if (made !== 'changed' && made !== 'unavailable') this.#cache.set(hash, made, performance.now())
    return made
  }

  /** What an error means for the picture. Throws it again if it says nothing about the picture. */
  #explain(error: unknown): Made {
    this.#refuseIfStopping()
    if (error instanceof DecoderUnavailable) {
      const { message: reason } = error
      if (reason !== this.#unavailable?.reason) {
        const what = this.#limits.makesPreviews
          ? 'previews can be made'
          : 'thumbnails can be made, so the originals are shown'
        this.#options.warn(`No ${what}: ${reason}`)
      }
      this.#unavailable = { reason, until: performance.now() + this.#limits.retryMs }
      return 'unavailable'
    }
    if (error instanceof CodedError && error.code === 'PICTURE_NOT_FOUND') return 'changed'
    if (error instanceof CodedError && error.code === 'NO_THUMBNAIL') return error
    throw error
  }

  async #readAndDecode(hash: string, read: PictureReader): Promise<Made> {
    const { readMs, maxPictureBytes } = this.#limits
    const reading = new AbortController()
    const chunks = read(reading.signal)
    const deadline = performance.now() + readMs
    const next = () => before(deadline, chunks.next())
    try {
      const { picture, data }: PictureChunk = (await next()).value
      if (picture.sha256.toString('hex') !== hash) return 'changed'
      if ((await imageType(data)) === null) return new CodedError('NOT_AN_IMAGE')
      if (picture.size > maxPictureBytes) {
        return new CodedError('NO_THUMBNAIL', `it has more than ${maxPictureBytes} bytes`)
      }
      const bytes = async function* () {
        yield data
        for (let rest = await next(); rest.done !== true; rest = await next()) yield rest.value.data
      }
      return await this.#decode(picture.size, bytes())
    } finally {
      reading.abort()
      chunks.return?.().catch(() => undefined) // not awaited, because a participant may hang
    }
  }

  async #decode(size: number, bytes: AsyncIterable<Uint8Array>): Promise<Result> {
    // The most recently used one comes first, so that a second one can become idle and end.
    let decoder = this.#idle.pop()
    while (decoder?.hasEnded === true) decoder = this.#idle.pop()
    decoder ??= await Decoder.start(this.#limits, this.#options.decoderMain)
    if (this.#options.stopping.aborted) decoder.end('the node is stopping')
    this.#busy.add(decoder)
    try {
      return await decoder.decode(size, bytes)
    } finally {
      this.#busy.delete(decoder)
      if (!decoder.hasEnded) this.#idle.push(decoder)
    }
  }

  #refuseIfStopping(): void {
    if (this.#options.stopping.aborted) throw new CodedError('STOPPING')
  }
}

/** Rejects with CodedError UNREACHABLE if the chunk has not come by the deadline. */
function before<T>(deadline: number, chunk: Promise<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    const late = () => reject(new CodedError('UNREACHABLE', 'the picture did not arrive in time'))
    const timer = setTimeout(late, Math.max(0, deadline - performance.now())).unref()
    chunk.finally(() => clearTimeout(timer)).then(resolve, reject)
  })
}
