import assert from 'node:assert/strict'
import { describe, type TestContext, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import * as grpc from '@grpc/grpc-js'
import type { DecisionServiceDefinition } from '../../protos/types/coordinator/DecisionService.ts'
import { Relay } from '../../test/proof/relay.ts'
import { eventually } from '../../test/support/child.ts'
import { needsLinux } from '../../test/support/needs.ts'
import { freePort } from '../../test/support/ports.ts'
import { createLogger } from '../process/logger.ts'
import { createClient } from './client.ts'
import { defaultFormatter } from './logging.ts'
import { loadService } from './proto.ts'
import { bindService, startServer } from './server.ts'

const service = loadService<DecisionServiceDefinition>(
  'coordinator.proto',
  'coordinator.DecisionService',
)
const { log } = createLogger({ node: 'a', level: 'silent', format: 'json' })
const options = { deadlineMs: 60_000 }

/** A client and a server with a relay between them. The server answers with as many bytes as `number` says. */
async function link(context: TestContext, timeoutMs = 1200) {
  const keepalive = { timeMs: 100, timeoutMs }
  const common = { log, node: 'a', formatter: defaultFormatter, keepalive }
  const calls = { open: 0 }
  const served = bindService(service, {
    unary: {
      DecisionRequest: ({ number, run }, call) => {
        calls.open += 1
        call.onEnd(() => {
          calls.open -= 1
        })
        return run === 'never'
          ? new Promise(() => undefined)
          : Promise.resolve({ log: 'x'.repeat(number) })
      },
    },
  })
  const server = await startServer({ ...common, host: '127.0.0.1', port: 0, services: [served] })
  const relay = await Relay.start(await freePort(), server.port)
  const client = createClient(service, `127.0.0.1:${relay.port}`, {
    ...common,
    peer: 'a',
    channel: { 'grpc-node.flow_control_window': 2 ** 25 },
  })
  context.after(async () => {
    client.close()
    await relay.close()
    await server.close(10)
  })
  await client.unary('DecisionRequest', {}, options)
  return { client, relay, calls }
}

describe('keepalive', { concurrency: true }, () => {
  // A ping waits for three seconds, and HTTP/2 itself acknowledges nothing before 32 kB have arrived.
  const BYTES = 48_000

  test('keepalive does not drop a connection that is busy sending a large request over a 128 kbit/s link', async (context) => {
    const { client, relay } = await link(context)
    relay.throttle(128_000)
    await client.unary('DecisionRequest', { log: 'x'.repeat(BYTES) }, options)
    assert.equal(relay.carried, 1)
  })

  test('keepalive does not drop a connection that is busy receiving a large response over a 128 kbit/s link', async (context) => {
    const { client, relay } = await link(context)
    relay.throttle(128_000)
    const reply = await client.unary('DecisionRequest', { number: BYTES }, options)
    assert.equal(reply.log.length, BYTES)
    assert.equal(relay.carried, 1)
  })

  test('keepalive keeps a slow connection with a full send buffer open, and closes it when the link dies', {
    skip: needsLinux,
  }, async (context) => {
    const { client, relay, calls } = await link(context, 3000)
    const unanswered = client.unary('DecisionRequest', { run: 'never' }, options)
    await eventually('the call has arrived', (see) => see(calls.open) === 1)
    relay.throttle(128_000)
    const large = Array.from({ length: 12 }, () =>
      client.unary('DecisionRequest', { number: 1_000_000 }, options),
    )
    void Promise.allSettled([unanswered, ...large])
    await sleep(6000)
    assert(calls.open > 0, 'the server has closed the connection')
    relay.cut('there')
    relay.cut('back')
    await eventually('the server has ended the calls', (see) => see(calls.open) === 0, 20_000)
  })

  for (const direction of ['there', 'back'] as const) {
    test(`keepalive: both ends notice a link that is cut in the direction "${direction}"`, async (context) => {
      const { client, relay, calls } = await link(context)
      const waiting = client.unary('DecisionRequest', { run: 'never' }, options)
      await eventually('the call has arrived', (see) => see(calls.open) === 1)
      relay.cut(direction)
      await assert.rejects(waiting, { code: grpc.status.UNAVAILABLE })
      await eventually('the server has ended the call', (see) => see(calls.open) === 0)
    })
  }

  test('keepalive: a link that dies in the middle of a transfer is noticed', async (context) => {
    const { client, relay } = await link(context)
    relay.throttle(128_000)
    const sending = client.unary('DecisionRequest', { log: 'x'.repeat(1_000_000) }, options)
    await eventually('the transfer has begun', (see) => see(relay.bytesThere) > 10_000)
    relay.cut('there')
    relay.cut('back')
    await assert.rejects(sending, { code: grpc.status.UNAVAILABLE })
  })
})
