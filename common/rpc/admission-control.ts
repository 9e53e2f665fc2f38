import { constants, type Http2Session, type ServerHttp2Stream } from 'node:http2'
import type * as grpc from '@grpc/grpc-js'
import { AdmissionQueue, type Ticket } from '../admission-queue.ts'
import { CodedError, type ErrorCode } from '../errors.ts'
import { http2ServersOf } from '../private-fields.ts'
import { ERROR_CODE, MAX_MESSAGE_BYTES } from './proto.ts'

export interface InboundLimits {
  /**
   * This many messages above SMALL_BYTES may arrive at the same time. The others wait: HTTP/2 flow control holds them
   * back.
   */
  readonly large: number
  readonly largePerConnection: number
  /** The total size of unfinished requests. Beyond it, the oldest one without a permit is shed. */
  readonly bytes: number
  /** A message must arrive within this time, not counting the time for which it had to wait. */
  readonly receiveTimeoutMs: number
  /** The same for a small message of a stream, such as a chunk of an upload. If it is missing: `receiveTimeoutMs`. */
  readonly chunkTimeoutMs?: number
  /** While others wait, a large message may not be idle for longer than this. */
  readonly idleTimeoutMs: number
  /** A call ends if its response is ready, and its connection reads nothing for this long. */
  readonly writeTimeoutMs: number
}

const LIMITS: InboundLimits = {
  large: 8,
  largePerConnection: 4,
  bytes: 96 * 1024 * 1024,
  receiveTimeoutMs: 60_000,
  idleTimeoutMs: 3000,
  writeTimeoutMs: 10_000,
}

const SMALL_BYTES = 32 * 1024
/** The chunks of an upload are smaller than this. If each of them waited for a permit, the upload would take minutes. */
const SMALL_STREAMED_BYTES = 320 * 1024
/** A connection that reads less than this only answers pings. */
const MIN_READ_BYTES = 1024
/** What a request takes in memory besides its message. */
const REQUEST_BYTES = 16 * 1024
const MAX_REQUEST_BYTES = REQUEST_BYTES + MAX_MESSAGE_BYTES + 5
const SWEEPS = 10

type Method = Pick<grpc.MethodDefinition<unknown, unknown>, 'requestStream' | 'responseStream'>

/** Libraries add these services, so they are not among the definitions. */
const REFLECTION_METHOD: Method = { requestStream: true, responseStream: true }
const HEALTH_METHOD: Method = { requestStream: false, responseStream: true }

/**
 * Admission control for partly received requests. grpc-js buffers each message until it is complete, for as long as
 * that takes. So a client that sends thousands of large messages and finishes none would take all the memory.
 */
export class AdmissionControl {
  readonly #limits: InboundLimits
  /** The oldest first. */
  readonly #unfinished = new Set<InboundRequest>()
  readonly #large: AdmissionQueue
  /** Calls that have arrived, until their one response is read. */
  readonly #responding = new Set<InboundRequest>()
  #bytes = 0
  #sweeping: NodeJS.Timeout | null = null

  constructor(limits: Partial<InboundLimits> = {}) {
    this.#limits = { ...LIMITS, ...limits }
    const { large, largePerConnection, idleTimeoutMs } = this.#limits
    this.#large = new AdmissionQueue({
      capacity: large,
      connectionCapacity: largePerConnection,
      stall: { minBytes: 1, ms: idleTimeoutMs },
    })
  }

  /** A request of one message is finished when the client ends it, and stays in memory until it is answered. */
  watch(stream: ServerHttp2Stream, method: Method, isCompressed: boolean): void {
    const { requestStream, responseStream } = method
    const request = new InboundRequest(stream, requestStream)
    const small = requestStream ? SMALL_STREAMED_BYTES : SMALL_BYTES
    if (!requestStream) {
      this.#begin(request)
      // A few compressed bytes can be a large message.
      if (isCompressed) this.#acquire(request)
    }
    // grpc-js has got the data before, and pauses the stream when the message is complete.
    stream.on('data', (data: Buffer) => {
      const isComplete = stream.isPaused()
      if (isComplete && requestStream) {
        this.#end(request)
        this.#release(request)
        return
      }
      if (!this.#unfinished.has(request)) this.#begin(request)
      request.bytes += data.length
      this.#bytes += data.length
      if (!isComplete && request.bytes > small) this.#acquire(request)
      this.#shedLoad()
    })
    stream.on('end', () => {
      this.#end(request)
      if (responseStream || request.bytes <= small) this.#release(request)
      request.lastActiveAt = performance.now()
      if (!responseStream && !stream.destroyed) this.#responding.add(request)
    })
    stream.on('close', () => {
      this.#responding.delete(request)
      this.#end(request)
      this.#release(request)
    })
  }

  #begin(request: InboundRequest): void {
    request.bytes = REQUEST_BYTES
    request.since = performance.now()
    this.#bytes += request.bytes
    this.#unfinished.add(request)
    const { receiveTimeoutMs, idleTimeoutMs } = this.#limits
    const everyMs = Math.min(receiveTimeoutMs, idleTimeoutMs) / SWEEPS
    this.#sweeping ??= setInterval(() => this.#sweep(), everyMs).unref()
  }

  #end(request: InboundRequest): void {
    if (this.#unfinished.delete(request)) this.#bytes -= request.bytes
  }

  /** Pauses the stream until it has a permit. */
  #acquire(request: InboundRequest): void {
    request.ticket ??= this.#ticketFor(request)
    if (request.ticket.state === 'waiting') request.stream.pause()
  }

  #ticketFor(request: InboundRequest): Ticket {
    const ticket = this.#large.enter({
      connection: request.session,
      transfer: {
        progress: () => (this.#unfinished.has(request) ? request.bytes : null),
        evict: () => this.#refuse(request, 'REQUEST_TIMEOUT'),
      },
    })
    if (ticket.state === 'holding') return ticket
    const resume = () => {
      this.#countUnread(request, 0)
      request.since = performance.now()
      request.stream.resume()
    }
    ticket.admitted.then(resume, () => undefined) // it ended while it waited
    return ticket
  }

  #release(request: InboundRequest, hasStalled = false): void {
    this.#countUnread(request, 0)
    request.ticket?.release(hasStalled)
    request.ticket = null
  }

  /** A stream that waits still buffers some data, up to twice the HTTP/2 flow-control window, and emits no event. */
  #countUnread(request: InboundRequest, bytes: number): void {
    this.#bytes += bytes - request.unread
    request.unread = bytes
  }

  /** Load shedding. Requests with a permit are spared: they are few, and are about to free their memory. */
  #shedLoad(): void {
    for (const request of this.#unfinished) {
      if (this.#bytes <= this.#limits.bytes) return
      const isSpared = request.ticket?.state === 'holding' && request.bytes <= MAX_REQUEST_BYTES
      if (!isSpared) this.#refuse(request, 'OVERLOADED')
    }
  }

  #sweep(): void {
    const now = performance.now()
    const { receiveTimeoutMs, chunkTimeoutMs = receiveTimeoutMs } = this.#limits
    for (const request of this.#unfinished) {
      const isChunk = request.isStreamed && request.ticket === null
      if (request.ticket?.state === 'waiting') {
        this.#countUnread(request, request.stream.readableLength)
        request.since = now
      } else if (now - request.since > (isChunk ? chunkTimeoutMs : receiveTimeoutMs)) {
        this.#refuse(request, 'REQUEST_TIMEOUT')
      }
    }
    this.#shedLoad()
    for (const request of this.#responding) this.#endIfUnread(request, now)
    if (this.#unfinished.size + this.#responding.size > 0 || this.#sweeping === null) return
    clearInterval(this.#sweeping)
    this.#sweeping = null
  }

  /** A response that nobody reads would keep its memory and its permit for ever. */
  #endIfUnread(request: InboundRequest, now: number): void {
    const { stream } = request
    if (stream.destroyed) return
    const read = stream.session?.socket?.bytesWritten ?? 0
    if (stream.writableLength === 0 || read - request.readBytes >= MIN_READ_BYTES) {
      request.readBytes = read
      request.lastActiveAt = now
    } else if (now - request.lastActiveAt > this.#limits.writeTimeoutMs) {
      this.#release(request, true)
      stream.close(constants.NGHTTP2_CANCEL)
      stream.destroy()
    }
  }

  #refuse(request: InboundRequest, code: ErrorCode): void {
    this.#end(request)
    this.#release(request, true)
    const { stream } = request
    // grpc-js would take the reset for the end of the request, and serve it. The rest of the stream would wait to be read.
    stream.removeAllListeners('data').removeAllListeners('end').resume()
    // Inside a `data` event, Node.js 26 would send the reset first and drop the status.
    setImmediate(endWith, stream, code)
  }
}

/** Sends the status of a refused call, and tells the client to send no more. */
function endWith(stream: ServerHttp2Stream, code: ErrorCode): void {
  if (stream.closed || stream.destroyed) return
  const headersSent = stream.headersSent
  if (!headersSent) {
    const { grpcStatus, message } = new CodedError(code)
    const status = { 'grpc-status': String(grpcStatus), 'grpc-message': encodeURI(message) }
    const headers = { 'content-type': 'application/grpc+proto', ...status, [ERROR_CODE]: code }
    stream.respond(headers, { endStream: true })
  }
  stream.close(headersSent ? constants.NGHTTP2_CANCEL : constants.NGHTTP2_NO_ERROR)
}

/** A request whose message is arriving. */
class InboundRequest {
  readonly stream: ServerHttp2Stream
  readonly session: Http2Session | undefined
  readonly isStreamed: boolean
  /** Only a large message has one. */
  ticket: Ticket | null = null
  bytes = 0
  /** What has arrived besides `bytes`, while it waits. */
  unread = 0
  since = 0
  lastActiveAt = 0
  /** What its connection had read at its last activity. */
  readBytes = 0

  constructor(stream: ServerHttp2Stream, isStreamed: boolean) {
    this.isStreamed = isStreamed
    this.stream = stream
    this.session = stream.session
  }
}

/**
 * Installs admission control on a gRPC server. Call it when the server listens. Each server has its own limits, so
 * that clients cannot hold up the messages between nodes.
 */
export function installAdmissionControl(
  server: grpc.Server,
  definitions: readonly grpc.ServiceDefinition[],
  admission: AdmissionControl = new AdmissionControl(),
): void {
  const all = definitions.flatMap((definition) => Object.values(definition))
  const methods = new Map(all.map((method) => [method.path, method]))
  for (const http2 of http2ServersOf(server)) {
    http2.on('stream', (stream, headers) => {
      if (stream.destroyed) return
      const { ':path': path = '', 'grpc-encoding': encoding = 'identity' } = headers
      const added = path.startsWith('/grpc.reflection.') ? REFLECTION_METHOD : HEALTH_METHOD
      admission.watch(stream, methods.get(path) ?? added, encoding !== 'identity')
    })
  }
}
