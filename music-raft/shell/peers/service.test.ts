import assert from 'node:assert/strict'
import { type TestContext, test } from 'node:test'
import { status } from '@grpc/grpc-js'
import { createLogger } from '../../../common/process/logger.ts'
import { createClient } from '../../../common/rpc/client.ts'
import { defaultFormatter } from '../../../common/rpc/logging.ts'
import { startServer } from '../../../common/rpc/server.ts'
import { freePort } from '../../../test/support/ports.ts'
import { listNode } from '../test/sender.ts'
import { ForwardServer } from './forwarded.ts'
import { ReplyStreams } from './reply-streams.ts'
import { bindRaftService } from './service.ts'
import { raftService, readPosition } from './wire.ts'

/** Sends an InstallSnapshot to node 1, whose core is replaced by the test. */
async function start(t: TestContext) {
  const { log } = createLogger({ node: '1', level: 'silent', format: 'json' })
  const received: unknown[] = []
  const served = bindRaftService({
    membership: {
      ...listNode,
      id: 1,
      clusterId: () => 'c1',
      isMember: (id) => id === 2,
      adoptCluster: () => undefined,
      noteLogVersion: () => undefined,
      noteCommonLogVersion: () => undefined,
    },
    snapshot: { receive: async () => null, discard: async () => undefined },
    endpoint: {
      forwarded: async () => assert.fail('nobody writes'),
      position: async () => assert.fail('nobody asks'),
      receive: (message) => received.push(message),
    },
    replies: new ReplyStreams(),
    forwarded: new ForwardServer(),
    watch: async () => undefined,
  })
  const server = await startServer({
    host: '127.0.0.1',
    port: await freePort(),
    node: '1',
    log,
    formatter: defaultFormatter,
    services: [served],
  })
  const client = createClient(raftService, `127.0.0.1:${server.port}`, {
    log,
    node: '2',
    peer: '1',
    formatter: defaultFormatter,
  })
  t.after(() => client.close())
  t.after(() => server.close(100))
  const stream = client.bidirectional('InstallSnapshot', { deadlineMs: 10_000 })
  stream.on('data', () => undefined)
  stream.on('error', () => undefined)
  const ended = new Promise<status>((resolve) => {
    stream.on('status', ({ code }) => resolve(code))
  })
  return { stream, ended, received, server }
}

test('a snapshot transfer that its sender ends is closed at both ends', async (t) => {
  const { stream, ended, server } = await start(t)
  stream.end()
  assert.equal(await ended, status.CANCELLED)
  await server.close(60_000)
})

test('a snapshot from another cluster is refused, and the sender hears why', async (t) => {
  const { stream, ended, received } = await start(t)
  stream.write({ envelope: { clusterId: 'c2', from: 2, to: 1, sequence: 1 } })
  assert.equal(await ended, status.FAILED_PRECONDITION)
  assert.deepEqual(received, [])
})

test('a Raft message without a cluster id is accepted only from a member', async (t) => {
  const outsider = await start(t)
  outsider.stream.write({ envelope: { clusterId: '', from: 9, to: 1, sequence: 1 } })
  assert.equal(await outsider.ended, status.FAILED_PRECONDITION)
  const member = await start(t)
  member.stream.write({ envelope: { clusterId: '', from: 2, to: 1, sequence: 1 } })
  assert.equal(await member.ended, status.INVALID_ARGUMENT) // because the snapshot is missing
  assert.deepEqual([...outsider.received, ...member.received], [])
})

test('a peer’s report of its term and last log index is ignored if it names no disk id, but is valid if term and index are 0', () => {
  const asked = { envelope: null, term: 0, lastIndex: 0 }
  assert.equal(readPosition({ ...asked, disk: '' }), null)
  assert.deepEqual(readPosition({ ...asked, disk: 'a' }), { disk: 'a', term: 0, index: 0 })
})
