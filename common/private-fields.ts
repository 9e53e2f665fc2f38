// Every private field of grpc-js and of Node.js that this project reads. Neither has a public way to its sockets and
// streams. rpc/self-check.ts tries them all when a node starts, so that a version which renames one is noticed.
import type { Http2Server, Http2Session, Http2Stream } from 'node:http2'
import type { NetConnectOpts, Socket } from 'node:net'
import type * as grpc from '@grpc/grpc-js'

/** A field is missing, and there is no way to do without it. */
export class MissingField extends TypeError {
  readonly field: string

  constructor(field: string) {
    super(`this version of @grpc/grpc-js has no ${field}`)
    this.field = field
  }
}

function required<Owner, Key extends keyof Owner & string>(
  owner: Owner,
  key: Key,
): NonNullable<Owner[Key]> {
  const value = owner[key]
  if (value === undefined || value === null) throw new MissingField(key)
  return value
}

/** The HTTP/2 servers of a gRPC server that listens. */
export function http2ServersOf<Server = Http2Server>(server: grpc.Server): readonly Server[] {
  return [...((server['http2Servers'] as ReadonlyMap<Server, unknown> | undefined)?.keys() ?? [])]
}

interface Transport {
  readonly session?: Http2Session
  /** Ends the calls of the connection, and makes the channel open another one. */
  handleDisconnect?(): void
}

export interface Connector {
  /** Makes the TCP connection, and then the handshakes of TLS and HTTP/2. */
  connect(...args: unknown[]): Promise<Transport>
  tcpConnect(address: NetConnectOpts, options: grpc.ChannelOptions): Promise<Socket>
}

interface DnsResolver {
  readonly port?: number
  lookup?(host: string): Promise<{ host: string; port: number }[]>
}

interface Channel {
  readonly internalChannel?: {
    readonly resolvingLoadBalancer?: { readonly innerResolver?: DnsResolver }
    readonly subchannelPool?: {
      getOrCreateSubchannel?(...args: unknown[]): { connector?: Connector }
    }
  }
}

function internalChannelOf(client: grpc.Client): NonNullable<Channel['internalChannel']> {
  return required(client.getChannel() as Channel, 'internalChannel')
}

/** Makes a client get the addresses of a host name from `resolve`. False: it goes on with its own resolver. */
export function resolveWith(
  client: grpc.Client,
  resolve: (host: string) => Promise<string[]>,
): boolean {
  const resolver = internalChannelOf(client).resolvingLoadBalancer?.innerResolver
  const port = resolver?.port
  if (resolver?.lookup === undefined || port === undefined) return false
  resolver.lookup = async (name) => (await resolve(name)).map((host) => ({ host, port }))
  return true
}

/**
 * Calls `listener` with a function that returns the connector of each address, before that connects. The client needs its
 * own subchannel pool.
 */
export function onConnector(
  client: grpc.Client,
  listener: (connector: () => Connector) => void,
): void {
  const pool = required(internalChannelOf(client), 'subchannelPool')
  const getOrCreate = required(pool, 'getOrCreateSubchannel').bind(pool)
  pool.getOrCreateSubchannel = (...args) => {
    const subchannel = getOrCreate(...args)
    listener(() => required(subchannel, 'connector'))
    return subchannel
  }
}

interface Layer {
  readonly call?: Layer
  readonly nextCall?: Layer
  readonly child?: Layer | null
  readonly underlyingCalls?: readonly Layer[]
  readonly stream?: Http2Stream
  readonly http2Stream?: Http2Stream
}

/** The HTTP/2 stream of a gRPC call, on either side. */
export function streamOf(call: object): Http2Stream | undefined {
  let layer: Layer | undefined = call
  while (layer !== undefined) {
    const stream = layer.stream ?? layer.http2Stream
    if (stream !== undefined) return stream
    layer = layer.call ?? layer.nextCall ?? layer.child ?? layer.underlyingCalls?.[0]
  }
  return undefined
}

/** What Node.js keeps about a connection. With TLS, `_parent` is the TCP connection. */
interface Handle {
  readonly _parent?: Handle
  readonly bytesWritten?: number
  /** What the kernel has not taken yet. */
  readonly writeQueueSize?: number
}

export function tcpHandleOf(socket: Socket): Handle {
  const { _handle: handle } = socket as { _handle?: Handle | null }
  return handle?._parent ?? handle ?? {}
}
