import { connect, type NetConnectOpts, type Socket } from 'node:net'
import type * as grpc from '@grpc/grpc-js'

// These are private parts of grpc-js, because there is no public way to its sockets. connect-attempts.test.ts fails if a
// new version changes them.

interface Connector {
  /** Makes the TCP connection, and then the handshakes of TLS and HTTP/2. */
  connect(...args: unknown[]): Promise<unknown>
  tcpConnect(address: NetConnectOpts, options: grpc.ChannelOptions): Promise<Socket>
}

interface Channel {
  readonly internalChannel: {
    readonly subchannelPool: { getOrCreateSubchannel(...args: unknown[]): { connector: Connector } }
  }
  close(): void
}

/**
 * Makes `close` of a client end its attempts to connect. grpc-js lets them go on, and each keeps the process alive: for two
 * minutes if the other machine is gone, and for ever if its process is paused. The client needs its own subchannel pool.
 */
export function endAttemptsOnClose(client: grpc.Client): void {
  const channel = client.getChannel() as unknown as Channel
  const pool = channel.internalChannel.subchannelPool
  const attempts = new Map<Connector, Socket>()
  let isClosed = false

  const getOrCreate = pool.getOrCreateSubchannel.bind(pool)
  pool.getOrCreateSubchannel = (...args) => {
    const subchannel = getOrCreate(...args)
    const { connector } = subchannel
    const original = Object.getPrototypeOf(connector) as Connector
    connector.connect = (...given) =>
      original.connect.apply(connector, given).finally(() => attempts.delete(connector))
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
