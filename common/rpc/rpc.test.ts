import assert from 'node:assert/strict'
import { after, before, test } from 'node:test'
import * as grpc from '@grpc/grpc-js'
import type { DecisionServiceDefinition } from '../../protos/types/coordinator/DecisionService.ts'
import { Relay } from '../../test/proof/relay.ts'
import { eventually } from '../../test/support/child.ts'
import { freePort } from '../../test/support/ports.ts'
import { REPLACED_DATES } from '../../test/support/replaced-date.ts'
import { CodedError } from '../errors.ts'
import { partition } from '../faults/partition.ts'
import { createLogger } from '../process/logger.ts'
import { createClient, hasStatus, peerChannelOptions, type RpcClient } from './client.ts'
import { defaultFormatter } from './logging.ts'
import { ERROR_CODE, loadService } from './proto.ts'
import { bindService, type RpcServer, startServer } from './server.ts'

const service = loadService<DecisionServiceDefinition>(
  'coordinator.proto',
  'coordinator.DecisionService',
)

let calls = 0
let act: () => Promise<void> = () => Promise.resolve()
const lines: string[] = []
const { log } = createLogger({
  node: 'x',
  level: 'info',
  format: 'pretty',
  destination: { write: (line) => lines.push(line.replace(/^\S+ [A-Z]+ +/, '').trimEnd()) },
})

let server: RpcServer
let client: RpcClient<DecisionServiceDefinition>
const open = (port: number) =>
  createClient(service, `127.0.0.1:${port}`, {
    log,
    node: 'n2',
    peer: 'n1',
    formatter: defaultFormatter,
  })

before(async () => {
  const served = bindService(service, {
    unary: {
      DecisionRequest: async () => {
        calls += 1
        await act()
        return { decision: 'COMMIT' as const, nodeId: 'n1' }
      },
    },
  })
  server = await startServer({
    host: '127.0.0.1',
    port: await freePort(),
    node: 'n1',
    log,
    formatter: defaultFormatter,
    services: [served],
  })
  client = open(server.port)
})
after(async () => {
  client.close()
  await server.close(100)
})

const ask = (deadlineMs = 5000, signal?: AbortSignal) =>
  client.unary('DecisionRequest', {}, { deadlineMs, ...(signal === undefined ? {} : { signal }) })

test('gRPC: a call is logged by both client and server, and the server also logs when it rejects one', async () => {
  act = () => Promise.resolve()
  lines.length = 0
  assert.equal((await ask()).decision, 'COMMIT')
  assert.deepEqual(lines, [
    'Node n2 sends RPC DecisionRequest to Node n1',
    'Node n1 runs RPC DecisionRequest called by Node n2',
  ])
  act = () => Promise.reject(new CodedError('PICTURE_LOCKED'))
  await assert.rejects(ask())
  assert.match(
    lines.at(-1) ?? '',
    /^Node n1 refuses RPC DecisionRequest called by Node n2 · ABORTED: /,
  )
})

test('gRPC: a CodedError reaches the client with its status and code, any other error as INTERNAL without its text', async () => {
  act = () => Promise.reject(new CodedError('NOT_STAGED'))
  await assert.rejects(ask(), (error: grpc.ServiceError) => {
    assert.equal(hasStatus(error, grpc.status.FAILED_PRECONDITION), true)
    return error.metadata.get(ERROR_CODE)[0] === 'NOT_STAGED'
  })
  act = () => Promise.reject(new Error('a secret path'))
  await assert.rejects(ask(), (error: grpc.ServiceError) => {
    assert.equal(error.code, grpc.status.INTERNAL)
    return !error.details.includes('secret')
  })
  // A handler that throws before it waits for anything is no different.
  act = () => {
    throw new CodedError('INVALID_NAME')
  }
  await assert.rejects(ask(), { code: grpc.status.INVALID_ARGUMENT })
})

test('gRPC: automatic retries are off, so a call that fails with UNAVAILABLE reaches the server only once', async () => {
  act = () => Promise.reject(new CodedError('UNREACHABLE'))
  calls = 0
  await assert.rejects(ask(), { code: grpc.status.UNAVAILABLE })
  assert.equal(calls, 1)
  assert.equal(peerChannelOptions['grpc.enable_retries'], 0)
})

test('gRPC: a call ends at its deadline, or when it is cancelled', async () => {
  act = () => new Promise(() => undefined)
  await assert.rejects(ask(50), { code: grpc.status.DEADLINE_EXCEEDED })
  await assert.rejects(ask(5000, AbortSignal.timeout(50)), { code: grpc.status.CANCELLED })
  await assert.rejects(ask(5000, AbortSignal.abort()), { code: grpc.status.CANCELLED })
})

for (const [how, replace] of Object.entries(REPLACED_DATES)) {
  test(`gRPC: a call and a wait for a connection keep their deadlines if ${how}`, {
    timeout: 30_000,
  }, async (t) => {
    const unconnected = open(await freePort())
    t.after(() => unconnected.close())
    t.after(replace())
    act = () => Promise.resolve()
    assert.equal((await ask()).decision, 'COMMIT')
    act = () => new Promise(() => undefined)
    await assert.rejects(ask(50), { code: grpc.status.DEADLINE_EXCEEDED })
    const since = performance.now()
    assert.equal(await unconnected.ready(100), false)
    assert(performance.now() - since >= 100)
  })
}

test('gRPC: processes call each other directly, whatever proxy their environment names', async (t) => {
  act = () => Promise.resolve()
  const variables = ['http_proxy', 'https_proxy', 'grpc_proxy']
  const nobody = `http://127.0.0.1:${await freePort()}`
  for (const name of variables) process.env[name] = nobody
  delete process.env['no_grpc_proxy']
  const own = open(server.port)
  t.after(() => {
    for (const name of variables) delete process.env[name]
    own.close()
  })
  assert.equal((await own.unary('DecisionRequest', {}, { deadlineMs: 5000 })).nodeId, 'n1')
})

test('a node’s RPCs do not reach the nodes that it is partitioned from', async (t) => {
  act = () => Promise.resolve()
  partition.isEnabled = true
  const own = open(server.port)
  t.after(() => {
    partition.set([])
    partition.isEnabled = false
    own.close()
  })
  const send = () => own.unary('DecisionRequest', {}, { deadlineMs: 5000 })
  await send()
  calls = 0
  partition.set(['n1'])
  await assert.rejects(send(), { code: grpc.status.UNAVAILABLE })
  partition.set([])
  await send()
  assert.equal(calls, 1)
})

test('gRPC: a call in flight survives a reconnect of its client', async () => {
  act = () => Promise.resolve()
  assert.equal(await client.ready(5000), true)
  const begun = ask()
  client.reconnect(0)
  assert.equal((await begun).decision, 'COMMIT')
})

test('gRPC: the reconnect backoff is at most one second, and a caller can await the connection', async () => {
  assert.equal(peerChannelOptions['grpc.max_reconnect_backoff_ms'], 1000)
  act = () => Promise.resolve()
  const port = await freePort()
  const early = open(port)
  const nobody = early.unary('DecisionRequest', {}, { deadlineMs: 5000 })
  await assert.rejects(nobody, { code: grpc.status.UNAVAILABLE })
  const waiting = early.ready(10_000)
  const served = bindService(service, {
    unary: { DecisionRequest: () => Promise.resolve({ nodeId: 'late' }) },
  })
  const late = await startServer({
    host: '127.0.0.1',
    port,
    node: 'late',
    log,
    formatter: defaultFormatter,
    services: [served],
  })
  assert.equal(await waiting, true)
  assert.equal((await early.unary('DecisionRequest', {}, { deadlineMs: 5000 })).nodeId, 'late')
  early.close()
  await late.close(100)
})

test('gRPC: a client stuck connecting to a node’s unresponsive old address reaches the new address within 15 s', async () => {
  act = () => Promise.resolve()
  const port = await freePort()
  const clients = [open(port), open(port)]
  const finds = async () => {
    const asked = clients.map((each) => each.unary('DecisionRequest', {}, { deadlineMs: 1000 }))
    return (await Promise.allSettled(asked)).every(({ status }) => status === 'fulfilled')
  }
  try {
    assert.equal(await finds(), false)
    await using silent = await Relay.start(await freePort(), server.port)
    silent.cut('back')
    await using relay = await Relay.start(port, silent.port)
    await eventually('both connect to the old address', (see) => see(silent.carried) === 2)
    relay.redirect(server.port)
    const found = await Promise.all(clients.map((each) => each.ready(15_000)))
    assert.deepEqual(found, [true, true])
    assert.equal(await finds(), true)
  } finally {
    for (const each of clients) each.close()
  }
})

test('gRPC: server startup fails on a method without a handler, and names a port that is in use', async () => {
  assert.throws(() => bindService(service, { unary: {} }), /DecisionRequest has no handler/)
  const again = startServer({
    host: '127.0.0.1',
    port: server.port,
    node: 'n3',
    log,
    formatter: defaultFormatter,
    services: [],
  })
  await assert.rejects(again, new RegExp(`cannot listen on 127.0.0.1:${server.port}: .*in use`))
})

test('gRPC: keepalive pings on an idle connection cause no GOAWAY and no reconnect', async () => {
  await using relay = await Relay.start(await freePort(), server.port)
  const identity = { log, node: 'n2', peer: 'n1', formatter: defaultFormatter }
  // A hundred times as often as the shipped interval: seconds stand for minutes of silence.
  const keepalive = { timeMs: 50, timeoutMs: 10_000 }
  const pinging = createClient(service, `127.0.0.1:${relay.port}`, { ...identity, keepalive })
  try {
    act = () => Promise.resolve()
    assert.equal((await pinging.unary('DecisionRequest', {}, { deadlineMs: 5000 })).nodeId, 'n1')
    const before = relay.bytesThere
    const PING_BYTES = 17
    await eventually('sixty pings went', (see) => see(relay.bytesThere) >= before + 60 * PING_BYTES)
    assert.ok(pinging.connected())
    assert.equal((await pinging.unary('DecisionRequest', {}, { deadlineMs: 5000 })).nodeId, 'n1')
    assert.equal(relay.carried, 1)
  } finally {
    pinging.close()
  }
})
