import assert from 'node:assert/strict'
import { randomUUID } from 'node:crypto'
import { after, before, describe, test } from 'node:test'
import { setTimeout } from 'node:timers/promises'
import { status } from '@grpc/grpc-js'
import type { QueueResponse__Output } from '../../protos/types/queue/QueueResponse.ts'
import type { Track__Output } from '../../protos/types/queue/Track.ts'
import { timedId } from '../client/session.ts'
import { NO_ELECTIONS, type Node, RaftCluster } from './cluster.ts'
import { commandLine } from './programs.ts'

describe('request ids', { timeout: 300_000 }, () => {
  let cluster: RaftCluster
  let leader: Node
  let follower: Node
  before(async () => {
    cluster = await RaftCluster.start({ size: 3, env: NO_ELECTIONS })
    leader = await cluster.leader()
    const [other] = cluster.followers(leader)
    assert(other !== undefined)
    follower = other
    await leader.add('ballot')
  })
  after(() => cluster.stop())

  const CLIENT = 'c0ffee00-0000-4000-8000-00000000000'
  type Who = { readonly sent: Readonly<Record<string, string>> }
  const by = (client: number, request: number): Who => ({
    sent: { 'x-client-id': `${CLIENT}${client}`, 'x-request-id': `${request}` },
  })
  const add = async (node: Node, id: string, who: Who) =>
    (await node.call<QueueResponse__Output>('queue', 'AddTrack', { id }, who)).reply.code
  const vote = async (node: Node, who: Who) => {
    const request = { id: 'ballot', up: true }
    return (await node.call<QueueResponse__Output>('queue', 'VoteTrack', request, who)).reply.code
  }
  const votes = async () =>
    (await leader.call<Track__Output>('queue', 'GetMetadata', { id: 'ballot' })).reply.votes

  test('a request retried on every node, and concurrently on two connections, is applied once', async () => {
    const all = cluster.nodes.flatMap((node) => [vote(node, by(1, 1)), vote(node, by(1, 1))])
    assert.deepEqual(new Set(await Promise.all(all)), new Set(['APPLIED']))
    assert.equal(await votes(), 1)
  })

  test('the same request id from two clients counts as two requests', async () => {
    assert.equal(await vote(leader, by(2, 1)), 'APPLIED')
    assert.equal(await vote(follower, by(3, 1)), 'APPLIED')
    assert.equal(await votes(), 3)
  })

  test('a request whose id is lower than its client’s latest gets STALE_REQUEST from every node, and is not applied', async () => {
    assert.equal(await vote(follower, by(2, 9)), 'APPLIED')
    for (const node of cluster.nodes) assert.equal(await vote(node, by(2, 8)), 'STALE_REQUEST')
    assert.equal(await votes(), 4)
  })

  test('reusing a request id for a different request is rejected: by a reply code for AddTrack, by a gRPC error for PlayNext', async () => {
    for (const node of cluster.nodes) {
      assert.equal(await add(node, 'another', by(2, 9)), 'REQUEST_ID_REUSED')
      await assert.rejects(node.call('queue', 'PlayNext', {}, by(2, 9)), {
        code: status.FAILED_PRECONDITION,
        details: /not applied.*The request id was that of a different request/,
      })
    }
    assert.equal(await votes(), 4)
  })

  test('a write is rejected if its x-request-id or x-client-id header is malformed, out of range, or sent without the other', async () => {
    const sent = (id: string | undefined, client: string | undefined = `${CLIENT}4`) => ({
      sent: {
        ...(client === undefined ? {} : { 'x-client-id': client }),
        ...(id === undefined ? {} : { 'x-request-id': id }),
      },
    })
    for (const id of ['0', '1', String(Number.MAX_SAFE_INTEGER)]) {
      assert.equal(await vote(follower, sent(id)), 'APPLIED')
    }
    assert.equal(await votes(), 7)
    for (const [what, named] of [
      [sent('-1'), /x-request-id/],
      [sent('9007199254740992'), /x-request-id/],
      [sent('1e3'), /x-request-id/],
      [sent('0x1'), /x-request-id/],
      [sent(''), /x-request-id/],
      [sent(undefined), /x-request-id/],
      [sent('1', 'me'), /x-client-id/],
      [sent('1', `${CLIENT}44`), /x-client-id/],
      [sent('1', ''), /x-client-id/],
      [{ sent: { 'x-request-id': '1' } }, /x-client-id/],
    ] as const) {
      for (const method of ['AddTrack', 'RemoveTrack', 'VoteTrack', 'PlayNext']) {
        const refused = { code: status.INVALID_ARGUMENT, details: named }
        const call = follower.call('queue', method, { id: 'ballot' }, what)
        await assert.rejects(call, refused, `${method} ${JSON.stringify(what)}`)
      }
    }
    assert.equal(await votes(), 7)
  })

  test('an unknown consistency level is treated as linearizable', async () => {
    await follower.add('seen')
    for (const word of ['', 'strong', 'STALE', 'stale ']) {
      assert((await follower.ids('GetQueue', { 'x-consistency': word })).includes('seen'))
    }
  })
})

test('a request is not rejected for being ten minutes old, but its retry is once the server has evicted that client’s session', {
  timeout: 120_000,
}, async () => {
  await using small = await RaftCluster.start({ size: 1, env: { MAX_SESSIONS: '5' } })
  const node = await small.leader()
  const newClient = () => ({ 'x-client-id': randomUUID(), 'x-request-id': '1' })
  for (let i = 0; i < 10; i += 1) await node.add(`without a client ${i}`)
  const sent = { ...newClient(), 'x-first-tried-ms': '600000' }
  assert.equal((await node.add('late', { sent })).code, 'APPLIED')
  for (let i = 0; i < 5; i += 1) await node.add(`other ${i}`, { sent: newClient() })
  await assert.rejects(node.add('late', { sent }), /its answer is forgotten/)
})

test('after a restart, a retried write with no deduplication record is applied if recent, but rejected if its record may have been evicted', {
  timeout: 120_000,
}, async () => {
  await using small = await RaftCluster.start({ size: 1, env: { MAX_SESSIONS: '10' } })
  const node = await small.leader()
  const newClient = () => ({ 'x-client-id': randomUUID(), 'x-request-id': '1' })
  const repetition = (sent: object, triedAt: number) => ({
    sent: { ...sent, 'x-first-tried-ms': String(Date.now() - triedAt + 1) },
  })
  const old = { sent: newClient(), at: Date.now() }
  await node.add('old', old)
  for (let i = 0; i < 20; i += 1) await node.add(`other ${i}`, { sent: newClient() })
  await setTimeout(5000) // the time across a restart is estimated with a margin
  const triedAt = Date.now()
  await node.child.end('SIGKILL')
  node.child.start()
  await small.leader()
  assert.equal((await node.add('recent', repetition(newClient(), triedAt))).code, 'APPLIED')
  await assert.rejects(node.add('old', repetition(old.sent, old.at)), /its answer is forgotten/)

  const ids = ['--client-id', timedId(old.at), '--request-id', '1']
  const { code, stderr } = await commandLine([node], 'play', ...ids, '--timeout', '4')
  assert.equal(code, 3)
  assert.match(stderr, /its answer is forgotten.*run the commands queue and history/s)
  assert.doesNotMatch(stderr, /repeat the command|is safe/)
})
