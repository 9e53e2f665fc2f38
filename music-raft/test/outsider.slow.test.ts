import assert from 'node:assert/strict'
import { once } from 'node:events'
import { after, before, describe, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { Client, credentials, status as grpc } from '@grpc/grpc-js'
import { loadService } from '../../common/rpc/proto.ts'
import type { RaftServiceDefinition } from '../../protos/types/raft/RaftService.ts'
import { NO_ELECTIONS, type Node, RaftCluster } from './cluster.ts'
import { rawCall, rawStream } from './raw-call.ts'

// The contract, not the node's own codecs: an outsider has written its own.
const { definition } = loadService<RaftServiceDefinition>('raft.proto', 'raft.RaftService')
const OUTSIDER = 9

/** What an outsider may say of itself and of the time. */
interface Says {
  readonly clusterId: string
  readonly from: number
  readonly to: number
  readonly term: number
}

/** All it can call, as bytes; `streamed`: on a stream. */
function messages({ clusterId, from, to, term }: Says) {
  const envelope = { clusterId, from, to, sequence: 1 }
  const data = Buffer.from('x')
  const { RequestVote, AppendEntries, TimeoutNow, ReadIndex, InstallSnapshot, Watch } = definition
  const vote = { term, candidateId: from, lastLogIndex: 2 ** 40, lastLogTerm: term, envelope }
  const entries = [{ term, index: 1, command: 'PLAY', data }]
  const append = { term, leaderId: from, entries, leaderCommit: 2 ** 40, envelope }
  const voter = { id: from, address: '127.0.0.1:9' }
  const place = { lastIncludedIndex: 2 ** 40, lastIncludedTerm: term, size: 1, checksum: 0 }
  const snapshot = { ...place, configuration: { voters: [voter], learners: [] } }
  return {
    unary: [
      [RequestVote.path, RequestVote.requestSerialize(vote)],
      [RequestVote.path, RequestVote.requestSerialize({ ...vote, preVote: true })],
      [AppendEntries.path, AppendEntries.requestSerialize(append)],
      [TimeoutNow.path, TimeoutNow.requestSerialize({ term, envelope })],
      [ReadIndex.path, ReadIndex.requestSerialize({ term, envelope })],
      [Watch.path, Watch.requestSerialize({ envelope })],
    ],
    streamed: [
      [InstallSnapshot.path, InstallSnapshot.requestSerialize({ term, envelope, snapshot })],
      [AppendEntries.path, AppendEntries.requestSerialize(append)],
      [ReadIndex.path, ReadIndex.requestSerialize({ term, envelope })],
    ],
  } as const
}

/** Says all of it at once; resolves with the status of each call when all have one. */
async function say(node: Node, says: Says): Promise<grpc[]> {
  const { unary, streamed } = messages({ ...says })
  const called = unary.map(([path, bytes]) =>
    rawCall(node.peerAddress, path, bytes, { deadlineMs: 800 }).then(
      () => grpc.OK,
      (error: { code: grpc }) => error.code,
    ),
  )
  const opened = streamed.map(async ([path, bytes]) => {
    return (await rawStream(node.peerAddress, path, bytes)).status
  })
  return Promise.all([...called, ...opened])
}

describe('a caller on the peer port that is no member', { timeout: 300_000 }, () => {
  let cluster: RaftCluster
  let leader: Node
  let clusterId: string
  let found: { term: number; commitIndex: number }
  before(async () => {
    cluster = await RaftCluster.start({ size: 3, env: NO_ELECTIONS })
    leader = await cluster.leader()
    await leader.add('before')
    await cluster.agree()
    found = await leader.status()
    clusterId = (await leader.status()).clusterId
    assert.notEqual(clusterId, '')
  })
  after(() => cluster.stop())

  /** To every node, then: same term, same leader, nobody campaigned, the log is the same. */
  async function undisturbed(says: (node: Node) => Says, expected: readonly grpc[]): Promise<void> {
    const from = cluster.nodes.map(({ child }) => child.lines.length)
    const answers = await Promise.all(cluster.nodes.map((node) => say(node, says(node))))
    for (const status of answers.flat()) assert(expected.includes(status), grpc[status])
    await sleep(300) // for an election that must not come
    for (const [i, node] of cluster.nodes.entries()) {
      const { term, leaderId, commitIndex } = await node.status()
      assert.deepEqual([term, leaderId], [found.term, leader.id])
      assert.equal(commitIndex, found.commitIndex)
      const lines = node.child.lines.slice(from[i])
      assert.equal(
        lines.find((line) => /Transition|would win|drops log|installs/.test(line)),
        undefined,
      )
    }
  }

  test('no node adopts an implausibly high term, even with the right cluster id', async () => {
    const terms = [2 ** 40, Number.MAX_SAFE_INTEGER, 2 ** 53, 2 ** 62]
    // Left unanswered, answered with the own term, or no number at all.
    const expected = [grpc.DEADLINE_EXCEEDED, grpc.OK, grpc.INVALID_ARGUMENT]
    const all = terms.map((term) =>
      undisturbed(({ id: to }) => ({ clusterId, from: OUTSIDER, to, term }), expected),
    )
    await Promise.all(all)
  })

  test('Raft messages with term 0 or 1 change no node’s term, leader or commit index', async () => {
    for (const term of [0, 1]) {
      await undisturbed(
        ({ id: to }) => ({ clusterId, from: OUTSIDER, to, term }),
        [grpc.DEADLINE_EXCEEDED, grpc.OK, grpc.INVALID_ARGUMENT],
      )
    }
  })

  test('every node rejects a message that claims to come from itself', () =>
    undisturbed(
      ({ id: to }) => ({ clusterId, from: to, to, term: found.term + 1 }),
      [grpc.FAILED_PRECONDITION],
    ))

  test('every node rejects a message addressed to another node', () =>
    undisturbed(
      ({ id }) => ({ clusterId, from: OUTSIDER, to: id + 1, term: found.term + 1 }),
      [grpc.FAILED_PRECONDITION],
    ))

  test('every node rejects a message from another cluster, even with a member’s id', async () => {
    const another = '00000000-0000-4000-8000-000000000000'
    for (const from of [OUTSIDER, (leader.id % 3) + 1]) {
      await undisturbed(
        ({ id: to }) => ({ clusterId: another, from, to, term: found.term + 1 }),
        [grpc.FAILED_PRECONDITION],
      )
    }
  })

  test('nodes that hear their leader grant no vote and keep their term', async () => {
    const { RequestVote } = definition
    for (const { id: to, peerAddress } of cluster.nodes) {
      const envelope = { clusterId, from: OUTSIDER, to, sequence: 7 }
      const ask = { term: found.term + 1, candidateId: OUTSIDER, lastLogIndex: 2 ** 40 }
      const bytes = RequestVote.requestSerialize({ ...ask, lastLogTerm: found.term, envelope })
      const answer = RequestVote.responseDeserialize(
        await rawCall(peerAddress, RequestVote.path, bytes),
      )
      assert.deepEqual([answer.voteGranted, Number(answer.term)], [false, found.term])
    }
    assert.equal((await leader.status()).term, found.term)
  })

  test('the leader rejects a forwarded write of the wrong type, such as a membership change disguised as an AddTrack call', async () => {
    const { Forward } = definition
    const envelope = { clusterId, from: OUTSIDER, to: leader.id, sequence: 0 }
    const written = async (method: string, command: string) => {
      const writes = [{ callId: 1, method, command, data: Buffer.from('x') }]
      const bytes = Forward.requestSerialize({ writes, envelope })
      const { answers } = await rawStream(leader.peerAddress, Forward.path, bytes)
      return answers.flatMap((each) => Forward.responseDeserialize(each).replies)
    }
    for (const [method, command] of [
      ['AddTrack', 'CONFIG'],
      ['AddTrack', 'CLUSTER'],
      ['AddTrack', 'PLAY'],
      ['Status', 'ADD'],
      ['constructor', 'ADD'],
    ] as const) {
      const [answer] = await written(method, command)
      assert.equal(answer?.code, 'INVALID_ARGUMENT', `${method} ${command}`)
    }
    assert.equal((await leader.status()).commitIndex, found.commitIndex)
  })

  test('a flood of ignored or rejected Raft messages produces only a few log lines', async () => {
    const { RequestVote, AppendEntries } = definition
    const { peerAddress, child, id: to } = leader
    const from = child.lines.length
    const envelope = { clusterId, from: OUTSIDER, to, sequence: 1 }
    const vote = { term: 2 ** 40, candidateId: OUTSIDER, lastLogIndex: 1, lastLogTerm: 1, envelope }
    const bytes = RequestVote.requestSerialize(vote)
    const client = new Client(peerAddress, credentials.createInsecure())
    const same = (message: Buffer) => message
    const stream = client.makeBidiStreamRequest(RequestVote.path, same, same)
    stream.on('data', () => undefined)
    stream.on('error', () => undefined)
    for (let message = 0; message < 20_000; message += 1) {
      if (!stream.write(bytes)) await once(stream, 'drain')
    }
    const wrong = AppendEntries.requestSerialize({ envelope: { ...envelope, to: to + 1 } })
    for (let call = 0; call < 100; call += 1) {
      await rawStream(peerAddress, AppendEntries.path, wrong)
    }
    stream.cancel()
    client.close()
    const about = child.lines.slice(from).filter((line) => /unknown|Node 9/.test(line))
    assert(about.length > 0 && about.length < 200, `${about.length} lines`)
  })

  test('the cluster still serves after a non-member has sent it invalid Raft messages', async () => {
    for (const node of cluster.nodes) {
      assert.equal((await node.add(`after-${node.id}`)).code, 'APPLIED')
    }
    await cluster.agree()
    assert.equal((await leader.status()).term, found.term)
    assert.equal((await leader.ids()).length, 4)
  })
})
