import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer, type IncomingHttpHeaders, type ServerResponse } from 'node:http'
import { Writable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { type TestContext, test } from 'node:test'
import { freePort } from '../../test/support/ports.ts'
import { call } from './forward.ts'
import { Pool } from './pool.ts'
import { SharedStream } from './shared-stream.ts'
import { Upstream } from './upstream.ts'

const refuse = (retryable: boolean) => (response: ServerResponse) =>
  void response.writeHead(503).end(JSON.stringify({ outcome: 'refused', retryable }))

/** What a node can do with a request. One that is `closed` has died since it was found ready. */
const BEHAVIOURS = {
  closed: () => undefined,
  applies: (response: ServerResponse) => void response.end('{}'),
  refuses: refuse(true),
  forbids: refuse(false),
  dies: (response: ServerResponse) => void response.destroy(),
  diesAnswering: (response: ServerResponse) => void response.write('{', () => response.destroy()),
}
type Behaviour = keyof typeof BEHAVIOURS

const done = async () => undefined
const PROCESS = {
  name: 'node',
  state: 'running',
  belongs: true,
  start: done,
  kill: done,
  pause: done,
  resume: done,
} as const
const CHANGE = {
  method: 'POST',
  path: '/change',
  headers: {},
  body: Buffer.from('{}'),
  idleMs: 60_000,
}

async function serve(
  context: TestContext,
  answer: (url: string, headers: IncomingHttpHeaders, response: ServerResponse) => void,
) {
  const server = createServer(({ url = '', headers }, response) => answer(url, headers, response))
  const port = await freePort()
  await once(server.listen(port, '127.0.0.1'), 'listening')
  context.after(() => server.close().closeAllConnections())
  return port
}

/** All its nodes count as ready, in their order. */
class ReadyPool extends Pool {
  override ranked = async () => this.nodes
  override isReady = () => true
  override hasBetter = () => false
}

test('gateway: a write without an idempotency key fails over only if it surely had no effect; if in doubt, its outcome is reported as unknown', async (context) => {
  const got: { behaviour: Behaviour; headers: IncomingHttpHeaders }[] = []
  const ports = new Map<Behaviour, number>([['closed', await freePort()]])
  const all = Object.keys(BEHAVIOURS) as Behaviour[]
  for (const behaviour of all.slice(1)) {
    const port = await serve(context, (_url, headers, response) => {
      got.push({ behaviour, headers })
      BEHAVIOURS[behaviour](response)
    })
    ports.set(behaviour, port)
  }
  for (const pair of all.flatMap((first) => all.map((second) => [first, second] as const))) {
    for (const isRepeatable of [false, true]) {
      got.length = 0
      const pool = new ReadyPool(
        pair.map((each) => new Upstream(each, '127.0.0.1', ports.get(each) ?? 0, PROCESS)),
      )
      const said = await call(pool, { ...CHANGE, isRepeatable }, true, context.signal).then(
        ({ status }) => (status === 200 ? 'done' : 'refused'),
        ({ code }) => (code === 'NOTHING_SENT' ? 'refused' : code),
      )
      pool.close()
      const story = `${pair}, ${isRepeatable ? 'with' : 'without'} an id`
      const unsure = got.filter(({ behaviour }) => behaviour.startsWith('dies')).length
      const applied = got.filter(({ behaviour }) => behaviour === 'applies').length
      assert.equal(said, applied > 0 ? 'done' : unsure > 0 ? 'OUTCOME_UNKNOWN' : 'refused', story)
      const goesOn =
        ['closed', 'refuses'].includes(pair[0]) || (isRepeatable && pair[0].startsWith('dies'))
      const reached = pair.slice(0, goesOn ? 2 : 1).filter((each) => each !== 'closed')
      assert.deepEqual(
        got.map(({ behaviour }) => behaviour),
        reached,
        story,
      )
      const isRetry = got.length === 2 && pair[0].startsWith('dies')
      assert.equal(got.at(-1)?.headers['x-first-tried-ms'] !== undefined, isRetry, story)
    }
  }
})

test('gateway: a write with an idempotency key fails over from a hanging node to a ready one', async (context) => {
  let hangs = false
  const first = await serve(context, (url, _headers, response) => {
    hangs ||= url === '/change'
    if (!hangs) response.end()
  })
  const second = await serve(context, (_url, _headers, response) => {
    response.writeHead(hangs ? 200 : 503).end('second')
  })
  const pool = new Pool(
    [second, first].map((port) => new Upstream(String(port), '127.0.0.1', port, PROCESS)),
  )
  context.after(() => pool.close())
  const { body } = await call(pool, { ...CHANGE, isRepeatable: true }, true, context.signal)
  assert.deepEqual([hangs, String(body)], [true, 'second'])
})

test('gateway: all event subscribers share one upstream connection, to a node that is not at its subscriber limit', async (context) => {
  const head = { node: '2', start: 'a', sequence: 0, time: 0 }
  let streams = 0
  const full = await serve(context, (_url, _headers, response) => {
    response.writeHead(503).end('{"code":"TOO_MANY_VIEWERS"}')
  })
  const free = await serve(context, (_url, _headers, response) => {
    streams += 1
    for (const kind of ['hello', 'snapshot'])
      response.write(`data: ${JSON.stringify({ ...head, kind })}\n\n`)
  })
  const streamOf = (...ports: readonly number[]) =>
    new SharedStream(
      new ReadyPool(ports.map((port) => new Upstream('', '127.0.0.1', port, PROCESS))),
      new Set(),
    )
  await assert.rejects(streamOf(full).feed(undefined), { code: 'TOO_MANY_VIEWERS' })
  const shared = streamOf(full, free)
  context.after(() => shared.close())
  const feeds = await Promise.all(Array.from({ length: 100 }, () => shared.feed(undefined)))
  assert.deepEqual([new Set(feeds).size, streams], [1, 1])
})

test('gateway: a proxied download times out if the backend node stops sending, but not if the client is slow to read', async (context) => {
  const bytes = 32 * 1024 * 1024
  const port = await serve(context, (_url, _headers, response) =>
    response.write(Buffer.alloc(bytes)),
  )
  const read = { method: 'GET', path: '/', headers: {}, isRepeatable: false, idleMs: 1500 }
  const answer = await new Upstream('1', '127.0.0.1', port, PROCESS).send(read, context.signal)
  let received = 0
  const reader = new Writable({
    write(chunk: Buffer, _encoding, next) {
      if (received === 0) setTimeout(next, 2 * read.idleMs)
      else next()
      received += chunk.length
    },
  })
  await assert.rejects(pipeline(answer, reader))
  assert.equal(received, bytes)
})

test('gateway: if the leader refuses a change of members, the caller gets its reason, in whatever order the nodes are asked', async (context) => {
  const refusing = (code: string) =>
    serve(context, (_url, _headers, response) => {
      response.writeHead(409).end(JSON.stringify({ code, outcome: 'refused', retryable: true }))
    })
  const [leader, follower] = [await refusing('MEMBERSHIP_REFUSED'), await refusing('NOT_LEADER')]
  for (const ports of [
    [leader, follower, follower],
    [follower, leader, follower],
    [follower, follower, leader],
  ]) {
    const pool = new ReadyPool(ports.map((port) => new Upstream('', '127.0.0.1', port, PROCESS)))
    context.after(() => pool.close())
    const { body } = await call(
      pool,
      { ...CHANGE, isRepeatable: false },
      true,
      AbortSignal.timeout(60_000),
    )
    assert.match(`${body}`, /MEMBERSHIP_REFUSED/)
  }
})
