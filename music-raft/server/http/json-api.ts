import type { IncomingHttpHeaders, IncomingMessage, ServerResponse } from 'node:http'
import { Metadata } from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import { CodedError, toCodedError } from '../../../common/errors.ts'
import type { BodyLimits } from '../../../common/http/body.ts'
import type { HttpResponse } from '../../../common/http/response.ts'
import { checkSameOrigin } from '../../../common/http/same-origin.ts'
import type { Logger } from '../../../common/process/logger.ts'
import { defaultFormatter, type LogFormatter } from '../../../common/rpc/logging.ts'
import { CALLER } from '../../../common/rpc/proto.ts'
import type { BoundService, CallContext } from '../../../common/rpc/server.ts'
import { NoMember } from '../../shell/membership/removal-check.ts'
import { MAX_LISTED } from './about.ts'
import { failure } from './error-response.ts'
import { readJson } from './json-body.ts'
import { ProtoJson } from './proto-json.ts'

export interface JsonApiDependencies {
  readonly node: string
  readonly log: Logger
  /** For calls that may change something. */
  readonly formatter: LogFormatter
  readonly queue: BoundService
  readonly admin: BoundService
  /** Sets the leader and the term in the trailer. */
  describe(trailer: Metadata): void
}

/** At most this many calls may be in flight. Each may hold a response of 1,000 tracks. */
const MAX_CALLS = 256
const BODY: BodyLimits = { maxBytes: 64 * 1024, timeoutMs: 5000 }
const DEFAULT_LISTED = 100
/** These headers of the request become metadata of the call. */
const METADATA = [
  ...['x-client-id', 'x-request-id', 'x-first-tried-ms', 'idempotency-key'],
  ...['x-consistency', 'x-answer', 'x-admin-token'],
] as const

/** A method as it is called over HTTP. */
interface HttpMethod {
  readonly name: string
  /** Whether it can change something. Then it is logged like the same call over gRPC. */
  readonly mutates: boolean
  /** Whether its request has `offset` and `limit`. */
  readonly isList: boolean
  readonly request: ProtoJson
  readonly response: ProtoJson
  readonly handler: BoundService['handlers'][string]
  /** Decodes a response that the leader has encoded. */
  decode(bytes: Buffer): object
}

/**
 * QueueService and AdminService as JSON, for pages: `POST /api/queue/AddTrack`. The handlers are those of the
 * same call over gRPC.
 */
export class JsonApi {
  readonly #deps: JsonApiDependencies
  readonly #services: ReadonlyMap<string, ReadonlyMap<string, HttpMethod>>
  #inFlight = 0
  #stopping = false
  #onDrained: () => void = () => undefined

  constructor(deps: JsonApiDependencies) {
    this.#deps = deps
    this.#services = new Map([
      ['queue', httpMethods(deps.queue)],
      ['admin', httpMethods(deps.admin)],
    ])
  }

  /** The method at a path. null: there is none. */
  find(path: string): HttpMethod | null {
    const [, service = '', name = ''] = /^\/api\/([a-z]+)\/([A-Za-z]+)$/.exec(path) ?? []
    return this.#services.get(service)?.get(name) ?? null
  }

  /** Never rejects. `isShared`: the caller has allowed the origin of this request. */
  async answer(
    method: HttpMethod,
    request: IncomingMessage,
    response: ServerResponse,
    isShared = false,
  ): Promise<HttpResponse> {
    const trailer = new Metadata()
    const info = { rpc: method.name, node: this.#deps.node, peer: callerOf(request.headers) }
    try {
      if (!isShared) checkSameOrigin(request.headers)
      if (this.#stopping) throw new CodedError('STOPPING')
      if (this.#inFlight >= MAX_CALLS) throw new CodedError('TOO_MANY_CALLS')
      this.#track(response)
      this.#refuseFieldsInAddress(request)
      const sent = await readJson(request, BODY)
      // PHP writes an empty object as an empty list.
      const json = Array.isArray(sent) && sent.length === 0 ? {} : sent
      const message = withBoundedPage(method, method.request.read(json))
      // In protobuf, a missing field cannot be told from false.
      if (method.name === 'VoteTrack' && typeof (json as { up?: unknown }).up !== 'boolean') {
        throw new CodedError('INVALID_ARGUMENT', 'up must be true or false')
      }
      this.#logCall(method, { ...info, request: message })
      const body = await this.#run(method, message, { request, response, trailer })
      return { status: 200, body, headers: this.#headers(trailer) }
    } catch (error) {
      const { log } = this.#deps
      const coded = toCodedError(error, log)
      log.warn(
        { ...info, direction: 'reply', status: coded.code },
        `Node ${info.node} refuses RPC ${info.rpc} called by Node ${info.peer} · ${coded.code}: ${coded.message}`,
      )
      this.#deps.describe(trailer)
      const isIdempotent = request.headers['x-client-id'] !== undefined
      const passOn = coded instanceof NoMember ? passedOn(request) : {}
      const headers = { ...this.#headers(trailer), ...passOn }
      return failure(coded, { ...method, isIdempotent, headers })
    }
  }

  /** Of any method: `PlayNext?id=c` would play another song. Other parameters, as against caches, are ignored. */
  #refuseFieldsInAddress({ url = '' }: IncomingMessage): void {
    if (!url.includes('?')) return
    const methods = [...this.#services.values()].flatMap((service) => [...service.values()])
    for (const name of new URLSearchParams(url.slice(url.indexOf('?'))).keys()) {
      if (!methods.some(({ request }) => request.has(name) || request.has(name.toLowerCase())))
        continue
      const why = `${name} is in the address, but a call takes its fields only in the body`
      throw new CodedError('INVALID_ARGUMENT', why)
    }
  }

  /** Stops accepting calls. Resolves when those in flight have drained, or after the timeout. */
  async close(timeoutMs: number): Promise<void> {
    this.#stopping = true
    if (this.#inFlight === 0) return
    await new Promise<void>((resolve) => {
      const late = setTimeout(resolve, timeoutMs)
      this.#onDrained = () => {
        clearTimeout(late)
        resolve()
      }
    })
  }

  /** A call counts until its response was read. */
  #track(response: ServerResponse): void {
    this.#inFlight += 1
    response.once('close', () => {
      this.#inFlight -= 1
      if (this.#inFlight === 0) this.#onDrained()
    })
  }

  /** A page polls, so reads are logged at `debug` only. */
  #logCall({ mutates, name }: HttpMethod, info: Parameters<LogFormatter['receives']>[0]): void {
    const { log, formatter } = this.#deps
    if (mutates) formatter.tap?.('received', info)
    const { text, fields } = (mutates ? formatter : defaultFormatter).receives(info)
    const facts = { peer: info.peer, rpc: name, direction: 'in', over: 'http', ...fields }
    if (mutates) log.info(facts, text)
    else log.debug(facts, text)
  }

  async #run(
    { handler, decode, response: json }: HttpMethod,
    message: object,
    { request, response, trailer }: Call,
  ): Promise<object> {
    // A client that has already disconnected causes no further event.
    if (response.closed || response.destroyed) throw new CodedError('CALLER_GONE')
    const { remoteAddress, remotePort } = request.socket
    const context: CallContext = {
      metadata: metadataOf(request.headers),
      trailer,
      peer: `${remoteAddress}:${remotePort}`,
      deadline: Number.POSITIVE_INFINITY,
      onEnd: (action) => response.once('close', action),
    }
    const reply = await handler(message, context)
    const answer = (Buffer.isBuffer(reply) ? decode(reply) : reply) as Record<string, unknown>
    // Over gRPC, the reply says this in its `message`. Over HTTP it is an error, as for all other methods.
    if (answer['code'] === 'NO_LEADER')
      throw new CodedError('NO_LEADER', String(answer['detail'] ?? ''))
    return json.write(answer)
  }

  /** Headers that name this node, the leader, and the state that was read. */
  #headers(trailer: Metadata): Readonly<Record<string, string>> {
    const named = ['x-leader', 'x-term', 'x-cluster-id', 'x-applied-index'].flatMap((name) =>
      trailer.get(name).map((value) => [name, String(value)]),
    )
    return { 'x-served-by': this.#deps.node, ...Object.fromEntries(named) }
  }
}

/** Tells the gateway to send the call to another node, if it has offered that (gateway/nginx.conf). */
function passedOn({ headers }: IncomingMessage): Readonly<Record<string, string>> {
  return headers['x-gateway-retries'] === '1' ? { 'x-accel-redirect': '@another_node' } : {}
}

const READS: ReadonlySet<string> = new Set(['GetQueue', 'GetHistory', 'GetMetadata', 'Status'])

/** The unary methods of a service, by name. */
function httpMethods({ service, handlers }: BoundService): ReadonlyMap<string, HttpMethod> {
  const { definition, packageDefinition } = service
  const methods = new Map<string, HttpMethod>()
  for (const [name, method] of Object.entries(definition)) {
    const { requestType, responseType, responseDeserialize, responseStream } =
      method as unknown as MethodDefinition<object, object>
    const handler = handlers[name]
    if (responseStream || handler === undefined) continue
    const request = new ProtoJson(requestType, packageDefinition)
    methods.set(name, {
      name,
      handler,
      request,
      response: new ProtoJson(responseType, packageDefinition),
      mutates: !READS.has(name),
      isList: name === 'GetQueue' || name === 'GetHistory',
      decode: (bytes) => responseDeserialize(bytes),
    })
  }
  return methods
}

interface Call {
  readonly request: IncomingMessage
  readonly response: ServerResponse
  readonly trailer: Metadata
}

function callerOf(headers: IncomingHttpHeaders): string {
  const given = headers[CALLER]
  return typeof given === 'string' && /^[\x21-\x7e]{1,64}$/.test(given) ? given : 'http'
}

function metadataOf(headers: IncomingHttpHeaders): Metadata {
  const metadata = new Metadata()
  for (const name of METADATA) {
    const value = headers[name]
    if (typeof value !== 'string') continue
    if (!/^[\x20-\x7e]{0,512}$/.test(value)) {
      throw new CodedError('INVALID_ARGUMENT', `${name} must be at most 512 ASCII characters`)
    }
    metadata.set(name, value)
  }
  return metadata
}

/** A list takes more time as JSON than as protobuf, so one response has at most this many tracks. */
function withBoundedPage({ isList }: HttpMethod, message: object): object {
  if (!isList) return message
  const { limit } = message as { limit: number }
  if (limit > MAX_LISTED) {
    throw new CodedError('INVALID_ARGUMENT', `limit must be at most ${MAX_LISTED} over HTTP`)
  }
  return limit === 0 ? { ...message, limit: DEFAULT_LISTED } : message
}
