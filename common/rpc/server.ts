import type { EventEmitter } from 'node:events'
import type { Server, Socket } from 'node:net'
import * as grpc from '@grpc/grpc-js'
import { loadSync } from '@grpc/proto-loader'
import { protoPath as healthProto } from 'grpc-health-check'
import { toCodedError } from '../errors.ts'
import { partitionServerInterceptors } from '../faults/partition.ts'
import { http2ServersOf } from '../private-fields.ts'
import { cannotListen, checkPort } from '../process/listen-error.ts'
import type { Logger } from '../process/logger.ts'
import type { Certificates } from '../tls/certificates.ts'
import { ownCertificates } from '../tls/own.ts'
import { logRefusedCallers, serverCredentials } from '../tls/rpc.ts'
import { authenticateSenders, type Senders } from '../tls/senders.ts'
import { checkAddressee } from './addressee.ts'
import {
  AdmissionControl,
  type InboundLimits,
  installAdmissionControl,
} from './admission-control.ts'
import { addHealth } from './health.ts'
import { installKeepalive, type Keepalive } from './keepalive.ts'
import { type LogFormatter, logReceived } from './logging.ts'
import {
  ERROR_CODE,
  MAX_MESSAGE_BYTES,
  type MethodName,
  type ReceivedOf,
  type ReplyOf,
  type Service,
} from './proto.ts'
import { addReflection } from './reflection.ts'

/** What a handler may know of its call besides the request. */
export interface CallContext {
  /** The metadata that the client sent. */
  readonly metadata: grpc.Metadata
  /** Sent after the reply, or with the error. */
  readonly trailer: grpc.Metadata
  /** The peer's address and port. */
  readonly peer: string
  /** When the client stops waiting, as milliseconds of `Date.now()`; Infinity: it has set no deadline. */
  readonly deadline: number
  /** Runs `action` when the call is over: the reply is sent, or the client has given up. */
  onEnd(action: () => void): void
}

/** A function for every method. If its promise rejects, the call ends with that error. */
export interface Handlers<D> {
  readonly unary: {
    readonly [M in MethodName<D>]?: (
      request: ReceivedOf<D, M>,
      call: CallContext,
    ) => Promise<ReplyOf<D, M>>
  }
  readonly clientStream?: {
    readonly [M in MethodName<D>]?: (
      requests: grpc.ServerReadableStream<ReceivedOf<D, M>, ReplyOf<D, M>>,
    ) => Promise<ReplyOf<D, M>>
  }
  readonly serverStream?: {
    readonly [M in MethodName<D>]?: (
      request: ReceivedOf<D, M>,
      replies: grpc.ServerWritableStream<ReceivedOf<D, M>, ReplyOf<D, M>>,
    ) => Promise<void>
  }
  /**
   * The promise settles when the server has sent everything. The function must not destroy the call, because the client
   * would then wait for the status for ever. A plain `for await` over the call destroys it at the end.
   */
  readonly bidirectional?: {
    readonly [M in MethodName<D>]?: (
      call: grpc.ServerDuplexStream<ReceivedOf<D, M>, ReplyOf<D, M>>,
    ) => Promise<void>
  }
}

type AnyHandler = (...args: unknown[]) => Promise<unknown>

/** A service and the functions that answer its calls. */
export interface BoundService {
  readonly service: Service<unknown>
  readonly handlers: Readonly<Record<string, AnyHandler>>
}

/** Connects functions to the methods of a service. Throws if a method has none. */
export function bindService<D>(service: Service<D>, handlers: Handlers<D>): BoundService {
  const { unary, clientStream, serverStream, bidirectional } = handlers
  const all = { ...unary, ...clientStream, ...serverStream, ...bidirectional }
  for (const name of Object.keys(service.definition)) {
    if (!Object.hasOwn(all, name)) throw new Error(`method ${name} has no handler`)
  }
  return {
    service: service as Service<unknown>,
    handlers: all as Readonly<Record<string, AnyHandler>>,
  }
}

export interface RpcServer {
  readonly port: number
  /** The response to gRPC health checks, for every service of this port. At first it is NOT_SERVING. */
  setServing(serving: boolean): void
  /** Lets calls in flight finish for `graceMs`, then cancels them. */
  close(graceMs: number): Promise<void>
}

export interface ServerOptions {
  readonly host: string
  readonly port: number
  readonly node: string
  readonly log: Logger
  readonly formatter: LogFormatter
  readonly services: readonly BoundService[]
  /** The certificates of this node. null: it uses no TLS. If it is missing: those of the process. */
  readonly certificates?: Certificates | null | undefined
  /** Names the senders of the messages between nodes. With TLS, their certificates must prove it. */
  readonly senders?: Senders
  /** Whether all calls of this caller are logged. If it is missing, all calls are. */
  readonly isKnownCaller?: (caller: string) => boolean
  readonly keepalive?: Keepalive
  readonly limits?: Partial<InboundLimits>
}

/** Closes the connection of a client that has vanished. */
const KEEPALIVE: Keepalive = { timeMs: 30_000, timeoutMs: 10_000 }

/** Starts a gRPC server, with health checks and reflection. Rejects if the port is not free. */
export async function startServer(options: ServerOptions): Promise<RpcServer> {
  const { host, port, node, log, formatter, services, senders, isKnownCaller } = options
  const { certificates = ownCertificates() } = options
  await checkPort(host, port) // grpc-js would print its own error
  const usesTls = certificates !== null
  const authentication = usesTls && senders !== undefined ? [authenticateSenders(senders)] : []
  const server = new grpc.Server({
    interceptors: [
      logReceived(log, node, formatter, isKnownCaller),
      ...authentication,
      ...partitionServerInterceptors(),
    ],
    // Channelz is a service of grpc-js that counts every call. It is not used here.
    'grpc.enable_channelz': 0,
    'grpc.max_receive_message_length': MAX_MESSAGE_BYTES,
    'grpc.max_send_message_length': MAX_MESSAGE_BYTES + 64 * 1024,
    'grpc.max_concurrent_streams': 4096,
  })
  const definitions = services.map(({ service }) => service.definition)
  const setServing = addHealth(server, definitions)
  for (const { service, handlers } of services) {
    server.addService(service.definition, implementation(service.definition, handlers, log, node))
  }
  const packages = services.map(({ service }) => service.packageDefinition)
  addReflection(server, () => [loadSync(healthProto), ...packages])
  const bound = await new Promise<number>((resolve, reject) => {
    const address = host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`
    server.bindAsync(address, serverCredentials(certificates), (error, at) =>
      error === null ? resolve(at) : reject(cannotListen(host, port, error)),
    )
  })
  installAdmissionControl(server, definitions, new AdmissionControl(options.limits))
  installKeepalive(server, options.keepalive ?? KEEPALIVE)
  const sockets = openSockets(server)
  if (usesTls) logRefusedCallers(server, log)
  return {
    port: bound,
    setServing,
    close: (graceMs) =>
      new Promise((resolve) => {
        const cut = setTimeout(() => {
          server.forceShutdown()
          // grpc-js would wait for each client to close its end, which one that has vanished never does.
          for (const socket of sockets) socket.destroy()
          resolve()
        }, graceMs)
        server.tryShutdown(() => {
          clearTimeout(cut)
          resolve()
        })
      }),
  }
}

/** The connections of a server that listens. */
function openSockets(server: grpc.Server): ReadonlySet<Socket> {
  const sockets = new Set<Socket>()
  for (const listening of http2ServersOf<Server>(server)) {
    listening.on('connection', (socket) => {
      sockets.add(socket.once('close', () => sockets.delete(socket)))
    })
  }
  return sockets
}

function implementation(
  definition: grpc.ServiceDefinition,
  handlers: Readonly<Record<string, AnyHandler>>,
  log: Logger,
  node: string,
): grpc.UntypedServiceImplementation {
  return Object.fromEntries(
    Object.entries(definition).map(([name, method]) => {
      const given = handlers[name]
      if (given === undefined) throw new Error(`method ${name} has no handler`)
      const handler = forThisNode(given, node)
      if (method.responseStream && method.requestStream) return [name, duplex(handler, log)]
      if (method.responseStream) return [name, serverStream(handler, log)]
      return [name, method.requestStream ? clientStream(handler, log) : unary(handler, log)]
    }),
  )
}

/**
 * Makes the handler refuse calls for another node. If the handler throws before it returns a promise, this makes a
 * rejected promise of it.
 */
function forThisNode(handler: AnyHandler, node: string): AnyHandler {
  return (...args) => {
    try {
      const { metadata } = args.at(-1) as Pick<CallContext, 'metadata'>
      checkAddressee(metadata, node)
      return handler(...args)
    } catch (error) {
      return Promise.reject(error)
    }
  }
}

/**
 * What a handler may know of its call. This is a class, because V8 keeps an object literal with a getter, and so the
 * whole call, until the next major collection.
 */
class UnaryCall implements CallContext {
  readonly metadata: grpc.Metadata
  readonly trailer = new grpc.Metadata()
  readonly deadline: number
  readonly #call: grpc.ServerUnaryCall<unknown, unknown>

  constructor(call: grpc.ServerUnaryCall<unknown, unknown>) {
    this.metadata = call.metadata
    this.deadline = Number(call.getDeadline())
    this.#call = call
  }

  get peer(): string {
    return this.#call.getPeer()
  }

  onEnd(action: () => void): void {
    this.#call.once('cancelled', action) // grpc-js emits it when a call ends, however it ends
  }
}

function unary(handler: AnyHandler, log: Logger): grpc.handleUnaryCall<unknown, unknown> {
  return (call, callback) => {
    const context = new UnaryCall(call)
    handler(call.request, context).then(
      (reply) => callback(null, reply, context.trailer),
      (error: unknown) => callback(statusOf(error, log, context.trailer)),
    )
  }
}

function clientStream(
  handler: AnyHandler,
  log: Logger,
): grpc.handleClientStreamingCall<unknown, unknown> {
  return (call, callback) => {
    handler(call).then(
      (reply) => callback(null, reply),
      (error: unknown) => callback(statusOf(error, log)),
    )
  }
}

function serverStream(
  handler: AnyHandler,
  log: Logger,
): grpc.handleServerStreamingCall<unknown, unknown> {
  return (call) => {
    handler(call.request, call).then(
      () => call.end(),
      (error: unknown) => refuseStream(call, error, log),
    )
  }
}

function duplex(handler: AnyHandler, log: Logger): grpc.handleBidiStreamingCall<unknown, unknown> {
  return (call) => {
    handler(call).then(
      () => call.end(),
      (error: unknown) => refuseStream(call, error, log),
    )
  }
}

/** Ends a stream with an error. `destroy()` would send no status, and the client would wait for ever. */
function refuseStream(call: EventEmitter, error: unknown, log: Logger): void {
  call.emit('error', asError(statusOf(error, log)))
}

function statusOf(
  error: unknown,
  log: Logger,
  metadata: grpc.Metadata = new grpc.Metadata(),
): grpc.StatusObject {
  const coded = toCodedError(error, log)
  metadata.set(ERROR_CODE, coded.code)
  return { code: coded.grpcStatus, details: coded.message, metadata }
}

function asError(status: grpc.StatusObject): Error {
  return Object.assign(new Error(status.details), status)
}
