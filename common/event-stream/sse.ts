import type { IncomingMessage, ServerResponse } from 'node:http'
import type { Writable } from 'node:stream'
import { constants, createGzip } from 'node:zlib'
import { checkSameOrigin } from '../http/same-origin.ts'
import type { Feed, Subscription } from './feed.ts'
import type { Line, Sink } from './viewer.ts'

/** A browser that loses its stream waits this long before it reconnects. */
const RETRY_MS = 1000
const MAX_ID = 64
/** Each write leaves at once. A stream takes about 150 KiB. */
const GZIP = { flush: constants.Z_SYNC_FLUSH, memLevel: 5 }
const ACCEPTS_GZIP = /\bgzip\b(?!\s*;\s*q=0(?![.\d]*[1-9]))/i

const HEADERS = {
  'content-type': 'text/event-stream; charset=utf-8',
  'cache-control': 'no-store, no-transform',
  'x-content-type-options': 'nosniff',
  'x-accel-buffering': 'no', // so that a proxy passes events on at once
  'cross-origin-resource-policy': 'same-origin',
  'content-security-policy': "default-src 'none'",
} as const

/**
 * Answers `GET /events` with server-sent events, until the viewer or this process ends the stream. Throws CodedError
 * FOREIGN_PAGE, TOO_MANY_VIEWERS or STOPPING before anything is written. `isShared`: the caller has allowed the origin
 * of this request. `compresses`: a viewer that accepts gzip gets it.
 */
export function serveEvents(
  request: IncomingMessage,
  response: ServerResponse,
  feed: Feed,
  isShared = false,
  compresses = false,
): void {
  if (!isShared) checkSameOrigin(request.headers)
  if (request.method === 'HEAD') {
    response.writeHead(200, HEADERS).end()
    return
  }
  const sink = new HttpSink(
    response,
    compresses && ACCEPTS_GZIP.test(String(request.headers['accept-encoding'])),
  )
  const attached = feed.attach(sink, { after: lastEventId(request) })
  sink.attached(attached)
}

function lastEventId({ headers }: IncomingMessage): string {
  const given = headers['last-event-id']
  return typeof given === 'string' && given.length <= MAX_ID ? given : ''
}

class HttpSink implements Sink {
  readonly #response: ServerResponse
  readonly #body: Writable
  #headersSent = false

  constructor(response: ServerResponse, isCompressed: boolean) {
    this.#response = response
    this.#body = isCompressed ? createGzip(GZIP) : response
    if (!isCompressed) return
    this.#body.on('error', () => this.abort()).pipe(response)
    response.once('close', () => this.#body.destroy())
  }

  attached({ drained, detach }: Subscription): void {
    this.#body.on('drain', drained)
    this.#response.on('close', detach)
    this.#response.on('error', () => undefined) // 'close' follows
    // A client that ends its side of the connection is gone. Without this, its stream would go on until a write fails.
    this.#response.socket?.once('end', () => this.#response.destroy())
    if (this.#response.destroyed) detach()
  }

  write(lines: readonly Line[]): boolean {
    if (!this.#headersSent) {
      this.#headersSent = true
      if (this.#body !== this.#response) this.#response.setHeader('content-encoding', 'gzip')
      this.#response.writeHead(200, HEADERS)
      this.#body.write(`retry: ${RETRY_MS}\n\n`)
    }
    let text = ''
    for (const { id, text: data } of lines) {
      text += id === null ? `data: ${data}\n\n` : `id: ${id}\ndata: ${data}\n\n`
    }
    return this.#body.write(text)
  }

  heartbeat(): void {
    this.#body.write(': \n\n')
  }

  end(): void {
    // A viewer that does not read would not read the end either.
    if (this.#response.writableNeedDrain) this.abort()
    else this.#body.end()
  }

  abort(): void {
    this.#response.destroy()
  }
}
