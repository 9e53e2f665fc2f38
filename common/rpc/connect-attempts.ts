import type { Http2Session } from 'node:http2'
import { connect, type NetConnectOpts, type Socket } from 'node:net'
import type * as grpc from '@grpc/grpc-js'
import { type Keepalive, keepAlive } from './keepalive.ts'

// These are private parts of grpc-js, because there is no public way to its sockets. connect-attempts.test.ts fails if a
// new version changes them.

interface Transport {
  readonly session: Http2Session
  /** Ends the calls of the connection, and makes the channel open another one. */
  handleDisconnect(): void
}

interface Connector {
  /** Makes the TCP connection, and then the handshakes of TLS and HTTP/2. */
  connect(...args: unknown[]): Promise<Transport>
  tcpConnect(address: NetConnectOpts, options: grpc.ChannelOptions): Promise<Socket>
}

interface DnsResolver {
  readonly port: number
  lookup(host: string): Promise<{ host: string; port: number }[]>
}

interface Channel {
  readonly internalChannel: {
    readonly resolvingLoadBalancer: { readonly innerResolver: DnsResolver }
    readonly subchannelPool: { getOrCreateSubchannel(...args: unknown[]): { connector: Connector } }
  }
  close(): void
}

/** Makes a client get the addresses of a host name from `resolve`. */
export function resolveWith(
  client: grpc.Client,
  resolve: (host: string) => Promise<string[]>,
): void {
  const { internalChannel } = client.getChannel() as unknown as Channel
  const resolver = internalChannel.resolvingLoadBalancer.innerResolver
  resolver.lookup = async (name) =>
    (await resolve(name)).map((host) => ({ host, port: resolver.port }))
}

/**
 * Gives each connection of a client a keepalive, and makes `close` end its attempts to connect. grpc-js lets them go on, and
 * each keeps the process alive: for two minutes if the other machine is gone, and for ever if its process is paused. The
 * client needs its own subchannel pool.
 */
export function superviseConnections(client: grpc.Client, keepalive: Keepalive): void {
  const channel = client.getChannel() as unknown as Channel
  const pool = channel.internalChannel.subchannelPool
  const attempts = new Map<Connector, Socket>()
  let isClosed = false

  const getOrCreate = pool.getOrCreateSubchannel.bind(pool)
  pool.getOrCreateSubchannel = (...args) => {
    const subchannel = getOrCreate(...args)
    const { connector } = subchannel
    const original = Object.getPrototypeOf(connector) as Connector
    connector.connect = async (...given) => {
      try {
        const transport = await original.connect.apply(connector, given)
        const socket = attempts.get(connector)
        keepAlive(transport.session, keepalive, () => {
          transport.handleDisconnect()
          socket?.destroy() // or it would stay open until its data are sent
        })
        return transport
      } finally {
        attempts.delete(connector)
      }
    }
    connector.tcpConnect = (address, options) =>
      new Promise((resolve, reject) => {
        const isProxied = 'grpc.http_connect_target' in options
        if (isProxied) return resolve(original.tcpConnect.call(connector, address, options))
        if (isClosed) return reject(new Error('the channel is closed'))
        const socket = connect(address, () => resolve(socket))
        socket.on('error', reject).on('close', () => reject(new Error('Socket closed')))
        attempts.set(connector, socket)
      })
    return subchannel
  }

  const close = channel.close.bind(channel)
  channel.close = () => {
    close()
    isClosed = true
    for (const socket of attempts.values()) socket.destroy()
  }
}
