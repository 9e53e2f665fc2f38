import assert from 'node:assert/strict'
import { once } from 'node:events'
import { type AddressInfo, connect } from 'node:net'
import { Writable } from 'node:stream'
import { describe, type TestContext, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import type { ClientWritableStream } from '@grpc/grpc-js'
import express from 'express'
import { FanOut } from './fan-out.ts'
import { receiveFile } from './receive-file.ts'

const IDLE_MS = 1000

/** A server whose receiver takes nothing for twice its idle timeout. It answers with the size of the file. */
async function start(t: TestContext): Promise<number> {
  const app = express().post('/', async (request, response) => {
    const paused = sleep(2 * IDLE_MS)
    const never = new Promise<never>(() => undefined)
    const stream = new Writable({
      objectMode: true,
      write: (_chunk, _encoding, done) => void paused.then(() => done()),
    })
    const requests = Object.assign(stream, { cancel() {} }) as ClientWritableStream<object>
    const fan = new FanOut([{ name: 'slow', requests, answer: never }], {}, (data) => data, {})
    const limits = { maxBytes: 2 ** 25, timeoutMs: 60_000, began: performance.now() }
    const file = { request, response, permit: { revoked: never }, ...limits }
    const received = await receiveFile(file, () => fan).catch(() => null)
    await paused
    response.json(received?.size)
  })
  const server = app.listen(0, '127.0.0.1').setTimeout(IDLE_MS)
  t.after(() => server.close().closeAllConnections())
  await once(server, 'listening')
  return (server.address() as AddressInfo).port
}

describe('the idle timeout of an upload', { concurrency: true, timeout: 30_000 }, () => {
  for (const [when, size] of [
    ['after its body', 1000],
    ['in the middle of its body', 10_000_000],
  ] as const) {
    test(`the upload idle timeout does not disconnect a client that waits for a slow participant ${when}`, async (t) => {
      const body = new FormData()
      body.set('file', new Blob([new Uint8Array(size)]), 'a.gif')
      const response = await fetch(`http://127.0.0.1:${await start(t)}`, { method: 'POST', body })
      assert.equal(await response.json(), size)
    })
  }

  test('the upload idle timeout disconnects a client that stops sending', async (t) => {
    const socket = connect(await start(t), '127.0.0.1').resume()
    socket.write(
      'POST / HTTP/1.1\r\nhost: a\r\ncontent-length: 1000\r\ncontent-type: multipart/form-data; boundary=b\r\n\r\n' +
        '--b\r\ncontent-disposition: form-data; name="file"; filename="a.gif"\r\n\r\nGIF',
    )
    await once(socket, 'close')
    assert.equal(socket.bytesRead, 0)
  })
})
