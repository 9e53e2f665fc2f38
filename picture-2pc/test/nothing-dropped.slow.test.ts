// A request takes effect as a whole or is refused, and it destroys nothing that it does not name.
import assert from 'node:assert/strict'
import type { Writable } from 'node:stream'
import { after, before, test } from 'node:test'
import { answeringSink } from '../coordinator/http/fan-out.ts'
import { NO_VOTE_TIMEOUT, PictureCluster } from './cluster.ts'
import { fullClient, refusal } from './grpc-clients.ts'
import { likesOn } from './likes.ts'

let cluster: PictureCluster
before(async () => {
  cluster = await PictureCluster.start({
    env: { ...NO_VOTE_TIMEOUT, ACK_TIMEOUT_MS: '20000', LOG_LEVEL: 'warn' },
  })
})
after(() => cluster.stop())

function form(name: string, bytes: string): FormData {
  const body = new FormData()
  body.set('file', new Blob([bytes]), name)
  return body
}

test('the same bytes keep their likes, complete a picture with them, and a retry is recognized; other bytes begin at 0', async () => {
  const again = () =>
    cluster.request('POST', '/upload', {
      body: form('a', 'one'),
      headers: { 'idempotency-key': 'k' },
    })
  await cluster.upload('a', 'one')
  await cluster.like('a')
  await cluster.like('a')
  await cluster.upload('a', 'one', 'grpc-node1')
  await cluster.request('DELETE', '/delete/a?node=grpc-node2')
  assert.deepEqual(await likesOn(cluster, 'a'), [2, null, 2])
  const first = await again()
  assert.deepEqual(await likesOn(cluster, 'a'), [2, 2, 2])
  assert.equal((await again()).body['transaction_id'], first.body['transaction_id'])
  const mixed = await Promise.all(
    Array.from({ length: 20 }, (_, at) =>
      at % 2 === 0 ? cluster.like('a') : cluster.upload('a', 'one'),
    ),
  )
  assert.deepEqual([...new Set(mixed.map(({ status }) => status))], [200])
  await cluster.participant('grpc-node2').end('SIGKILL')
  cluster.participant('grpc-node2').start()
  await cluster.ready()
  assert.deepEqual(await likesOn(cluster, 'a'), [12, 12, 12])
  assert.equal((await cluster.get('/download/a?node=grpc-node2')).body['text'], 'one')
  await cluster.upload('a', 'two')
  assert.deepEqual(await likesOn(cluster, 'a'), [0, 0, 0])
})

test('no upload is refused while others like and replace that picture', async () => {
  await cluster.upload('busy', 'one')
  const statuses = new Set<number>()
  const repeat = async (change: (round: number) => Promise<{ status: number }>) => {
    for (let round = 0; round < 60; round += 1) statuses.add((await change(round)).status)
  }
  await Promise.all([
    ...[0, 1, 2].map(() => repeat(() => cluster.like('busy'))),
    ...[0, 1, 2].map(() => repeat(() => cluster.upload('busy', 'one'))),
    repeat((round) => cluster.upload('busy', round % 3 === 0 ? 'two' : 'one')),
  ])
  assert.deepEqual([...statuses], [200])
  assert.equal(new Set(await likesOn(cluster, 'busy')).size, 1)
})

test('/participants names the release of each participant', async () => {
  const { participants, coordinator } = Object((await cluster.get('/participants')).body)
  assert.match(coordinator.build, /^\d+\.\d+\.\d+/)
  for (const { build } of participants) assert.equal(build, coordinator.build)
})

test('a route without a body refuses one, and takes what libraries send for nothing', async () => {
  await cluster.upload('b', 'b')
  const routes = [
    'DELETE /delete/b',
    'DELETE /delete-2pc/b',
    'DELETE /delete/b?node=grpc-node1',
    'POST /like/b',
    'POST /nodes/grpc-node1/cut',
  ]
  for (const [method = '', path = ''] of routes.map((each) => each.split(' '))) {
    for (const body of ['node=grpc-node1', '{"node":1}', '[1]', '1', form('b', 'b')]) {
      const { status, body: answer } = await cluster.request(method, path, { body })
      assert.deepEqual([status, answer['code']], [400, 'INVALID_ARGUMENT'], path)
    }
  }
  assert.deepEqual(await likesOn(cluster, 'b'), [0, 0, 0])
  const chunked = new Blob(['{}']).stream()
  for (const body of [
    '',
    '{}',
    '{ }\n',
    '[]',
    'null',
    '""',
    new FormData(),
    new URLSearchParams(),
    chunked,
  ]) {
    assert.equal(
      (await cluster.request('POST', '/like/b', { body, duplex: 'half' })).status,
      200,
      `${body}`,
    )
  }
})

test('a change with x-client-id or a delete with If-None-Match is refused, and a read with it or a change with x-request-id is not', async () => {
  await cluster.upload('c', 'c')
  const headers = { 'x-client-id': '2894e6fd-267d-42d8-9b3e-8c383bed93ce' }
  assert.match(
    String((await cluster.request('POST', '/like/c', { headers })).body['error']),
    /Idempotency-Key/,
  )
  assert.equal(
    (await cluster.request('POST', '/upload', { headers, body: form('c', 'x') })).status,
    400,
  )
  assert.equal((await cluster.deleteEverywhere('c', { 'if-none-match': '*' })).status, 400)
  assert.equal((await cluster.request('GET', '/search/c', { headers })).body['likes'], 0)
  assert.equal(
    (await cluster.request('POST', '/like/c', { headers: { 'x-request-id': '1' } })).status,
    200,
  )
})

test('an upload is refused if its part is encoded, or its form names another node than its address', async () => {
  const encoded = async (encoding: string) => {
    const body = `--b\r\ncontent-disposition: form-data; name="file"; filename="d"\r\ncontent-transfer-encoding: ${encoding}\r\n\r\nYWJj\r\n--b--\r\n`
    return (
      await cluster.request('POST', '/upload', {
        body,
        headers: { 'content-type': 'multipart/form-data; boundary=b' },
      })
    ).status
  }
  const naming = async (node: string) => {
    const body = form('d', 'd')
    body.set('node', node)
    return (await cluster.request('POST', '/upload?node=grpc-node1', { body })).status
  }
  for (const each of ['base64', 'BASE64', 'quoted-printable'])
    assert.equal(await encoded(each), 400)
  assert.equal(await naming('grpc-node2'), 400)
  assert.deepEqual(await cluster.holders('d'), [])
  for (const each of ['binary', '8bit', '7BIT']) assert.equal(await encoded(each), 200)
  assert.equal(await naming('grpc-node1'), 200)
})

test('gRPC: a message of an upload with two parts is refused', async (t) => {
  const client = fullClient(cluster, 0)
  t.after(() => client.close())
  const data = Buffer.from('bytes')
  const send = (rpc: 'UploadStream' | 'Stage', messages: readonly object[]) => {
    const options = { deadlineMs: 10_000 }
    const { requests, answer } =
      rpc === 'Stage'
        ? answeringSink('', client.bidirectional(rpc, options))
        : client.clientStream(rpc, options)
    requests.on('error', () => undefined)
    for (const message of messages) (requests as Writable).write(message)
    requests.end()
    return refusal(answer)
  }
  const header = { header: { transactionId: 't', coordinatorId: 'http-node1' } }
  const conditional = { filename: 'e', ifMatch: { any: true } }
  for (const [rpc, messages] of [
    ['UploadStream', [{ filename: 'e' }, { data }, { data, complete: true }]],
    ['UploadStream', [{ conditional, data }, { data }, { complete: true }]],
    ['Stage', [header, { data }, { data, complete: true }]],
  ] as const) {
    assert.match(await send(rpc, messages), /^INVALID_ARGUMENT/)
  }
  assert.deepEqual(await cluster.holders('e'), [])
  assert.match(
    await send('UploadStream', [{ filename: 'e', onlyNew: true }, { data }, { complete: true }]),
    /^answered/,
  )
})

test('a backup succeeds while transactions replace a picture again and again', async () => {
  let isBusy = true
  const replacing = (async () => {
    for (let round = 0; isBusy; round += 1) await cluster.upload('f', `${round % 2}`)
  })()
  try {
    await cluster.upload('d', 'd')
    for (let round = 0; round < 20; round += 1)
      await (await fetch(`${cluster.url}/backup`)).arrayBuffer()
  } finally {
    isBusy = false
    await replacing
  }
})
