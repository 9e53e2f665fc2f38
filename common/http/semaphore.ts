import { once } from 'node:events'
import type { IncomingMessage as Request, ServerResponse } from 'node:http'
import type { RequestHandler } from 'express'
import { AdmissionQueue } from '../admission-queue.ts'
import { CodedError } from '../errors.ts'
import { bytesDelivered } from './bytes-delivered.ts'

/** While others wait, a transfer that is slower than 16 KiB a second is evicted. */
const STALL = { minBytes: 32 * 1024, ms: 2000 }
const MAX_WAIT_MS = 60_000
/** Node.js reads up to 128 KiB of the body of a request that waits. */
const MAX_WAITING = 1024

/** The permit of one transfer. */
export interface Permit {
  /** Never resolves. Rejects with CodedError REQUEST_TIMEOUT or STOPPING when the transfer must end. */
  readonly revoked: Promise<never>
}

export interface TransferSemaphoreOptions {
  /** At most this many transfers are in flight. */
  readonly capacity: number
  /** How many bytes the client has sent or read. Null: not known yet. */
  bytesTransferred(request: Request): number | null
  /** How long a client may seem to pause after it was faster than it must be, milliseconds. */
  readonly maxCreditMs: number
  /** Whether the transfer waits for the client now, and not for this server. */
  waitsForClient(request: Request): boolean
  /** How many requests may wait for a permit. */
  readonly maxWaiting?: number
  /** How long a transfer may take, with its time in the queue, milliseconds. */
  readonly deadlineMs?: number
  /** When this is aborted, all transfers end. */
  readonly stopping?: AbortSignal
}

/**
 * A semaphore that limits concurrent HTTP transfers of one kind, because each holds memory. A slow one may go on as
 * long as nobody waits.
 */
export class TransferSemaphore {
  readonly #queue: AdmissionQueue
  /** Each ends a request that waits or is in flight. */
  readonly #aborts = new Set<(error: CodedError) => void>()
  readonly #options: TransferSemaphoreOptions

  constructor(options: TransferSemaphoreOptions) {
    const { capacity, maxWaiting = MAX_WAITING, maxCreditMs, stopping } = options
    this.#options = options
    const stall = { ...STALL, maxCreditMs }
    this.#queue = new AdmissionQueue({ capacity, maxWaiting, maxWaitMs: MAX_WAIT_MS, stall })
    stopping?.addEventListener('abort', () => {
      for (const abort of this.#aborts) abort(new CodedError('STOPPING'))
    })
  }

  /**
   * Runs `work` with a permit. Rejects with CodedError STOPPING, OVERLOADED, REQUEST_TIMEOUT or CALLER_GONE, or as
   * `work` does.
   */
  async withPermit<T>(request: Request, work: (permit: Permit) => Promise<T>): Promise<T> {
    const { bytesTransferred, waitsForClient, deadlineMs, stopping } = this.#options
    const { socket } = request
    if (stopping?.aborted === true) throw new CodedError('STOPPING')
    if (socket.destroyed) throw new CodedError('CALLER_GONE')
    let abort: (error: CodedError) => void = () => undefined
    const revoked = new Promise<never>((_, reject) => {
      abort = reject
    })
    revoked.catch(() => undefined) // it may reject when nothing waits for it any more
    const timeOut = (why?: string) => abort(new CodedError('REQUEST_TIMEOUT', why))
    const ticket = this.#queue.enter({
      transfer: {
        progress: () => (waitsForClient(request) ? bytesTransferred(request) : null),
        evict: () => timeOut('the transfer had stalled, and others were waiting'),
      },
    })
    const timer = deadlineMs === undefined ? undefined : setTimeout(timeOut, deadlineMs)
    this.#aborts.add(abort)
    try {
      if (ticket.state !== 'holding') {
        const leave = () => ticket.release()
        socket.once('close', leave)
        await Promise.race([ticket.admitted, revoked]).finally(() => socket.off('close', leave))
      }
      return await work({ revoked })
    } finally {
      clearTimeout(timer)
      this.#aborts.delete(abort)
      ticket.release()
    }
  }
}

type Progress = Pick<
  TransferSemaphoreOptions,
  'bytesTransferred' | 'waitsForClient' | 'maxCreditMs'
>

/** The progress of a client that sends a body. While a part of it lies unread here, the server is the slow one. */
export const uploadProgress: Progress = {
  bytesTransferred: ({ socket }) => socket.bytesRead,
  waitsForClient: ({ complete, readableLength }) => !complete && readableLength === 0,
  // A client that limits its rate, as curl can, sends 64 KiB and then pauses.
  maxCreditMs: 4000,
}

/** The progress of a client that reads a response. */
export const downloadProgress: Progress = {
  bytesTransferred: ({ socket }) => bytesDelivered(socket),
  waitsForClient: ({ socket }) => socket.writableLength > 0,
  // TCP asks for more only when the client has read a good part of its receive buffer, which can be hundreds of KiB.
  maxCreditMs: 30_000,
}

/**
 * Node.js closes a connection that is idle for too long. After this call, it does so only if the transfer waits for the
 * client. If it waits for a slow node, the deadline of that call counts.
 */
export function timeOutOnlyTheClient(response: ServerResponse, { waitsForClient }: Progress): void {
  response.on('timeout', () => {
    if (response.writableEnded || waitsForClient(response.req)) response.destroy()
  })
}

/** Answers requests only with a permit. Each keeps its permit until the client has read the response. */
export function limitConcurrency(
  semaphore: TransferSemaphore,
  handler: RequestHandler,
): RequestHandler {
  return (request, response, next) =>
    semaphore.withPermit(request, async ({ revoked }) => {
      if (response.destroyed) return // the client has gone
      timeOutOnlyTheClient(response, downloadProgress)
      const read = once(response, 'close')
      await Promise.race([revoked, Promise.all([handler(request, response, next), read])])
    })
}
