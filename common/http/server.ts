import { once } from 'node:events'
import type { RequestListener, Server, ServerOptions, ServerResponse } from 'node:http'
import { createServer as createSecureServer } from 'node:https'
import type { Socket } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { listen } from '../process/listen-error.ts'
import type { Logger } from '../process/logger.ts'
import { ownCertificates } from '../tls/own.ts'
import { logRefusals } from '../tls/refusals.ts'

// An import would also load the WebSocket client of Node.js, which takes 3 MiB.
const { createServer } = process.getBuiltinModule('node:http')

export interface HttpServerOptions {
  readonly host: string
  readonly port: number
  readonly log: Logger
  readonly maxConnections: number
  /** How long a request may take to arrive, milliseconds. */
  readonly requestTimeout: number
  /** Called with each new connection. It may destroy it. */
  readonly onConnection?: (socket: Socket) => void
}

const HEADERS_TIMEOUT_MS = 10_000
/** Longer than the 60 s for which nginx and most load balancers keep an idle connection, whatever we announce. */
const KEEP_ALIVE_MS = 75_000
const LIMITS = {
  headersTimeout: HEADERS_TIMEOUT_MS,
  connectionsCheckingInterval: 5_000,
  maxHeaderSize: 16 * 1024,
}
/** A stream of events sends a heartbeat every 15 s. */
const IDLE_TIMEOUT_MS = 120_000

/**
 * Starts an HTTP server that limits the time and size of every request. It uses TLS if this process has certificates.
 * Browsers need no certificate. `close` ends it as `closer` says.
 */
export async function startHttpServer(
  { host, port, log, maxConnections, requestTimeout, onConnection }: HttpServerOptions,
  listener: RequestListener,
): Promise<{ readonly port: number; close(graceMs: number): Promise<void> }> {
  const answer = serializePipelined(ignoreCacheDirectives(listener))
  const server = createHttpServer({ ...LIMITS, requestTimeout }, log, answer)
  const close = gracefulCloser(server)
  server.maxConnections = maxConnections
  if (onConnection !== undefined) server.on('connection', onConnection)
  keepIdleConnections(server)
  server.setTimeout(IDLE_TIMEOUT_MS)
  await listen(server, host, port)
  const address = server.address()
  return { port: typeof address === 'object' && address !== null ? address.port : 0, close }
}

/**
 * A connection that has carried a request may stay idle for long, unless half of all connections are taken. Responses
 * announce only the headers timeout: fetch() keeps a connection that it has never used for the announced time too, and
 * after the headers timeout that one would answer 408.
 */
function keepIdleConnections(server: Server): void {
  let open = 0
  const count = (change: number) => {
    open += change
    // Node.js reads this at the end of each response.
    server.keepAliveTimeout = open > server.maxConnections / 2 ? HEADERS_TIMEOUT_MS : KEEP_ALIVE_MS
  }
  server.on('connection', (socket) => {
    count(1)
    socket.once('close', () => count(-1))
  })
  server.prependListener('request', (_request, response) => {
    if (response.shouldKeepAlive)
      response.setHeader('keep-alive', `timeout=${HEADERS_TIMEOUT_MS / 1000}`)
  })
}

/**
 * The Cache-Control of a request is meant for caches. An origin server must evaluate If-None-Match in any case (RFC 9110,
 * §13.2.1). But Express and serve-static never answer 304 to `no-cache`, which fetch() adds to every conditional request.
 */
function ignoreCacheDirectives(listener: RequestListener): RequestListener {
  return (request, response) => {
    delete request.headers['cache-control']
    listener(request, response)
  }
}

/** A connection ends if more of its pipelined requests than this wait for an earlier response. */
const MAX_PIPELINED = 128

/**
 * A client may pipeline requests. Each begins only when the one before it is answered: Node.js does not tell a waiting
 * response that its client has gone, so it would keep its permit and its memory for ever.
 */
function serializePipelined(listener: RequestListener): RequestListener {
  const waiting = new WeakMap<object, number>()
  return (request, response) => {
    if (response.socket !== null) return listener(request, response)
    const { socket } = request
    const count = (waiting.get(socket) ?? 0) + 1
    waiting.set(socket, count)
    if (count > MAX_PIPELINED) socket.destroy()
    response.once('socket', () => {
      waiting.set(socket, (waiting.get(socket) ?? 1) - 1)
      // Node.js is still handing the connection over.
      process.nextTick(listener, request, response)
    })
  }
}

function createHttpServer(options: ServerOptions, log: Logger, listener: RequestListener): Server {
  const own = ownCertificates()
  if (own === null) return createServer(options, listener)
  const { cert, key } = own.contents
  const server = createSecureServer({ ...options, cert, key }, listener)
  own.onChange((fresh) => server.setSecureContext({ cert: fresh.cert, key: fresh.key }))
  logRefusals(server, log)
  return server
}

/** A busy client sends its next request within this time after a response. */
const NEXT_REQUEST_MS = 200

/**
 * Returns a function that shuts a server down gracefully, although its clients keep their connections open. From then
 * on every response has `Connection: close`, also the responses to requests that are in flight. After `graceMs`
 * milliseconds, all connections that are left are closed.
 */
export function gracefulCloser(server: Server): (graceMs: number) => Promise<void> {
  const open = new Set<ServerResponse>()
  let closing = false
  server.prependListener(
    'request',
    serializePipelined((_request, response) => {
      if (closing) response.setHeader('connection', 'close')
      open.add(response)
      response.once('close', () => open.delete(response))
    }),
  )
  return async (graceMs) => {
    closing = true
    for (const response of open) {
      const { socket } = response
      if (response.headersSent) response.once('finish', () => socket?.end())
      else response.setHeader('connection', 'close')
    }
    // A connection that waits for its next request would be cut at once, perhaps while that request is on its way. Then the
    // client would not know whether it took effect.
    await sleep(NEXT_REQUEST_MS)
    const closed = once(server, 'close')
    server.close()
    server.closeIdleConnections()
    const cut = setTimeout(() => server.closeAllConnections(), graceMs)
    await closed
    clearTimeout(cut)
  }
}
