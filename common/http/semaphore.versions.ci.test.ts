import assert from 'node:assert/strict'
import { once } from 'node:events'
import type { IncomingMessage } from 'node:http'
import { connect } from 'node:net'
import { type TestContext, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import express from 'express'
import { eventually } from '../../test/support/child.ts'
import type { CodedError } from '../errors.ts'
import {
  downloadProgress,
  limitConcurrency,
  type Permit,
  TransferSemaphore,
  type TransferSemaphoreOptions,
  uploadProgress,
} from './semaphore.ts'
import { serving } from './test/serving.ts'

const LARGE = Buffer.alloc(16 * 1024 * 1024)

/** Sends a request and reads nothing. */
function stalled(t: TestContext, port: number) {
  const socket = connect(port, '127.0.0.1').pause()
  socket.on('error', () => undefined)
  socket.write('GET / HTTP/1.1\r\nhost: localhost\r\n\r\n')
  t.after(() => socket.destroy())
  return socket
}

test('the idle timeout ends a download whose client does not read, but not one whose response the server is slow to produce', async (t) => {
  const finished: boolean[] = []
  const semaphore = new TransferSemaphore({ capacity: 2, ...downloadProgress })
  const slowly = limitConcurrency(semaphore, async (request, response) => {
    request.socket.setTimeout(1000)
    response.once('close', () => finished.push(response.writableEnded))
    await sleep(2000)
    if (request.path === '/small') response.end('late')
    else response.write(LARGE)
  })
  const port = await serving(t, express().use(slowly))
  stalled(t, port)
  assert.equal(await (await fetch(`http://127.0.0.1:${port}/small`)).text(), 'late')
  await eventually('both have ended', (see) => see(finished).length === 2)
  assert.deepEqual(finished, [true, false])
})

test('TransferSemaphore: any number of clients that do not read their responses cannot block other clients', async (t) => {
  let arrived = 0
  const app = express()
  app.use((_request, _response, next) => {
    arrived += 1
    next()
  })
  app.get(
    '/',
    limitConcurrency(
      new TransferSemaphore({ capacity: 2, ...downloadProgress, maxCreditMs: 0 }),
      (_request, response) => void response.end(LARGE),
    ),
  )
  app.use(((_error, _request, response, _next) =>
    response.destroy()) as express.ErrorRequestHandler)
  const port = await serving(t, app)
  for (let client = 0; client < 200; client += 1) stalled(t, port)
  await eventually('all have arrived', (see) => see(arrived) === 200)
  for (let round = 0; round < 3; round += 1) {
    // Only the head counts: on a busy machine, this client may itself be too slow for the body.
    const answer = await fetch(`http://127.0.0.1:${port}/`)
    assert.equal(answer.status, 200)
    await answer.body?.cancel()
  }
})

/** Reads a response at this many KiB a second, in small steps, so that only the kernel holds unread bytes. */
function steadyReader(t: TestContext, port: number, rate: number): void {
  const began = performance.now()
  let bytes = 0
  const callback = (count: number) => {
    bytes += count
    setTimeout(() => socket.resume(), began + (bytes / 1024 / rate) * 1000 - performance.now())
    return false
  }
  const socket = connect({
    port,
    host: '127.0.0.1',
    onread: { buffer: Buffer.alloc(2048), callback },
  })
  socket.on('error', () => undefined)
  socket.write(`GET /?${rate} HTTP/1.1\r\nhost: localhost\r\n\r\n`)
  t.after(() => socket.destroy())
}

test('when clients wait for a download slot, a download at 4 KiB/s is cut off to free one, but those at 17 KiB/s or more continue', {
  skip: process.platform !== 'linux' && 'only Linux lists what a client has yet to receive',
}, async (t) => {
  const rates = [17, 28, 100, 4]
  const semaphore = new TransferSemaphore({ capacity: rates.length, ...downloadProgress })
  const admitted: string[] = []
  const evicted: string[] = []
  const port = await serving(t, (request, response) => {
    const [, rate = 'none'] = request.url?.split('?') ?? []
    const send = async ({ revoked }: Permit) => {
      admitted.push(rate)
      for (let sent = 0; sent < 128; sent += 1) response.write(LARGE.subarray(0, 256 * 1024))
      await revoked.catch(() => evicted.push(rate))
    }
    semaphore.withPermit(request, send).then(
      () => response.destroy(),
      () => response.destroy(),
    )
  })
  for (const rate of rates) steadyReader(t, port, rate)
  await eventually('all have begun', (see) => see(admitted).length === rates.length)
  for (let waiter = 0; waiter < 10; waiter += 1) stalled(t, port)
  await eventually(
    'two were evicted, one after the other',
    (see) => see(evicted).length >= 2,
    90_000,
  )
  assert.deepEqual(evicted, ['4', 'none'])
})

/** A server with one permit. Requests that get it wait for `open`, and then read their bodies. */
async function gated(t: TestContext, options: Partial<TransferSemaphoreOptions> = {}) {
  const places = new TransferSemaphore({ capacity: 1, ...uploadProgress, ...options })
  const arrived: IncomingMessage[] = []
  const admitted: IncomingMessage[] = []
  const refused: string[] = []
  let open: () => void = () => undefined
  const gate = new Promise<void>((resolve) => {
    open = resolve
  })
  const port = await serving(t, (request, response) => {
    arrived.push(request)
    places
      .withPermit(request, async ({ revoked: lost }) => {
        admitted.push(request)
        await Promise.race([gate, lost])
        await once(request.resume(), 'end')
      })
      .catch(({ code, httpStatus }: CodedError) => {
        refused.push(code)
        response.statusCode = httpStatus
      })
      .finally(() => response.end())
  })
  const post = async (bytes: number) =>
    (await fetch(`http://127.0.0.1:${port}/`, { method: 'POST', body: Buffer.alloc(bytes) })).status
  return { port, post, open, arrived, admitted, refused }
}

test('TransferSemaphore: a burst of requests waits, and is admitted in the order of arrival', async (t) => {
  const { post, open, arrived, admitted } = await gated(t, { waitsForClient: () => false })
  const statuses = Promise.all(Array.from({ length: 200 }, () => post(10)))
  await eventually('all have arrived', (see) => see(arrived).length === 200)
  assert.equal(admitted.length, 1)
  open()
  assert.deepEqual(new Set(await statuses), new Set([200]))
  assert(admitted.every((request, index) => request === arrived[index]))
})

test('an upload is not cut off as too slow if it is the server that is slow to read it, even while another client waits', async (t) => {
  const { post, open, arrived } = await gated(t)
  const first = post(LARGE.length)
  await eventually('its body is arriving', (see) => see(arrived[0]?.readableLength ?? 0) > 0)
  const second = post(10)
  await sleep(3000)
  open()
  assert.deepEqual(await Promise.all([first, second]), [200, 200])
})

test('TransferSemaphore: a waiting request is removed from the queue when its client disconnects or the server stops', async (t) => {
  const stop = new AbortController()
  const { port, arrived, admitted, refused } = await gated(t, { stopping: stop.signal })
  stalled(t, port)
  await eventually('the permit is taken', (see) => see(admitted).length === 1)
  const [leaving] = [stalled(t, port), stalled(t, port)]
  await eventually('two wait', (see) => see(arrived).length === 3)
  leaving.destroy()
  await eventually('one has left', (see) => see(refused).length === 1)
  stop.abort()
  await eventually('all have ended', (see) => see(refused).length === 3)
  assert.deepEqual(refused, ['CALLER_GONE', 'STOPPING', 'STOPPING'])
  assert.equal(admitted.length, 1)
})
