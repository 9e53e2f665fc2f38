import assert from 'node:assert/strict'
import { once } from 'node:events'
import { type ClientHttp2Session, connect, type Http2Stream } from 'node:http2'
import { type TestContext, test } from 'node:test'
import { gzipSync } from 'node:zlib'
import * as grpc from '@grpc/grpc-js'
import { eventually } from '../../test/support/child.ts'
import { freePort } from '../../test/support/ports.ts'
import { http2ServersOf } from '../private-fields.ts'
import {
  AdmissionControl,
  type InboundLimits,
  installAdmissionControl,
} from './admission-control.ts'

const same = (bytes: Buffer) => bytes
const method = (path: string, requestStream: boolean) => ({
  path,
  requestStream,
  responseStream: false,
  requestSerialize: same,
  requestDeserialize: same,
  responseSerialize: same,
  responseDeserialize: same,
})
const definition = {
  Echo: method('/test/Echo', false),
  Take: method('/test/Take', false),
  TakeAll: method('/test/TakeAll', true),
}
const LARGE = 3 * 1024 * 1024

/** A server that answers with the length of what it got, and a connection to it. */
async function start(t: TestContext, limits: Partial<InboundLimits>) {
  const server = new grpc.Server()
  const taken: number[] = []
  const lengthOf = (bytes: number) => Buffer.from(String(bytes))
  server.addService(definition, {
    Echo: ({ request }: { request: Buffer }, answer: grpc.sendUnaryData<Buffer>) =>
      answer(null, request),
    Take: ({ request }: { request: Buffer }, answer: grpc.sendUnaryData<Buffer>) => {
      taken.push(request.length)
      answer(null, lengthOf(request.length))
    },
    TakeAll: (
      call: grpc.ServerReadableStream<Buffer, Buffer>,
      answer: grpc.sendUnaryData<Buffer>,
    ) => {
      let all = 0
      call.on('data', (part: Buffer) => {
        all += part.length
      })
      call.on('end', () => answer(null, lengthOf(all)))
    },
  })
  const address = `127.0.0.1:${await freePort()}`
  await new Promise<void>((resolve, reject) => {
    server.bindAsync(address, grpc.ServerCredentials.createInsecure(), (error) =>
      error === null ? resolve() : reject(error),
    )
  })
  installAdmissionControl(server, [definition], new AdmissionControl(limits))
  const streams: Http2Stream[] = []
  for (const http2 of http2ServersOf(server)) {
    http2.on('stream', (stream: Http2Stream) => streams.push(stream))
  }
  // As in grpc-js. Node.js goes on counting the unsent bytes of a stream that was reset.
  const session = connect(`http://${address}`, { maxSessionMemory: Number.MAX_SAFE_INTEGER })
  const client = new grpc.Client(address, grpc.credentials.createInsecure())
  t.after(() => {
    session.destroy()
    client.close()
    server.forceShutdown()
  })
  const take = (bytes: number) =>
    new Promise<number>((resolve, reject) => {
      const { path } = definition.Take
      client.makeUnaryRequest(path, same, same, Buffer.alloc(bytes), (error, answer) =>
        error === null ? resolve(Number(answer)) : reject(error),
      )
    })
  return { session, client, take, taken, streams }
}

/** Begins a call and sends only this much of its message. `code` is null until the server ends the call. */
function begin(session: ClientHttp2Session, bytes: number, { path } = definition.Take) {
  const call = { code: null as string | null }
  const stream = session.request({
    ':method': 'POST',
    ':path': path,
    'content-type': 'application/grpc',
    te: 'trailers',
  })
  stream.on('error', () => undefined)
  stream.on('response', (headers) => {
    call.code = String(headers['x-error-code'])
  })
  stream.resume()
  const head = Buffer.alloc(5)
  head.writeUInt32BE(LARGE, 1)
  stream.write(head)
  if (bytes > 0) stream.write(Buffer.alloc(bytes))
  return call
}

test('gRPC admission control: 40 large requests sent concurrently on one connection all succeed', async (t) => {
  const { client, take } = await start(t, {})
  const sizes = await Promise.all(Array.from({ length: 40 }, () => take(LARGE)))
  assert.deepEqual(new Set(sizes), new Set([LARGE]))
  const total = await new Promise<Buffer | undefined>((resolve, reject) => {
    const call = client.makeClientStreamRequest(
      definition.TakeAll.path,
      same,
      same,
      (error, answer) => (error === null ? resolve(answer) : reject(error)),
    )
    for (let part = 0; part < 10; part += 1) call.write(Buffer.alloc(LARGE))
    call.end()
  })
  assert.equal(Number(total), 10 * LARGE)
})

test('gRPC admission control: a request whose message does not arrive in time is aborted', async (t) => {
  const { session, take } = await start(t, { receiveTimeoutMs: 300 })
  const calls = [begin(session, 0), begin(session, 1000), begin(session, 200_000)]
  await eventually('all have ended', () => calls.every(({ code }) => code !== null))
  assert.deepEqual(new Set(calls.map(({ code }) => code)), new Set(['REQUEST_TIMEOUT']))
  assert.equal(await take(10), 10)
})

test('gRPC admission control: a small chunk of a streaming upload has a longer receive timeout than large chunks and unary requests', async (t) => {
  const { session } = await start(t, { receiveTimeoutMs: 300, chunkTimeoutMs: 4000 })
  const chunk = begin(session, 1000, definition.TakeAll)
  const others = [begin(session, 1000), begin(session, 500_000, definition.TakeAll)]
  await eventually('the others have ended', () => others.every(({ code }) => code !== null))
  assert.equal(chunk.code, null)
  await eventually('the chunk has ended', (see) => see(chunk.code) === 'REQUEST_TIMEOUT')
})

test('gRPC admission control: if partly received requests exceed the memory limit, the oldest are aborted and new ones are served', async (t) => {
  const { session, take } = await start(t, { bytes: 1024 * 1024, idleTimeoutMs: 60_000 })
  const calls = Array.from({ length: 100 }, () => begin(session, 50_000))
  const ended = () => calls.filter(({ code }) => code === 'OVERLOADED').length
  await eventually('most have ended', (see) => see(ended()) >= 80)
  assert.equal(calls.at(-1)?.code, null)
  assert.equal(await take(10), 10)
})

test('gRPC admission control: if stalled large requests hold all concurrency permits, one is aborted so that a new request is served', async (t) => {
  const { session, take, streams } = await start(t, { large: 4, idleTimeoutMs: 200 })
  const calls = Array.from({ length: 4 }, () => begin(session, 200_000))
  await eventually(
    'they have arrived',
    (see) => see(streams[0]?.session?.socket.bytesRead ?? 0) > 800_000,
  )
  assert.equal(await take(LARGE), LARGE)
  assert(calls.some(({ code }) => code === 'REQUEST_TIMEOUT'))
})

/** Sends a whole message. It neither ends the request nor reads the answer. */
function whole(session: ClientHttp2Session, path: string, message: Buffer, encoding = 'identity') {
  const headers = { 'content-type': 'application/grpc', 'grpc-encoding': encoding }
  const stream = session.request({ ':method': 'POST', ':path': path, ...headers })
  stream.on('error', () => undefined)
  const head = Buffer.of(encoding === 'identity' ? 0 : 1, 0, 0, 0, 0)
  head.writeUInt32BE(message.length, 1)
  stream.write(Buffer.concat([head, message]))
  return stream
}

const SOON = { timeout: 30_000 }

test(
  'gRPC admission control: a client that leaves its request unfinished gets a timeout error when another call needs its slot',
  SOON,
  async (t) => {
    const { session } = await start(t, { large: 1, idleTimeoutMs: 200 })
    const message = Buffer.alloc(200_000)
    for (const [encoding, bytes] of Object.entries({
      identity: message,
      gzip: gzipSync(message),
    })) {
      const streams = [1, 2].map(() => whole(session, definition.Take.path, bytes, encoding))
      const [headers] = await Promise.race(streams.map((stream) => once(stream, 'response')))
      assert.equal(headers['x-error-code'], 'REQUEST_TIMEOUT')
    }
  },
)

test(
  'gRPC admission control: when waiting requests have buffered more bytes than the memory limit, the oldest is rejected',
  SOON,
  async (t) => {
    // Each has shown less than 70 KB when it is told to wait, and then takes in at least 64 KB more.
    const { session, streams } = await start(t, {
      large: 0,
      bytes: 20 * 90_000,
      idleTimeoutMs: 500,
    })
    const calls = Array.from({ length: 20 }, () => begin(session, 300_000))
    await eventually('the oldest is refused', (see) => see(calls[0]?.code) === 'OVERLOADED', 10_000)
    await eventually('its stream is gone', (see) => see(streams[0]?.destroyed) === true, 10_000)
  },
)

test(
  'gRPC admission control: a request rejected as timed out never reaches its handler, even if its message had fully arrived',
  SOON,
  async (t) => {
    const { session, take, taken } = await start(t, { receiveTimeoutMs: 200 })
    const stream = whole(session, definition.Take.path, Buffer.alloc(7)).resume()
    assert.equal((await once(stream, 'response'))[0]['x-error-code'], 'REQUEST_TIMEOUT')
    await take(10)
    assert.deepEqual(taken, [10])
  },
)

test(
  'gRPC admission control: 30 concurrent gzip-compressed requests all succeed',
  SOON,
  async (t) => {
    const { session } = await start(t, {})
    const answers = Array.from({ length: 30 }, async () => {
      const stream = whole(session, definition.Take.path, gzipSync('abc'), 'gzip').end()
      return String((await once(stream, 'data'))[0].subarray(5))
    })
    assert.deepEqual(new Set(await Promise.all(answers)), new Set(['3']))
  },
)

test(
  'gRPC admission control: a client that never reads its response does not block the next large request for ever',
  SOON,
  async (t) => {
    const { session, take } = await start(t, { large: 1, writeTimeoutMs: 200 })
    await once(whole(session, definition.Echo.path, Buffer.alloc(500_000)).end(), 'response')
    assert.equal(await take(200_000), 200_000)
  },
)

test(
  'gRPC admission control: a streaming upload’s 64 KiB chunk is accepted even when no slot for large requests is free',
  SOON,
  async (t) => {
    const { session } = await start(t, { large: 0 })
    const stream = whole(session, definition.TakeAll.path, Buffer.alloc(65_536)).end()
    assert.equal(String((await once(stream, 'data'))[0].subarray(5)), '65536')
  },
)

test('gRPC admission control: when 16 callers keep sending large requests over one channel, none of them is starved', async (t) => {
  const { take } = await start(t, {})
  let all = 0
  const counts = await Promise.all(
    Array.from({ length: 16 }, async () => {
      let own = 0
      for (; all < 160; own += 1) {
        await take(300_000)
        all += 1
      }
      return own
    }),
  )
  assert(Math.min(...counts) >= 5, `calls of each worker: ${counts}`)
})

test('gRPC admission control: a new large request is served without waiting behind hundreds of requests whose senders have stalled', async (t) => {
  const { session, take, streams } = await start(t, { large: 2, idleTimeoutMs: 1000 })
  const calls = Array.from({ length: 200 }, () => begin(session, 40_000))
  const ended = () => calls.filter(({ code }) => code !== null).length
  const waiting = () => streams.filter((stream) => stream.isPaused()).length
  await eventually('all have arrived', (see) => see(ended() + waiting()) >= 198, 60_000)
  const before = waiting()
  assert.equal(await take(200_000), 200_000)
  assert(waiting() > before / 2)
})

test('gRPC admission control: 1,500 rejected calls on one connection each get OVERLOADED, and the connection stays usable', async (t) => {
  const { session } = await start(t, { bytes: 20_000, large: 0, idleTimeoutMs: 100 })
  for (let round = 0; round < 30; round += 1) {
    const codes = Array.from({ length: 50 }, async () => {
      const stream = whole(session, definition.Take.path, Buffer.alloc(60_000)).resume()
      const [headers] = await Promise.race([once(stream, 'response'), once(stream, 'close')])
      return headers?.['x-error-code']
    })
    assert.deepEqual(new Set(await Promise.all(codes)), new Set(['OVERLOADED']), `round ${round}`)
  }
  const stream = whole(session, definition.Take.path, Buffer.alloc(7)).end()
  assert.equal(String((await once(stream, 'data'))[0].subarray(5)), '7')
})
