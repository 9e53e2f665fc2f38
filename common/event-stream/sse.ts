import type { IncomingMessage, ServerResponse } from 'node:http'
import { checkSameOrigin } from '../http/same-origin.ts'
import type { Feed, Subscription } from './feed.ts'
import type { Line, Sink } from './viewer.ts'

/** A browser that loses its stream waits this long before it reconnects. */
const RETRY_MS = 1000
const MAX_ID = 64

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
 * of this request.
 */
export function serveEvents(
  request: IncomingMessage,
  response: ServerResponse,
  feed: Feed,
  isShared = false,
): void {
  if (!isShared) checkSameOrigin(request.headers)
  if (request.method === 'HEAD') {
    response.writeHead(200, HEADERS).end()
    return
  }
  const sink = new HttpSink(response)
  const attached = feed.attach(sink, { after: lastEventId(request) })
  sink.attached(attached)
}

function lastEventId({ headers }: IncomingMessage): string {
  const given = headers['last-event-id']
  return typeof given === 'string' && given.length <= MAX_ID ? given : ''
}

class HttpSink implements Sink {
  readonly #response: ServerResponse
  #headersSent = false

  constructor(response: ServerResponse) {
    this.#response = response
  }

  attached({ drained, detach }: Subscription): void {
    this.#response.on('drain', drained)
    this.#response.on('close', detach)
    this.#response.on('error', () => undefined) // 'close' follows
    // A client that ends its side of the connection is gone. Without this, its stream would go on until a write fails.
    this.#response.socket?.once('end', () => this.#response.destroy())
    if (this.#response.destroyed) detach()
  }

  write(lines: readonly Line[]): boolean {
    if (!this.#headersSent) {
      this.#headersSent = true
      this.#response.writeHead(200, HEADERS)
      this.#response.write(`retry: ${RETRY_MS}\n\n`)
    }
    let text = ''
    for (const { id, text: data } of lines) {
      text += id === null ? `data: ${data}\n\n` : `id: ${id}\ndata: ${data}\n\n`
    }
    return this.#response.write(text)
  }

  heartbeat(): void {
    this.#response.write(': \n\n')
  }

  end(): void {
    // A viewer that does not read would not read the end either.
    if (this.#response.writableNeedDrain) this.abort()
    else this.#response.end()
  }

  abort(): void {
    this.#response.destroy()
  }
}
