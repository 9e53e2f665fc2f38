import assert from 'node:assert/strict'
import { type TestContext, test } from 'node:test'
import { CodedError } from '../../../common/errors.ts'
import { send } from '../../../common/http/response.ts'
import { saying, serving } from '../../../common/http/test/serving.ts'
import { createLogger } from '../../../common/process/logger.ts'
import { defaultFormatter, type LogFormatter, type RpcInfo } from '../../../common/rpc/logging.ts'
import { loadService } from '../../../common/rpc/proto.ts'
import { type BoundService, bindService, type CallContext } from '../../../common/rpc/server.ts'
import type { AdminServiceDefinition } from '../../../protos/types/admin/AdminService.ts'
import { eventually } from '../../../test/support/child.ts'
import { queueService } from '../wire/queue-wire.ts'
import { JsonApi } from './json-api.ts'

const adminService = loadService<AdminServiceDefinition>('admin.proto', 'admin.AdminService')
const CLIENT = { 'x-client-id': '2894e6fd-267d-42d8-9b3e-8c383bed93ce', 'x-request-id': '7' }

type Handler = (request: object, call: CallContext) => Promise<object>

interface World {
  readonly calls: JsonApi
  readonly port: number
  readonly seen: RpcInfo[]
  post(path: string, body?: unknown, headers?: Record<string, string>): Promise<Answer>
}

interface Answer {
  readonly status: number
  readonly headers: Headers
  readonly json: Record<string, unknown>
}

/** The calls of a node over HTTP, with the handlers of the test. All other methods refuse. */
async function world(t: TestContext, handlers: Readonly<Record<string, Handler>>): Promise<World> {
  const otherwise = () => Promise.reject(new CodedError('INTERNAL'))
  const all = (definition: object): Record<string, Handler> =>
    Object.fromEntries(Object.keys(definition).map((name) => [name, handlers[name] ?? otherwise]))
  const seen: RpcInfo[] = []
  const formatter: LogFormatter = {
    ...defaultFormatter,
    receives: (rpc) => {
      seen.push(rpc)
      return defaultFormatter.receives(rpc)
    },
  }
  const { log } = createLogger({ node: '1', level: 'silent', format: 'json' })
  const calls = new JsonApi({
    node: '1',
    log,
    formatter,
    queue: bindService(queueService, { unary: all(queueService.definition) as never }),
    admin: bindService(adminService, {
      unary: all(adminService.definition) as never,
    }) as BoundService,
    describe: (trailer) => {
      trailer.set('x-leader', '3')
      trailer.set('x-term', '9')
    },
  })
  const port = await serving(t, (request, response) => {
    const method = calls.find(request.url ?? '')
    if (method === null) send(request, response, { status: 404, body: {} })
    else
      void calls.answer(method, request, response).then((answer) => send(request, response, answer))
  })
  const post = async (path: string, body: unknown = {}, headers = {}): Promise<Answer> => {
    const response = await fetch(`http://127.0.0.1:${port}/api/${path}`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', ...headers },
      body: JSON.stringify(body),
    })
    const json = (await response.json()) as Record<string, unknown>
    return { status: response.status, headers: response.headers, json }
  }
  return { calls, port, seen, post }
}

test('JSON API: a gRPC handler gets the HTTP body and headers as request and metadata, and its trailers become HTTP headers', async (t) => {
  const got: { request: object; call: CallContext }[] = []
  const { post, seen } = await world(t, {
    AddTrack: async (request, call) => {
      got.push({ request, call })
      call.trailer.set('x-leader', '2')
      return queueService.definition.AddTrack.responseSerialize({
        message: 'Queued by Leader',
        total: 5_000_000_000,
        code: 'APPLIED',
        queue: [{ id: 'a', title: '<b>', votes: -1 }],
      })
    },
  })
  const track = { id: 'a', title: '<b>' }
  const sent = { ...CLIENT, 'x-answer': 'brief', 'x-node': 'page', 'x-other': 'nothing' }
  const { status, json, headers } = await post('queue/AddTrack', track, sent)
  assert.equal(status, 200)
  assert.deepEqual(json, {
    message: 'Queued by Leader',
    position: '0',
    order: '0',
    total: '5000000000',
    code: 'APPLIED',
    queue: [{ id: 'a', title: '<b>', artist: '', votes: -1, duration: 0 }],
  })
  assert.deepEqual([headers.get('x-leader'), headers.get('x-served-by')], ['2', '1'])
  assert.match(headers.get('content-type') ?? '', /^application\/json/)
  assert.equal(headers.get('x-content-type-options'), 'nosniff')
  assert.equal(headers.get('cache-control'), 'no-store')
  const [{ request, call } = assert.fail()] = got
  assert.deepEqual(request, { id: 'a', title: '<b>', artist: '', votes: 0, duration: 0 })
  assert.deepEqual(call.metadata.getMap(), { ...CLIENT, 'x-answer': 'brief' })
  assert.match(call.peer, /^.+:\d+$/)
  assert.deepEqual([seen.length, seen[0]?.rpc, seen[0]?.peer], [1, 'AddTrack', 'page'])
})

test('GetQueue over HTTP returns at most 100 tracks by default, and rejects a limit above 1,000', async (t) => {
  const asked: object[] = []
  const { post, seen } = await world(t, {
    GetQueue: async (request) => {
      asked.push(request)
      return { queue: [], total: 0, more: false }
    },
  })
  assert.equal((await post('queue/GetQueue')).status, 200)
  assert.equal((await post('queue/GetQueue', { offset: '5', limit: 1000 })).status, 200)
  const { status, json } = await post('queue/GetQueue', { limit: 1001 })
  assert.deepEqual([status, json['code']], [400, 'INVALID_ARGUMENT'])
  assert.match(String(json['message']), /limit must be at most 1000/)
  assert.deepEqual(asked, [
    { offset: 0, limit: 100 },
    { offset: 5, limit: 1000 },
  ])
  assert.equal(seen.length, 0)
})

test('JSON API: an error response says whether the request took effect, and whether to retry', async (t) => {
  let error: Error = new CodedError('NO_LEADER')
  const fail = () => Promise.reject(error)
  const { post } = await world(t, {
    AddTrack: fail,
    PlayNext: fail,
    GetQueue: fail,
    RemoveServer: fail,
    VoteTrack: async () => ({ message: 'No Leader Elected Yet', code: 'NO_LEADER' }),
  })
  const expected = [
    ...[
      ['NO_LEADER', 503, 'refused', true],
      ['OVERLOADED', 503, 'refused', true],
    ],
    ...[
      ['DISK_FULL', 503, 'refused', true],
      ['STARTING', 503, 'refused', true],
    ],
    ...[
      ['NOT_LEADER', 409, 'refused', true],
      ['NOT_APPLIED', 409, 'refused', false],
    ],
    ...[
      ['TOKEN_REQUIRED', 401, 'refused', false],
      ['INVALID_ARGUMENT', 400, 'refused', false],
    ],
    ...[
      ['MEMBERSHIP_REFUSED', 409, 'refused', true],
      ['TRANSFER_FAILED', 409, 'refused', true],
    ],
    ...[
      ['OUTCOME_UNKNOWN', 504, 'unknown', true],
      ['INTERNAL', 500, 'unknown', true],
    ],
  ] as const
  for (const [code, status, outcome, retryable] of expected) {
    error = new CodedError(code)
    const { json, ...answer } = await post('queue/AddTrack', { id: 'a' }, CLIENT)
    assert.deepEqual(
      { ...json, message: '' },
      {
        code,
        message: '',
        outcome,
        retryable,
        leader: '3',
        term: '9',
      },
    )
    assert.equal(answer.status, status, code)
  }
  error = new CodedError('OUTCOME_UNKNOWN')
  const anonymous = await post('queue/PlayNext')
  assert.deepEqual([anonymous.json['outcome'], anonymous.json['retryable']], ['unknown', false])
  const read = await post('queue/GetQueue')
  assert.deepEqual([read.json['outcome'], read.json['retryable']], ['refused', true])
  error = new Error('a defect, with its secrets')
  const { status, json } = await post('admin/RemoveServer', { id: '1' })
  assert.deepEqual([status, json['code'], json['outcome']], [500, 'INTERNAL', 'unknown'])
  assert.doesNotMatch(String(json['message']), /secrets/)
  const voted = await post('queue/VoteTrack', { id: 'a', up: true })
  assert.deepEqual([voted.status, voted.json['code']], [503, 'NO_LEADER'])
})

test('JSON API: a malformed request is rejected before it reaches a handler', async (t) => {
  let calls = 0
  const { post, port, seen } = await world(t, {
    PlayNext: async () => {
      calls += 1
      return {}
    },
  })
  const path = 'queue/PlayNext'
  const host = `127.0.0.1:${port}`
  const refused = async (answer: Promise<Answer>, status: number, code: string) => {
    const { status: got, json } = await answer
    assert.deepEqual([got, json['code'], json['outcome']], [status, code, 'refused'])
  }
  await refused(post(path, {}, { origin: 'http://evil.example' }), 403, 'FOREIGN_PAGE')
  await refused(post(path, {}, { 'sec-fetch-site': 'cross-site' }), 403, 'FOREIGN_PAGE')
  await refused(post(path, {}, { 'content-type': 'text/plain' }), 415, 'NOT_JSON')
  await refused(post(path, {}, { 'content-encoding': 'gzip' }), 415, 'NOT_JSON')
  await refused(post(path, { offset: 'x'.repeat(64 * 1024) }), 413, 'BODY_TOO_LARGE')
  await refused(post(path, { nothing: 1 }), 400, 'INVALID_ARGUMENT')
  await refused(post(path, [{}]), 400, 'INVALID_ARGUMENT')
  await refused(post(path, {}, { 'x-client-id': 'é' }), 400, 'INVALID_ARGUMENT')
  assert.equal(calls, 0)
  assert.equal(seen.filter(({ peer }) => peer !== 'http').length, 0)
  await post(path, {}, { origin: `http://${host}`, 'sec-fetch-site': 'same-origin' })
  assert.equal(calls, 1)
})

test('JSON API: only exact paths of queue and admin methods are routed, not variant spellings, Watch or Raft RPCs', async (t) => {
  const { calls } = await world(t, {})
  for (const path of [
    '/api/queue/AddTrack',
    '/api/admin/TransferLeadership',
    '/api/admin/Status',
  ]) {
    assert.notEqual(calls.find(path), null, path)
  }
  const none = ['/api/admin/Watch', '/api/queue/addTrack', '/api/queue/', '/api/queue/constructor']
  const other = ['/api/queue/AddTrack/', '/api//queue/AddTrack', '/API/queue/AddTrack', '/api/x/y']
  for (const path of [...none, ...other, '/api/queue/%41ddTrack', '/api/raft/RequestVote']) {
    assert.equal(calls.find(path), null, path)
  }
})

test('JSON API: a call beyond the concurrency limit gets 429, and a request whose body stalls gets 408', async (t) => {
  const waiting: (() => void)[] = []
  const { post, port } = await world(t, {
    PlayNext: () => new Promise((resolve) => waiting.push(() => resolve({}))),
  })
  const under = Array.from({ length: 256 }, () => post('queue/PlayNext'))
  await eventually('all wait', (see) => see(waiting).length === 256)
  const { status, json, headers } = await post('queue/PlayNext')
  assert.deepEqual([status, json['code'], json['retryable']], [429, 'TOO_MANY_CALLS', true])
  assert.equal(headers.get('retry-after'), '1')
  for (const release of waiting.splice(0)) release()
  for (const call of under) assert.equal((await call).status, 200)
  const after = post('queue/PlayNext')
  await eventually('there is room again', (see) => see(waiting).length === 1)
  waiting[0]?.()
  assert.equal((await after).status, 200)
  const head = 'POST /api/queue/PlayNext HTTP/1.1\r\nhost: h\r\ncontent-type: application/json'
  const silent = await saying(port, `${head}\r\ncontent-length: 9\r\n\r\n{"a"`)
  assert.equal(silent.status, 408)
  assert.match(silent.body, /REQUEST_TIMEOUT.*"retryable":true/)
})

test('JSON API: handlers are notified when their caller disconnects', async (t) => {
  const ends: string[] = []
  const { port } = await world(t, {
    PlayNext: (_request, call) => {
      call.onEnd(() => ends.push('ended'))
      ends.push('called')
      return new Promise(() => undefined)
    },
  })
  const leaving = new AbortController()
  const call = fetch(`http://127.0.0.1:${port}/api/queue/PlayNext`, {
    method: 'POST',
    body: '{}',
    headers: { 'content-type': 'application/json' },
    signal: leaving.signal,
  }).catch(() => null)
  await eventually('it is called', (see) => see(ends).includes('called'))
  leaving.abort()
  await call
  await eventually('it is noticed', (see) => see(ends).length === 2)
  assert.deepEqual(ends, ['called', 'ended'])
})

test('JSON API: a stopping node ends the calls in flight and accepts no new ones', async (t) => {
  const waiting: (() => void)[] = []
  const { calls, post } = await world(t, {
    PlayNext: () => new Promise((resolve) => waiting.push(() => resolve({ id: 'played' }))),
  })
  let called = false
  const under = post('queue/PlayNext').finally(() => {
    called = true
  })
  await eventually('it is under way', (see) => see(waiting).length === 1)
  const closed = calls.close(60_000)
  const late = await post('queue/PlayNext')
  assert.deepEqual([late.status, late.json['code']], [503, 'STOPPING'])
  assert.equal(called, false)
  waiting[0]?.()
  await closed
  assert.equal((await under).json['id'], 'played')
})
