import { once } from 'node:events'
import type { Socket } from 'node:net'
import * as grpc from '@grpc/grpc-js'
import {
  type Connector,
  http2ServersOf,
  MissingField,
  onConnector,
  resolveWith,
  streamOf,
  tcpHandleOf,
} from '../private-fields.ts'
import { ConfigError } from '../process/config-error.ts'

const TIMEOUT_MS = 5000
const METHOD = '/votelab.SelfCheck/Echo'
const CHANNEL = { 'grpc.use_local_subchannel_pool': 1, 'grpc.enable_http_proxy': 0 }
const same = (bytes: Buffer): Buffer => bytes

/** The private fields that a node can do without, and what it loses then. */
const WITHOUT = {
  http2Servers: 'its servers bound no unfinished requests',
  'resolvingLoadBalancer.innerResolver.lookup or .port': 'a slow name server can delay its disk',
  connect: 'it notices late that a peer has vanished',
  session: 'it notices late that a peer has vanished',
  handleDisconnect: 'it notices late that a peer has vanished',
  tcpConnect: 'attempts to connect can delay its end',
  'call.nextCall.stream': 'it receives large transfers slowly',
  'call.nextCall.child.underlyingCalls.http2Stream': 'large transfers are slow',
  '_handle.writeQueueSize or .bytesWritten': 'it can take a slow link for a dead one',
} as const

type Expect = (field: keyof typeof WITHOUT, isThere: unknown) => void

let checked: Promise<string> | undefined

/**
 * Tries the fields of private-fields.ts on one call of this process to itself, once. Resolves with a sentence that says
 * what is missing, or with ''. Rejects with ConfigError if the node would hang, because none of its connections would open.
 */
export function checkPrivateFields(): Promise<string> {
  checked ??= check()
  return checked
}

async function check(): Promise<string> {
  const missing = new Set<keyof typeof WITHOUT>()
  const server = new grpc.Server()
  try {
    await callItself(server, (field, isThere) => isThere || missing.add(field))
  } catch (error) {
    // Any other failure proves nothing. The machine may have no loopback, or be very busy.
    if (error instanceof MissingField) {
      throw new ConfigError([
        `No connection to a peer would open, because ${error.message}: install the version that package.json of votelab names.`,
      ])
    }
  } finally {
    server.forceShutdown()
  }
  if (missing.size === 0) return ''
  const losses = [...new Set([...missing].map((field) => WITHOUT[field]))].join(', and ')
  return `This process misses the private fields ${[...missing].join('; ')} of @grpc/grpc-js or Node.js, so ${losses}: install the versions that package.json of votelab names.`
}

async function callItself(server: grpc.Server, expect: Expect): Promise<void> {
  const echo = (call: grpc.ServerDuplexStream<Buffer, Buffer>): void => {
    expect('call.nextCall.stream', streamOf(call))
    call.on('data', (bytes: Buffer) => call.write(bytes))
  }
  server.register(METHOD, echo, same, same, 'bidi')
  const port = await new Promise<number>((resolve, reject) => {
    server.bindAsync('127.0.0.1:0', grpc.ServerCredentials.createInsecure(), (error, bound) =>
      error === null ? resolve(bound) : reject(error),
    )
  })
  expect('http2Servers', http2ServersOf(server).length > 0)
  const client = new grpc.Client(`127.0.0.1:${port}`, grpc.credentials.createInsecure(), CHANNEL)
  const sockets: Socket[] = []
  for (const each of http2ServersOf(server)) each.on('connection', (it) => sockets.push(it))
  try {
    const isResolved = resolveWith(client, async (host) => [host])
    expect('resolvingLoadBalancer.innerResolver.lookup or .port', isResolved)
    await new Promise<void>((resolve, reject) => {
      onConnector(client, (connector) => inspect(connector, expect, reject))
      const call = client.makeBidiStreamRequest(METHOD, same, same, {
        deadline: Date.now() + TIMEOUT_MS,
      })
      call.on('error', reject).write(Buffer.of(1))
      once(call, 'data').then(() => {
        expect('call.nextCall.child.underlyingCalls.http2Stream', streamOf(call))
        resolve()
      }, reject)
    })
    for (const { writeQueueSize, bytesWritten } of sockets.map(tcpHandleOf)) {
      const hasBoth = writeQueueSize !== undefined && bytesWritten !== undefined
      expect('_handle.writeQueueSize or .bytesWritten', hasBoth)
    }
  } finally {
    // A connection that is closed in order would keep its port for a minute, and another node may need that port.
    for (const socket of sockets) socket.resetAndDestroy()
    client.close()
  }
}

function inspect(find: () => Connector, expect: Expect, fail: (error: unknown) => void): void {
  try {
    const connector = find()
    const { connect, tcpConnect } = connector as Partial<Connector>
    expect('connect', connect)
    expect('tcpConnect', tcpConnect)
    if (connect === undefined) return
    connector.connect = async (...args) => {
      const transport = await connect.apply(connector, args)
      expect('session', transport.session)
      expect('handleDisconnect', transport.handleDisconnect)
      return transport
    }
  } catch (error) {
    fail(error)
  }
}
