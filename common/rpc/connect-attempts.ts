import { connect, type Socket } from 'node:net'
import type * as grpc from '@grpc/grpc-js'
import { type Connector, onConnector } from '../private-fields.ts'
import { type Keepalive, keepAlive } from './keepalive.ts'

/**
 * Gives each connection of a client a keepalive, and makes `close` end its attempts to connect. grpc-js lets them go on, and
 * each keeps the process alive: for two minutes if the other machine is gone, and for ever if its process is paused. The
 * client needs its own subchannel pool.
 */
export function superviseConnections(client: grpc.Client, keepalive: Keepalive): void {
  const channel = client.getChannel()
  const attempts = new Map<Connector, Socket>()
  let isClosed = false

  onConnector(client, (find) => {
    const connector = find()
    const original = Object.getPrototypeOf(connector) as Connector
    connector.connect = async (...given) => {
      try {
        const transport = await original.connect.apply(connector, given)
        const socket = attempts.get(connector)
        if (transport.session === undefined) return transport // self-check.ts has warned
        keepAlive(transport.session, keepalive, () => {
          transport.handleDisconnect?.()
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
  })

  const close = channel.close.bind(channel)
  channel.close = () => {
    close()
    isClosed = true
    for (const socket of attempts.values()) socket.destroy()
  }
}
