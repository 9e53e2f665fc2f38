import assert from 'node:assert/strict'
import { once } from 'node:events'
import { type TestContext, test } from 'node:test'
import * as grpc from '@grpc/grpc-js'
import { eventually } from '../../test/support/child.ts'
import { freePort } from '../../test/support/ports.ts'
import { createLogger } from '../process/logger.ts'
import { createClient } from './client.ts'
import { defaultFormatter } from './logging.ts'
import type { Service } from './proto.ts'
import { type Method, method } from './test/transfers.ts'

const definition = { Echo: method('Echo', true), Ask: method('Ask', false) }
const service = { definition } as unknown as Service<{ Echo: Method; Ask: Method }>
const LONG = { deadlineMs: 120_000 }
const BYTES = Buffer.from('bytes')

/** A server that answers `Ask` only if the request has bytes, and a client with an open `Echo`. */
async function start(t: TestContext) {
  const peers = new Set<string>()
  const seen = { peers, unanswered: 0 }
  const server = new grpc.Server()
  server.addService(definition, {
    Echo: (call: grpc.ServerDuplexStream<Buffer, Buffer>) =>
      call.on('data', (bytes) => call.write(bytes)),
    Ask: (call: grpc.ServerUnaryCall<Buffer, Buffer>, answer: grpc.sendUnaryData<Buffer>) => {
      if (call.request.length === 0) {
        seen.unanswered += 1
        return
      }
      // Only answered calls count: the peer of a call that was reset before it is handled is "unknown".
      peers.add(call.getPeer())
      answer(null, call.request)
    },
  })
  const address = `127.0.0.1:${await freePort()}`
  await new Promise((bound) =>
    server.bindAsync(address, grpc.ServerCredentials.createInsecure(), bound),
  )
  const { log } = createLogger({ node: 'a', level: 'silent', format: 'json' })
  const client = createClient(service, address, {
    log,
    node: 'a',
    peer: 'b',
    formatter: defaultFormatter,
  })
  t.after(() => {
    client.close()
    server.forceShutdown()
  })
  const echo = client.bidirectional('Echo', LONG)
  let streamError: Error | null = null
  echo.on('error', (error) => {
    streamError = error
  })
  const assertEchoes = async () => {
    assert.equal(streamError, null)
    echo.write(BYTES)
    assert.deepEqual(await once(echo, 'data'), [BYTES])
  }
  await assertEchoes()
  return { client, seen, assertEchoes }
}

test('gRPC: cancelling thousands of calls simultaneously does not break the client’s other calls', async (t) => {
  const { client, seen, assertEchoes } = await start(t)
  const begin = () => {
    const stop = new AbortController()
    const answer = client.unary('Ask', Buffer.alloc(0), { ...LONG, signal: stop.signal })
    assert.ok(client.connected())
    return { stop, failed: assert.rejects(answer, { code: grpc.status.CANCELLED }) }
  }
  const calls: ReturnType<typeof begin>[] = []
  // All in one turn would block a busy machine for longer than the client waits for a new connection.
  while (calls.length < 3000) {
    calls.push(...Array.from({ length: 150 }, begin))
    await eventually('all have arrived', (see) => see(seen.unanswered) === calls.length)
  }
  for (const { stop } of calls) stop.abort()
  await Promise.all(calls.map(({ failed }) => failed))
  assert.deepEqual(await client.unary('Ask', BYTES, LONG), BYTES)
  await assertEchoes()
})

test('gRPC: a client opens a new connection after many timed-out calls (HTTP/2 stream resets), but not after many answered ones', async (t) => {
  const { client, seen, assertEchoes } = await start(t)
  // 950 calls are too few to make the server end the connection itself.
  const many = async (call: () => Promise<unknown>) => {
    for (let round = 0; round < 5; round += 1) await Promise.all(Array.from({ length: 190 }, call))
    await client.unary('Ask', BYTES, LONG)
  }
  await many(() => client.unary('Ask', BYTES, LONG))
  assert.equal(seen.peers.size, 1)
  await many(() => assert.rejects(client.unary('Ask', Buffer.alloc(0), { deadlineMs: 50 })))
  assert.equal(seen.peers.size, 2)
  await assertEchoes()
})
