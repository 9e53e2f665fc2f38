import assert from 'node:assert/strict'
import { connect } from 'node:net'
import { after, before, describe, test } from 'node:test'
import * as grpc from '@grpc/grpc-js'
import { Child } from '../../test/support/child.ts'
import { raftService } from '../shell/peers/wire.ts'
import { LONG_TIMEOUTS, type Node, RaftCluster } from './cluster.ts'
import { rawCall } from './raw-call.ts'

interface Answer {
  readonly code: string
  readonly queue: readonly { readonly id: string }[]
}

describe('input validation and access control of a node', { timeout: 300_000 }, () => {
  let cluster: RaftCluster
  let node: Node
  let client: string
  before(async () => {
    cluster = await RaftCluster.start({
      size: 3,
      env: { ...LONG_TIMEOUTS, ADMIN_TOKEN: 'open-sesame' },
    })
    node = await cluster.leader()
    client = `127.0.0.1:${node.port}`
  })
  after(() => cluster.stop())

  test('the client port does not serve RaftService', async () => {
    const before = await node.status()
    const bytes = raftService.definition.RequestVote.requestSerialize({ term: 99, candidateId: 2 })
    for (const method of ['RequestVote', 'AppendEntries', 'TimeoutNow', 'ReadIndex', 'Watch']) {
      await assert.rejects(rawCall(client, `/raft.RaftService/${method}`, bytes), /UNIMPLEMENTED/)
    }
    const now = await node.status()
    assert.deepEqual([now.term, now.role], [before.term, before.role])
  })

  test('the peer port carries no AdminService', async () => {
    const call = rawCall(node.peerAddress, '/admin.AdminService/Status', Buffer.alloc(0))
    await assert.rejects(call, /UNIMPLEMENTED/)
  })

  test('every request field is validated, and named in the error', async () => {
    const refused = async (method: string, request: object, field: RegExp, sent = {}) => {
      const call = node.call('queue', method, request, { sent })
      await assert.rejects(call, (error: grpc.ServiceError) => {
        assert.equal(error.code, grpc.status.INVALID_ARGUMENT)
        assert.match(error.details, field)
        return true
      })
    }
    const track = { id: 'a', title: 't', artist: 'a', duration: 1 }
    await refused('AddTrack', { ...track, id: '' }, /\bid\b/)
    await refused('AddTrack', { ...track, id: 'x'.repeat(129) }, /\bid\b/)
    await refused('AddTrack', { ...track, title: 'é'.repeat(257) }, /title/)
    await refused('AddTrack', { ...track, artist: 'x'.repeat(513) }, /artist/)
    await refused('AddTrack', { ...track, duration: -1 }, /duration/)
    await refused('AddTrack', { ...track, duration: 86_401 }, /duration/)
    await refused('RemoveTrack', {}, /\bid\b/)
    await refused('VoteTrack', { id: '' }, /\bid\b/)
    await refused('GetMetadata', { id: '' }, /\bid\b/)
    await refused('GetQueue', { offset: -1 }, /offset/)
    await refused('GetHistory', { limit: -1 }, /limit/)
    await refused('AddTrack', track, /x-client-id/, { 'x-client-id': 'no', 'x-request-id': '1' })
    await refused('AddTrack', track, /x-client-id/, { 'x-request-id': '1' })
    assert.deepEqual(await node.ids(), [])
    const longest = { id: 'x'.repeat(128), title: 'é'.repeat(256), artist: '', duration: 86_400 }
    const { reply } = await node.call<{ message: string }>('queue', 'AddTrack', longest)
    assert.equal(reply.message, 'Queued by Leader')
  })

  test('a string field that is not valid UTF-8 is rejected with an error that names the field', async () => {
    const track = Buffer.concat([
      Buffer.from([0x0a, 1, 0x61]), // id "a"
      Buffer.from([0x12, 2, 0xc3, 0x28]), // title: half a character
    ])
    await assert.rejects(
      rawCall(client, '/queue.QueueService/AddTrack', track),
      /INVALID_ARGUMENT.*title/,
    )
    const unknownField = Buffer.from([0x0a, 1, 0x62, 0xfa, 0x01, 1, 0xff])
    await rawCall(client, '/queue.QueueService/AddTrack', unknownField)
    assert((await node.ids()).includes('b'))
  })

  test('a message over 4 MiB is refused and the node goes on', async () => {
    const huge = Buffer.alloc(5 * 1024 * 1024, 0x61)
    await assert.rejects(
      rawCall(client, '/queue.QueueService/AddTrack', huge),
      /RESOURCE_EXHAUSTED/,
    )
    assert.equal((await node.http('/livez')).status, 200)
  })

  test('for an unknown track id, GetMetadata returns an empty track and RemoveTrack returns NOT_QUEUED', async () => {
    const { reply: none } = await node.call<{ id: string }>('queue', 'GetMetadata', { id: 'none' })
    assert.equal(none.id, '')
    const { reply } = await node.call<{ message: string; code: string }>('queue', 'RemoveTrack', {
      id: 'none',
    })
    assert.equal(reply.code, 'NOT_QUEUED')
  })

  test('an AddTrack that asks for a brief response gets just the added track, from any node', async () => {
    for (const each of cluster.nodes) {
      const track = { id: `brief-${each.id}`, title: '', artist: '', duration: 1 }
      const sent = { 'x-answer': 'brief' }
      const { reply } = await each.call<Answer>('queue', 'AddTrack', track, { sent })
      assert.equal(reply.code, 'APPLIED')
      const listed = reply.queue.map(({ id }) => id)
      assert.deepEqual(listed, [track.id])
    }
  })

  test('ADMIN_TOKEN is required for mutating admin calls, and for no others', async () => {
    const transfer = (sent: Record<string, string>) =>
      node.call('admin', 'TransferLeadership', { to: 99 }, { sent })
    await assert.rejects(transfer({}), /UNAUTHENTICATED/)
    await assert.rejects(transfer({ 'x-admin-token': 'open-sesam' }), /UNAUTHENTICATED/)
    await assert.rejects(
      transfer({ 'x-admin-token': 'open-sesame' }),
      /FAILED_PRECONDITION.*no such member/,
    )
    assert.equal((await node.status()).id, node.id)
  })

  test('HTTP serves /status and /metrics, and rejects unknown paths', async () => {
    const { body } = await node.http('/status')
    assert.equal(body['id'], node.id)
    assert.equal(body['role'], 'leader')
    assert.equal((body['members'] as unknown[]).length, 3)
    for (const time of ['first', 'second']) {
      const { body: metrics } = await node.http('/metrics')
      const text = String(metrics['text'])
      assert.match(text, /^raft_is_leader 1$/m, time)
      assert.match(text, /^raft_leaderships_total 1$/m, time)
      assert.match(text, /^process_cpu_seconds_total [\d.]+$/m, time)
      assert.match(text, /^nodejs_eventloop_lag_seconds \d/m, time)
    }
    assert.deepEqual((await node.http('/nothing')).body['code'], 'NO_ROUTE')
    const posted = await fetch(`http://127.0.0.1:${node.httpPort}/status`, { method: 'POST' })
    assert.equal(posted.status, 405)
  })

  test('non-gRPC bytes sent to a node do not affect other clients', async () => {
    await new Promise<void>((resolve) => {
      const socket = connect(node.port, '127.0.0.1', () => socket.write('GET / HTTP/1.0\r\n\r\n'))
      socket.on('error', () => undefined)
      socket.on('close', () => resolve())
      socket.setTimeout(500, () => socket.destroy())
    })
    assert.equal((await node.add('still-there')).message, 'Queued by Leader')
  })

  test('a data directory cannot be opened by a second process, or under a different node id', async () => {
    const twin = (env: Record<string, string>) =>
      new Child('twin', 'music-raft/server/main.js', {
        NODE_ID: String(node.id),
        DATA_DIR: node.dataDir,
        LOG_FORMAT: 'pretty',
        PORT: '11001',
        HTTP_PORT: '11002',
        PEERS: '1=h:1,2=h:2,3=h:3',
        HOST: '127.0.0.1',
        ...env,
      })
    const second = twin({})
    second.start()
    assert.equal((await second.exit).code, 1)
    await second.line(/is in use by Node \d/)
    const [follower] = cluster.followers(node)
    assert(follower !== undefined)
    await follower.child.end('SIGKILL')
    const stranger = twin({ DATA_DIR: follower.dataDir })
    stranger.start()
    assert.equal((await stranger.exit).code, 2)
    await stranger.line(/NODE_ID is "\d": allowed is \d/)
    follower.child.start()
    await cluster.leader()
  })
})
