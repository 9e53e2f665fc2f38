import type { IncomingMessage, OutgoingHttpHeaders, ServerResponse } from 'node:http'
import { pipeline } from 'node:stream/promises'
import { serveEvents } from '../../common/event-stream/sse.ts'
import { type BodyLimits, readBytes, refuseBody } from '../../common/http/body.ts'
import { type Pages, pages } from '../../common/http/pages.ts'
import { send } from '../../common/http/response.ts'
import { fieldsOf, parsed } from '../../common/web/model/json.ts'
import { RAFT_RETAINED_KINDS } from '../../music-raft/server/event-stream/types.ts'
import { call, open } from './forward.ts'
import { Pool } from './pool.ts'
import { responseOf } from './refusal.ts'
import { SharedStream } from './shared-stream.ts'
import type { Upstream } from './upstream.ts'

export type HalfName = 'music' | 'pictures'

/** A request to the gateway, and its response. */
export interface Exchange {
  readonly request: IncomingMessage
  readonly response: ServerResponse
  /** Its path within the half, without the query. */
  readonly path: string
  readonly query: URLSearchParams
  /** Aborts when the caller has gone before the end of the response. */
  readonly signal: AbortSignal
}

/** What a listener lets a node see of a request. */
export interface Passed {
  /** With its query. */
  readonly path: string
  readonly headers: OutgoingHttpHeaders
}

/** As at a music node. */
const CALL_BODY: BodyLimits = { maxBytes: 64 * 1024, timeoutMs: 5000 }
/** A live music node answers earlier. */
const CALL_IDLE_MS = 15_000
/** The coordinator lets a transfer wait for a minute. */
const TRANSFER_IDLE_MS = 90_000
/** A page waits for `GET /about` before it shows anything. */
const ABOUT_MS = 1500
/** These concern one connection, and are not passed on in either direction. */
const HOP_BY_HOP = /^(connection|keep-alive|transfer-encoding|upgrade|te|expect|proxy-.*)$/

export function endToEnd(headers: OutgoingHttpHeaders): OutgoingHttpHeaders {
  return Object.fromEntries(Object.entries(headers).filter(([name]) => !HOP_BY_HOP.test(name)))
}

/** The music or the pictures, as the gateway serves them. The listeners decide who may do what. */
export class Half {
  readonly name: HalfName
  /** The nodes that serve HTTP. */
  readonly pool: Pool
  /** The processes of all nodes, by their names in the paths of commands. */
  readonly processes: ReadonlyMap<string, Upstream['process']>
  readonly #pages: Pages
  readonly #stream: SharedStream
  #about: Readonly<Record<string, unknown>>

  constructor(name: HalfName, nodes: readonly Upstream[], processes: Half['processes']) {
    const ids = [...processes].filter(([, { belongs }]) => belongs).map(([id]) => id)
    this.name = name
    this.pool = new Pool(nodes)
    this.processes = processes
    this.#pages = pages(name === 'music' ? 'raft' : 'pictures')
    this.#stream = new SharedStream(this.pool, name === 'music' ? RAFT_RETAINED_KINDS : new Set())
    this.#about =
      name === 'music'
        ? { nodes: ids.map((id) => ({ id, page: null })) }
        : { node: ids[0], participants: ids.slice(1) }
  }

  /** The page comes from the gateway itself, so it loads while no node runs. */
  servePage({ request, response, path }: Exchange, isSecureContext: boolean): void {
    request.url = path
    this.#pages(
      request,
      response,
      (error) => send(request, response, responseOf(error)),
      isSecureContext,
    )
  }

  async serveEvents(
    { request, response }: Exchange,
    {
      authorization,
      compresses = false,
    }: { authorization?: string | undefined; compresses?: boolean },
  ): Promise<void> {
    serveEvents(request, response, await this.#stream.feed(authorization), false, compresses)
  }

  /** What a node answers to `GET /about`, or has answered last. */
  async about(authorization?: string): Promise<Record<string, unknown>> {
    const headers = authorization === undefined ? {} : { authorization }
    const read = { method: 'GET', path: '/about', headers, isRepeatable: true, idleMs: ABOUT_MS }
    const answer = await call(this.pool, read, false, AbortSignal.timeout(ABOUT_MS)).catch(
      () => null,
    )
    if (answer?.status === 200) this.#about = fieldsOf(parsed(String(answer.body)))
    return this.#about
  }

  /** Passes a GET or HEAD on, and its answer back while it arrives. */
  async read({ request, response, signal }: Exchange, passed: Passed): Promise<void> {
    await refuseBody(request)
    const method = request.method ?? 'GET'
    const { 'content-length': _, ...headers } = passed.headers
    const outgoing = { ...passed, headers, method, isRepeatable: true, idleMs: TRANSFER_IDLE_MS }
    const { answer } = await open(this.pool, outgoing, signal)
    response.writeHead(answer.statusCode ?? 502, endToEnd(answer.headers))
    await pipeline(answer, response, { end: false })
    response.addTrailers(answer.trailers)
    response.end()
  }

  /** The body of a call of the music. It is kept, so that it can go to a second node. */
  callBody({ request }: Exchange): Promise<Buffer> {
    return readBytes(request, CALL_BODY)
  }

  /**
   * Passes any other request on. Without `body`, the body of the request is passed on while it arrives. Resolves with
   * the status of the answer.
   */
  async change(
    { request, response, path, signal }: Exchange,
    passed: Passed,
    body?: Buffer,
    pool = this.pool,
  ): Promise<number> {
    const isRead = path.startsWith('/api/queue/Get')
    const has = (header: string) => Boolean(passed.headers[header])
    const hasId = path.startsWith('/api/queue/') && has('x-client-id') && has('x-request-id')
    const outgoing = {
      ...passed,
      method: request.method ?? 'POST',
      body: body ?? request,
      // The coordinator's keys do not count here, because there is no second coordinator to ask.
      isRepeatable: this.name === 'music' && (isRead || hasId),
      idleMs: this.name === 'music' ? CALL_IDLE_MS : TRANSFER_IDLE_MS,
    }
    const answer = await call(pool, outgoing, !isRead, signal).finally(() => request.unpipe())
    const headers = endToEnd(answer.headers) as Record<string, string>
    send(request, response, { status: answer.status, body: String(answer.body), headers })
    return answer.status
  }

  close(): void {
    this.#stream.close()
    this.pool.close()
  }
}
