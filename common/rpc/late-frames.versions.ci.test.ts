// Only some versions of nghttp2 end a connection for late frames: see reset-budget.ts.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { type TestContext, test } from 'node:test'
import { status } from '@grpc/grpc-js'
import { Child } from '../../test/support/child.ts'
import { freePort } from '../../test/support/ports.ts'
import { createLogger } from '../process/logger.ts'
import { createClient } from './client.ts'
import { widenWindow } from './flow-control.ts'
import { defaultFormatter } from './logging.ts'
import { CHUNK, CONNECTION_WINDOW_BYTES, transfers } from './test/transfers.ts'

const LONG = { deadlineMs: 120_000 }

async function start(context: TestContext, env = {}) {
  const ADDRESS = `127.0.0.1:${await freePort()}`
  const server = new Child('server', 'common/rpc/test/transfers-main.js', { ADDRESS, ...env })
  server.start()
  const { log } = createLogger({ node: 'a', level: 'silent', format: 'json' })
  const options = { log, node: 'a', peer: 'b', formatter: defaultFormatter }
  const client = createClient(transfers, ADDRESS, options)
  context.after(() => {
    client.close()
    return server.end('SIGKILL')
  })
  await server.line(/listens/)
  /** Opens a call. The result asks it for the address of its connection, and rejects if that has ended. */
  const openCall = () => {
    const call = client.bidirectional('Peer', LONG)
    const ended = once(call, 'error')
    return async () => {
      call.write(Buffer.of(1))
      const [answer] = await Promise.race([once(call, 'data'), ended])
      assert(Buffer.isBuffer(answer), `the bystander has failed: ${answer}`)
      return String(answer)
    }
  }
  const bystander = openCall()
  await bystander()
  return {
    bystander,
    hasNewConnection: async () => (await bystander()) !== (await openCall()()),
    /** Resolves at the first chunk. */
    async download(chunks = 40) {
      const call = client.serverStream('Download', Buffer.of(chunks), LONG)
      const code = new Promise((resolve) => call.on('status', (it) => resolve(it.code)))
      await once(
        call.on('error', () => undefined),
        'data',
      )
      widenWindow(call, CONNECTION_WINDOW_BYTES, CHUNK.length)
      const abandon = async () => {
        call.destroy().cancel() // as the end of a `for await` does
        assert.notEqual(await code, status.UNAVAILABLE)
      }
      return { code, abandon }
    },
    async upload() {
      const call = client.bidirectional('Upload', LONG).resume()
      for (let chunk = 0; chunk < 4; chunk += 1) call.write(CHUNK)
      return (await once(call, 'error'))[0].code
    },
  }
}

test('gRPC: 200 downloads that are abandoned one after the other break no other call', async (context) => {
  const { download, bystander } = await start(context)
  for (let count = 0; count < 200; count += 1) await (await download()).abandon()
  await bystander()
})

test('gRPC: 128 downloads that are abandoned at once break no other call', async (context) => {
  const { download, bystander } = await start(context)
  for (let round = 0; round < 4; round += 1) {
    await Promise.all(Array.from({ length: 128 }, async () => (await download()).abandon()))
  }
  await bystander()
})

test('gRPC: 200 uploads that admission control sheds break no other call', async (context) => {
  const { upload, hasNewConnection } = await start(context, { SHEDS: '1' })
  for (let count = 0; count < 200; count += 1)
    assert.equal(await upload(), status.RESOURCE_EXHAUSTED)
  assert(await hasNewConnection())
})

test('gRPC: complete downloads, a single abandoned one and uploads that a handler refuses need no new connection', async (context) => {
  const { download, upload, hasNewConnection } = await start(context)
  const all = await Promise.all(Array.from({ length: 128 }, () => download(2)))
  for (const { code } of all) assert.equal(await code, status.OK)
  for (const { abandon } of all) await abandon() // they have ended already
  await (await download()).abandon()
  for (let count = 0; count < 100; count += 1) assert.equal(await upload(), status.INVALID_ARGUMENT)
  assert(!(await hasNewConnection()))
})
