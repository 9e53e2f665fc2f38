import assert from 'node:assert/strict'
import { createHash, randomUUID } from 'node:crypto'
import { after, before, test } from 'node:test'
import type { ClientWritableStream } from '@grpc/grpc-js'
import type { RpcClient } from '../../common/rpc/client.ts'
import type { PictureServiceDefinition } from '../../protos/types/PictureService.ts'
import type { StageChunk } from '../../protos/types/StageChunk.ts'
import type { UploadChunk } from '../../protos/types/UploadChunk.ts'
import { eventually } from '../../test/support/child.ts'
import { answeringSink } from '../coordinator/http/fan-out.ts'
import { PictureCluster } from './cluster.ts'
import { fullClient, refusal } from './grpc-clients.ts'
import { assertUntouched, blobs } from './traces.ts'

const MAX_BYTES = 2_000_000

let cluster: PictureCluster
let client: RpcClient<PictureServiceDefinition>
before(async () => {
  cluster = await PictureCluster.start({
    participants: 1,
    participantMain: 'picture-2pc/test/short-timeout-participant.js',
    env: { LOG_LEVEL: 'warn', MAX_PICTURE_BYTES: String(MAX_BYTES) },
  })
  client = fullClient(cluster, 0)
  assert.equal((await cluster.upload('kept.png', 'kept')).status, 200)
})
after(async () => {
  client.close()
  await cluster.stop()
})

const deadline = { deadlineMs: 10_000 }
const data = (size: number) => ({ data: Buffer.alloc(size, 1) })
const LAST = { complete: true }

type Ending = 'end' | 'cancel' | 'silence'
type Requests<C> = Pick<ClientWritableStream<C>, 'on' | 'write' | 'end' | 'cancel'>

/** Sends the messages of one stream and says how it was answered. */
async function send<C>(
  requests: Requests<C>,
  answer: Promise<unknown>,
  messages: readonly C[],
  ending: Ending,
): Promise<string> {
  requests.on('error', () => undefined)
  for (const message of messages) requests.write(message)
  if (ending === 'end') requests.end()
  if (ending === 'cancel') setTimeout(() => requests.cancel(), 30)
  return refusal(answer)
}

function upload(messages: readonly UploadChunk[], ending: Ending = 'end'): Promise<string> {
  const { requests, answer } = client.clientStream('UploadStream', deadline)
  return send(requests, answer, messages, ending)
}

function stage(messages: readonly StageChunk[], ending: Ending = 'end'): Promise<string> {
  const { requests, answer } = answeringSink('grpc-node1', client.bidirectional('Stage', deadline))
  return send(requests, answer, messages, ending)
}

const header = (transactionId: string, coordinatorId = 'http-node1') => ({
  header: { transactionId, coordinatorId },
})

test('gRPC upload: an upload is stored when it is complete, in whatever pieces its bytes come', async () => {
  const name = { filename: 'whole.png' }
  const full = [name, data(1_000_000), data(0), data(1_000_000), LAST]
  assert.match(await upload(full), /^answered .*"success":true/)
  assert.equal((await client.unary('Search', name, deadline)).found, true)
  await client.unary('Delete', name, deadline)
  await assertUntouched(cluster, ['kept.png'])
})

const name = { filename: 'bad.png' }
const id = () => header(randomUUID())
const INVALID = 'INVALID_ARGUMENT INVALID_ARGUMENT'

test('gRPC upload: a stream that ends without its completion message leaves no file or picture behind', async () => {
  for (const messages of [[], [name], [name, data(70_000)], [name, data(1_000_000), data(10)]]) {
    assert.equal(await upload(messages), INVALID)
  }
  for (const messages of [[], [id()], [id(), data(70_000)]]) {
    assert.equal(await stage(messages), INVALID)
  }
  await assertUntouched(cluster, ['kept.png'])
})

test('gRPC upload: complete: false is refused, the old picture stays, and the next upload works', async () => {
  const kept = { filename: 'kept.png' }
  const stored = async () => (await client.unary('Download', kept, deadline)).data
  const old = await stored()
  const transaction = id()
  for (const ending of ['end', 'silence'] as const) {
    assert.equal(await upload([kept, data(70_000), { complete: false }], ending), INVALID)
    assert.equal(await stage([transaction, data(70_000), { complete: false }], ending), INVALID)
  }
  assert.deepEqual(await stored(), old)
  await assertUntouched(cluster, ['kept.png'])
  assert.match(await stage([transaction, data(10), LAST]), /^answered/)
  assert.match(await upload([kept, data(10), LAST]), /^answered .*"success":true/)
  assert.deepEqual(await stored(), data(10).data)
  await assertUntouched(cluster, ['kept.png'])
})

test('gRPC upload: an upload that is cancelled halfway leaves no data on the participant', async () => {
  const cut = Array.from({ length: 10 }, () => upload([name, data(70_000)], 'cancel'))
  cut.push(...Array.from({ length: 10 }, () => stage([id(), data(70_000)], 'cancel')))
  assert.deepEqual(new Set(await Promise.all(cut)), new Set(['CANCELLED']))
  await assertUntouched(cluster, ['kept.png'])
})

test('gRPC upload: an upload whose sender is silent for too long ends and leaves nothing', async () => {
  const REASON = 'DEADLINE_EXCEEDED REQUEST_TIMEOUT'
  const silent = [
    upload([], 'silence'),
    upload([name], 'silence'),
    upload([name, data(70_000)], 'silence'),
    stage([id(), data(70_000)], 'silence'),
  ]
  assert.deepEqual(await Promise.all(silent), [REASON, REASON, REASON, REASON])
  await assertUntouched(cluster, ['kept.png'])
})

test('gRPC upload: a missing or repeated header, an invalid filename or transaction id, or an unknown coordinator is refused', async () => {
  assert.equal(await upload([data(10), LAST]), INVALID)
  assert.equal(await upload([LAST]), INVALID)
  assert.equal(await upload([{}, data(10), LAST]), INVALID)
  assert.equal(await upload([name, data(10), name, LAST]), INVALID)
  for (const filename of ['', '..', '../a', 'a\0', 'x'.repeat(256)]) {
    const answer = await upload([{ filename }, data(10), LAST])
    assert.equal(answer, 'INVALID_ARGUMENT INVALID_NAME', filename)
  }
  assert.equal(await upload([name, LAST]), 'INVALID_ARGUMENT EMPTY_PICTURE')
  assert.equal(await stage([data(10), LAST]), INVALID)
  assert.equal(await stage([id(), id(), data(10), LAST]), INVALID)
  assert.equal(await stage([id(), LAST]), 'INVALID_ARGUMENT EMPTY_PICTURE')
  for (const bad of ['', 'a b', 'x'.repeat(129)]) {
    assert.equal(await stage([header(bad), data(10), LAST]), INVALID)
  }
  const foreign = await stage([header('t', 'http-node9'), data(10), LAST])
  assert.equal(foreign, 'PERMISSION_DENIED UNKNOWN_COORDINATOR')
  await assertUntouched(cluster, ['kept.png'])
})

test('gRPC upload: chunks and pictures over their limits are refused while they arrive', async () => {
  assert.equal(await upload([name, data(1024 * 1024 + 1), LAST]), INVALID)
  const exact = [data(1_000_000), data(1_000_000)]
  const TOO_LARGE = 'RESOURCE_EXHAUSTED PICTURE_TOO_LARGE'
  assert.equal(await upload([name, ...exact, data(1), LAST]), TOO_LARGE)
  assert.equal(await stage([id(), ...exact, data(1)], 'silence'), TOO_LARGE)
  const huge = await upload([name, data(5 * 1024 * 1024), LAST])
  assert.match(huge, /^RESOURCE_EXHAUSTED$/)
  await assertUntouched(cluster, ['kept.png'])
})

/** The bytes of an upload to a picture, brought and kept until the call ends. */
async function staged(transactionId: string, filename: string) {
  const call = client.bidirectional('Stage', deadline)
  const { requests, answer } = answeringSink('grpc-node1', call)
  requests.on('error', () => undefined)
  for (const message of [header(transactionId), data(10), LAST]) requests.write(message)
  await answer
  const about = { transactionId, coordinatorId: 'http-node1', filename }
  const sha256 = createHash('sha256').update(data(10).data).digest()
  const picture = { size: 10, sha256, uploadTime: 1 }
  const vote = () =>
    client.unary('VoteRequest', { ...about, operation: 'UPLOAD', staged: picture }, deadline)
  return { call, about, vote }
}

test('a participant refuses a second file upload for the same transaction, and deletes the first file when the transaction aborts', async () => {
  const { call, about, vote } = await staged(randomUUID(), 'staged.png')
  assert.equal(await stage([header(about.transactionId), data(10), LAST]), INVALID)
  assert.equal(await blobs(cluster), 2)
  await client.unary('GlobalAbort', about, deadline)
  await eventually('the bytes are gone', async (see) => see(await blobs(cluster)) === 1)
  const { voteGranted, reason } = await vote()
  assert.deepEqual([voteGranted, reason], [false, 'TRANSACTION_ABORTED'])
  call.end()
  await assertUntouched(cluster, ['kept.png'])
})

test('upload staging: the uploaded file is deleted if the upload RPC ends before a VoteRequest arrives', async () => {
  const calls = await Promise.all(
    Array.from({ length: 40 }, () => staged(randomUUID(), 'staged.png')),
  )
  assert.equal(await blobs(cluster), 41)
  for (const [index, { call }] of calls.entries()) {
    if (index % 2 === 0) call.end()
    else call.cancel()
  }
  await assertUntouched(cluster, ['kept.png'])
  const [first] = calls
  assert.equal((await first?.vote())?.reason, 'NOT_STAGED')
  await assertUntouched(cluster, ['kept.png'])
})

test('upload staging: after a yes vote, the picture can be committed even if its upload RPC is cancelled', async () => {
  for (const hangUp of ['before the vote is answered', 'after it']) {
    const { call, about, vote } = await staged(randomUUID(), 'taken.png')
    const voting = vote()
    if (hangUp === 'after it') await voting
    call.cancel()
    const { voteGranted } = await voting
    const decision = voteGranted ? 'GlobalCommit' : 'GlobalAbort'
    await client.unary(decision, about, deadline)
    const { found } = await client.unary('Search', { filename: 'taken.png' }, deadline)
    assert.equal(found, voteGranted)
    if (hangUp === 'after it') assert.equal(voteGranted, true)
    if (!found) continue
    const download = await client.unary('Download', { filename: 'taken.png' }, deadline)
    assert.deepEqual(download.data, data(10).data)
    await client.unary('Delete', { filename: 'taken.png' }, deadline)
  }
  await assertUntouched(cluster, ['kept.png'])
})

test('upload staging: a participant votes no if the staged bytes differ from those that the VoteRequest describes', async () => {
  const { call, about } = await staged(randomUUID(), 'other.png')
  const other = { size: 10, sha256: Buffer.alloc(32), uploadTime: 1 }
  const vote = await client.unary(
    'VoteRequest',
    { ...about, operation: 'UPLOAD', staged: other },
    deadline,
  )
  assert.deepEqual([vote.voteGranted, vote.reason], [false, 'NOT_STAGED'])
  call.end()
  await assertUntouched(cluster, ['kept.png'])
})

test('a rejected or cancelled gRPC download ends cleanly, and the participant keeps serving', async () => {
  const absent = client.serverStream('DownloadStream', { filename: 'absent' }, deadline)
  const refused = absent.toArray()
  assert.equal(await refusal(refused), 'NOT_FOUND PICTURE_NOT_FOUND')
  const invalid = client.serverStream('DownloadStream', { filename: '../a' }, deadline)
  assert.equal(await refusal(invalid.toArray()), 'INVALID_ARGUMENT INVALID_NAME')
  assert.equal((await cluster.upload('large.png', new Uint8Array(MAX_BYTES))).status, 200)
  for (let round = 0; round < 5; round++) {
    const stream = client.serverStream('DownloadStream', { filename: 'large.png' }, deadline)
    stream.on('error', () => undefined)
    await new Promise((resolve) => stream.once('data', resolve))
    stream.cancel()
  }
  for (let round = 0; round < 5; round++) {
    const aborting = new AbortController()
    const half = await fetch(`${cluster.url}/download/large.png`, { signal: aborting.signal })
    await half.body?.getReader().read()
    aborting.abort()
  }
  await client.unary('Delete', { filename: 'large.png' }, deadline)
  await assertUntouched(cluster, ['kept.png'])
})
