import type { IncomingMessage, ServerResponse } from 'node:http'
import { CodedError } from '../errors.ts'

export interface HttpResponse {
  readonly status: number
  readonly body: string | object
  /** For a body that is no JSON. */
  readonly type?: string
  readonly headers?: Readonly<Record<string, string>>
}

/** If a client does not read its response for this long, the connection is closed. */
const WRITE_TIMEOUT_MS = 30_000

/** Writes the whole response. If the request's body is still coming, reads it for a while. Then the connection ends. */
export function send(
  request: IncomingMessage,
  response: ServerResponse,
  { status, body, type, headers }: HttpResponse,
): void {
  if (response.headersSent) response.destroy() // so that the client sees that the response is not complete
  if (response.destroyed) return
  const text = typeof body === 'string' ? body : `${JSON.stringify(body)}\n`
  const isBodyComplete = request.complete || !hasBody(request)
  response.setTimeout(WRITE_TIMEOUT_MS, () => response.destroy())
  response.writeHead(status, {
    'content-type': type ?? 'application/json; charset=utf-8',
    'content-length': Buffer.byteLength(text),
    'cache-control': 'no-store',
    'x-content-type-options': 'nosniff',
    'content-security-policy': "default-src 'none'; frame-ancestors 'none'",
    'cross-origin-resource-policy': 'same-origin',
    ...(isBodyComplete ? {} : { connection: 'close' }),
    ...headers,
  })
  if (request.method !== 'HEAD') response.write(text)
  // A client that has stalled sends nothing more.
  if (isBodyComplete || status === 408) response.end()
  else lingeringClose(request, response)
}

/** Says which methods a path takes. Throws CodedError METHOD_NOT_ALLOWED. */
export function refuseMethod(response: ServerResponse, allowed: string): never {
  response.setHeader('allow', allowed)
  throw new CodedError('METHOD_NOT_ALLOWED')
}

export function hasBody({ headers }: IncomingMessage): boolean {
  return headers['transfer-encoding'] !== undefined || Number(headers['content-length'] ?? 0) > 0
}

const LINGER_MS = 10_000
const LINGER_BYTES = 64 * 1024 * 1024

/**
 * A lingering close: ends a response while the body of the request is still coming. It first reads the body for a
 * while. If the connection were closed with unread bytes, it would be reset, and the client would lose the response.
 */
export function lingeringClose(request: IncomingMessage, response: ServerResponse): void {
  if (request.closed) {
    response.end() // nothing comes any more
    return
  }
  let left = LINGER_BYTES
  const end = () => {
    clearTimeout(timer)
    response.end()
  }
  const timer = setTimeout(end, LINGER_MS)
  request.on('data', (chunk: Buffer) => {
    left -= chunk.byteLength
    if (left < 0) end()
  })
  request.once('end', end)
  request.once('close', end)
  request.resume()
}
