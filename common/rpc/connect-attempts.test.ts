import assert from 'node:assert/strict'
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { test } from 'node:test'
import type { DecisionServiceDefinition } from '../../protos/types/coordinator/DecisionService.ts'
import { eventually } from '../../test/support/child.ts'
import { createLogger } from '../process/logger.ts'
import { createClient } from './client.ts'
import { defaultFormatter } from './logging.ts'
import { loadService } from './proto.ts'
import { startServer } from './server.ts'

const service = loadService<DecisionServiceDefinition>(
  'coordinator.proto',
  'coordinator.DecisionService',
)
const { log } = createLogger({ node: 'a', level: 'silent', format: 'json' })
const common = { log, node: 'a', formatter: defaultFormatter }

test('gRPC: closing a client ends its connection to a server that has not answered yet', async (context) => {
  const mute = createServer().listen(0, '127.0.0.1')
  context.after(() => mute.close())
  await once(mute, 'listening')
  const address = `127.0.0.1:${(mute.address() as AddressInfo).port}`
  const client = createClient(service, address, { ...common, peer: 'b' })
  assert.equal(client.connected(), false)
  const [socket] = (await once(mute, 'connection')) as [Socket]
  context.after(() => socket.destroy())
  socket.on('error', () => undefined).resume()
  client.close()
  await eventually('the connection has ended', () => socket.closed, 20_000)
})

test('gRPC: server shutdown force-closes the connection of an unresponsive client', async (context) => {
  const server = await startServer({ ...common, host: '127.0.0.1', port: 0, services: [] })
  const socket = connect({ host: '127.0.0.1', port: server.port, allowHalfOpen: true })
  context.after(() => socket.destroy())
  await once(socket, 'data')
  await server.close(10)
  const open = () => process.getActiveResourcesInfo().filter((name) => name === 'TCPSocketWrap')
  socket.unref()
  await eventually('no socket keeps this process alive', (see) => see(open()).length === 0, 20_000)
})
