import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { bytes, entry, ids, log, messagesOf, SingleNode } from './build.ts'
import { Cluster } from './cluster.ts'

// etcd-io/raft, the group "Flow control", by name.

const peer = (server: SingleNode, id = 2) => {
  const found = server.status.peers.find((one) => one.id === id)
  assert(found)
  return found
}
const toTwo = (server: SingleNode) => server.sent('AppendEntries').filter(({ to }) => to === 2)

/** Leads, and n2 has everything. */
function replicating(options = {}): SingleNode {
  const server = new SingleNode(options).lead().acknowledge(2)
  server.tick().drainReady()
  assert.equal(peer(server).state, 'replicate')
  return server
}

describe('a leader’s tracking of followers, and its probing for the point where their logs match', () => {
  test('TestProgressLeader: a leader’s status shows its own persisted log index, and does not list the leader among its followers', () => {
    const server = new SingleNode({ voters: [1, 2] }).lead()
    server.drainReady()
    for (let i = 0; i < 5; i += 1) server.propose()
    server.drainReady()
    assert.deepEqual([server.status.lastIndex, server.status.savedIndex], [6, 6])
    assert.deepEqual(
      server.status.peers.map(({ id }) => id),
      [2],
    )
  })

  test('TestProgressPaused, TestSendAppendForProgressProbe: while a probe is unanswered, the leader sends that follower only heartbeats', () => {
    const server = new SingleNode({ heartbeatTicks: 3 }).lead()
    assert.equal(toTwo(server).length, 1, 'the no-op is the probe')
    for (let i = 0; i < 3; i += 1) assert.deepEqual(toTwo(server.propose()), [])
    assert.equal(peer(server).state, 'probe')
    assert.deepEqual(toTwo(server.tick(2)), [])
    const [again, ...more] = toTwo(server.tick())
    assert.deepEqual([again?.entries.length, more.length], [0, 0], 'asked again, without entries')
  })

  test('TestProgressResumeByHeartbeatResp, heartbeat_resp_recovers_from_probing: any response to a probe ends the probing state', () => {
    const server = new SingleNode().lead()
    server.propose().drainReady()
    const [again] = toTwo(server.tick())
    assert(again)
    server.accept(again)
    assert.equal(peer(server).state, 'replicate')
    assert.deepEqual(
      toTwo(server)[0]?.entries.map(({ index }) => index),
      [1, 2],
    )
  })

  test('the leader resumes pipelining entries once a follower accepts its probing AppendEntries, even if a heartbeat reply overtook that reply', () => {
    const server = replicating()
    server.step({ kind: 'unreachable', peer: 2 }).tick()
    const [probe] = toTwo(server)
    const [beat] = toTwo(server.step({ kind: 'read', requestId: 1 }))
    assert(probe && beat)
    server.accept(beat).accept(probe)
    assert.equal(peer(server).state, 'replicate')
  })

  test('log replication: a lost probe is resent even if frequent reads keep resetting the heartbeat timer', () => {
    const server = new SingleNode({ heartbeatTicks: 3, entries: log(1, 1) }).lead().acknowledge(3)
    // What has left for n2 so far is lost; what leaves from now on arrives.
    for (let requestId = 1; requestId <= 12; requestId += 1) {
      server.step({ kind: 'read', requestId })
      for (const append of server.sent('AppendEntries')) server.accept(append)
      server.tick()
    }
    assert.equal(peer(server).state, 'replicate')
  })

  test('TestRecvMsgUnreachable: in-flight messages to an unreachable follower count as lost', () => {
    const server = replicating()
    server.propose().drainReady()
    assert.equal(peer(server).nextIndex, 3)
    server.step({ kind: 'unreachable', peer: 2 })
    assert.deepEqual([peer(server).state, peer(server).nextIndex], ['probe', 2])
    assert.deepEqual(toTwo(server), [], 'and nothing more is sent before the next beat')
  })

  test('TestMsgAppRespWaitReset: a new leader sends further entries only to followers that have answered its first AppendEntries', () => {
    const server = new SingleNode().lead()
    const [first] = toTwo(server)
    assert(first)
    server.accept(first)
    server.propose()
    const sent = server.sent('AppendEntries')
    assert.deepEqual(
      sent.map(({ to }) => to),
      [2],
    )
  })
})

describe('the in-flight window', () => {
  test('TestSendAppendForProgressReplicate: in the replicate state, each proposal is sent at once', () => {
    const server = replicating()
    for (let i = 0; i < 10; i += 1) assert.equal(toTwo(server.propose())[0]?.entries.length, 1)
    assert.equal(peer(server).nextIndex, 12)
  })

  test('TestMsgAppFlowControlFull: the number of in-flight messages is limited', () => {
    const server = replicating({ maxInflightMessages: 4 })
    for (let i = 0; i < 4; i += 1) assert.equal(toTwo(server.propose()).length, 1)
    for (let i = 0; i < 3; i += 1) assert.equal(toTwo(server.propose()).length, 0)
    assert.equal(peer(server).inflightMessages, 4)
  })

  test('TestMsgAppFlowControlMoveForward: an ack frees the window slots of its message and all earlier ones; a stale ack frees none', () => {
    const server = replicating({ maxInflightMessages: 4 })
    const sent = [1, 2, 3, 4].flatMap(() => toTwo(server.propose()))
    for (let i = 0; i < 6; i += 1) server.propose()
    assert.deepEqual(toTwo(server), [])
    const second = sent[1]
    assert(second)
    server.accept(second)
    const [next] = toTwo(server)
    assert.deepEqual(
      next?.entries.map(({ index }) => index),
      [6, 7, 8, 9, 10, 11],
      'gathered',
    )
    assert.equal(peer(server).inflightMessages, 3)
    const first = sent[0]
    assert(first)
    server.accept(first)
    assert.equal(peer(server).inflightMessages, 3)
  })

  test('TestMsgAppFlowControlRecvHeartbeat: heartbeats are sent despite a full in-flight window, and free no slot in it', () => {
    const server = replicating({ maxInflightMessages: 2 })
    for (let i = 0; i < 3; i += 1) server.propose().drainReady()
    const [beat] = toTwo(server.tick())
    assert.deepEqual([beat?.entries.length, beat?.prevLogIndex], [0, 1])
    assert(beat)
    server.accept(beat)
    assert.deepEqual(toTwo(server), [])
  })

  test('TestProgressFlowControl: the in-flight window limits bytes and messages, but always admits one large entry', () => {
    const size = entry(1, 2, 'ADD', bytes('x'.repeat(1000))).encoded.length
    const server = replicating({
      maxMessageBytes: 2 * size,
      maxInflightBytes: 5 * size,
      maxInflightMessages: 100,
    })
    for (let i = 0; i < 20; i += 1) server.propose('ADD', 'x'.repeat(1000))
    assert.deepEqual(
      toTwo(server).map((m) => m.entries.length),
      [2, 2, 2],
    )
    const large = replicating({ maxMessageBytes: 10, maxInflightBytes: 10 })
    assert.deepEqual(
      toTwo(large.propose('ADD', 'x'.repeat(1000))).map((m) => m.entries.length),
      [1],
    )
  })

  /** Node 2 has not answered entries 2 and 3 for an election timeout. Returns what it is sent then. */
  function overdue() {
    const server = replicating({ maxInflightMessages: 2 })
    server.propose().drainReady()
    server.propose().drainReady()
    const sent = Array.from({ length: 10 }, () => {
      const appends = server.tick().sent('AppendEntries')
      for (const append of appends) if (append.to === 3) server.accept(append)
      return appends.filter(({ to }) => to === 2)
    }).flat()
    assert(
      sent.every(({ entries }) => entries.length === 0),
      'they may only be slow',
    )
    const [question, ...others] = sent.filter(({ prevLogIndex }) => prevLogIndex === 3)
    assert(question !== undefined && others.length === 0)
    return { server, question }
  }

  test('log replication: if all acks for a full window are lost, the leader later sends an empty AppendEntries whose ack frees the window', () => {
    const { server, question } = overdue()
    server.accept(question)
    assert.deepEqual([peer(server).matchIndex, peer(server).inflightMessages], [3, 0])
  })

  test('log replication: if all in-flight entries are lost, the leader resends them once the follower rejects a later empty AppendEntries', () => {
    const { server, question } = overdue()
    const { term, sequence } = question
    const rejection = { from: 2, term, sequence, success: false, conflictIndex: 2 }
    server.receive('AppendEntriesResponse', rejection)
    assert.deepEqual(
      toTwo(server).flatMap((m) => m.entries.map(({ index }) => index)),
      [2, 3],
    )
  })

  test('log replication: lost messages in the middle of a pipeline are found and sent again', () => {
    const cluster = new Cluster({ size: 3 })
    cluster.elect(1)
    let lost = 0
    cluster.filter = (m) => {
      const lose = m.type === 'AppendEntries' && m.to === 2 && m.entries.length > 0 && lost < 2
      if (lose) lost += 1
      return !lose
    }
    for (let i = 0; i < 10; i += 1) cluster.propose(1, `${i}`)
    cluster.settle()
    cluster.tick(2)
    assert.equal(lost, 2)
    assert.equal(cluster.server(2).commands.length, 10)
  })

  test('log replication: entries split over several AppendEntries messages are sent in order, without gaps or overlaps', () => {
    const server = replicating({ maxMessageEntries: 3 })
    for (let i = 0; i < 10; i += 1) server.propose()
    const sent = toTwo(server)
    assert.deepEqual(
      sent.map((m) => m.prevLogIndex),
      [1, 4, 7, 10],
    )
    assert.deepEqual(
      sent.flatMap((m) => m.entries.map(({ index }) => index)),
      ids(11).slice(1),
    )
  })
})

describe('limits on log size and memory use', () => {
  test('TestUncommittedEntryLimit: proposals are rejected when uncommitted entries reach their byte limit, and accepted again once those commit', () => {
    const size = entry(1, 2, 'ADD', bytes('x')).encoded.length
    const server = replicating({ maxUncommittedBytes: 4 * size })
    for (let i = 0; i < 6; i += 1) server.propose()
    const kinds = server.drainReady().answers.map((a) => (a.kind === 'refused' ? a.reason : a.kind))
    assert.deepEqual(kinds, [
      'accepted',
      'accepted',
      'accepted',
      'accepted',
      'tailFull',
      'tailFull',
    ])
    server.receive('AppendEntriesResponse', {
      from: 2,
      term: 1,
      matchIndex: 5,
      sequence: server.sent('AppendEntries').at(-1)?.sequence ?? lastSequence(server),
    })
    assert.equal(server.status.commitIndex, 5)
    assert.equal(server.propose().drainReady().answers[0]?.kind, 'accepted')
  })

  test('TestRawNodeBoundedLogGrowthWithPartition: a partitioned leader accepts a bounded number of proposals', () => {
    const cluster = new Cluster({ size: 3, maxUncommittedEntries: 20 })
    cluster.elect(1)
    cluster.isolate(1)
    for (let i = 0; i < 100; i += 1) cluster.propose(1, `${i}`)
    assert.equal(cluster.server(1).status.lastIndex, 21)
    cluster.heal()
    cluster.tick(12)
    assert.equal(cluster.server(3).commands.length, 20)
  })

  test('an entry larger than maxUncommittedBytes is accepted if nothing else is uncommitted; one larger than maxEntryBytes is rejected', () => {
    const server = replicating({ maxUncommittedBytes: 10, maxEntryBytes: 100 })
    server.propose('ADD', 'x'.repeat(100)).propose('ADD', 'y').propose('ADD', 'x'.repeat(101))
    const kinds = server.drainReady().answers.map((a) => (a.kind === 'refused' ? a.reason : a.kind))
    assert.deepEqual(kinds, ['accepted', 'tailFull', 'entryTooLarge'])
  })

  test('a proposal is rejected if the uncompacted log is at its size limit, or if it uses the reserved command NOOP or CONFIG', () => {
    const server = replicating({ maxLogBytes: 100 })
    for (let i = 0; i < 30; i += 1) server.propose().acknowledge(2, 3)
    server.propose().propose('NOOP').propose('CONFIG')
    const reasons = server.drainReady().answers.map((a) => a.kind === 'refused' && a.reason)
    assert.deepEqual(reasons, ['logFull', 'reservedCommand', 'reservedCommand'])
  })

  test('TestRawNodeCommitPaginationAfterRestart: committed entries are applied one batch at a time', () => {
    const server = new SingleNode({ entries: log(...Array(10).fill(1)), maxApplyEntries: 4 })
    const given = { from: 2, term: 1, prevLogIndex: 10, prevLogTerm: 1, leaderCommit: 10 }
    server.receive('AppendEntries', given)
    const page = () => server.node.ready()?.apply.map(({ index }) => index) ?? []
    assert.deepEqual(page(), [1, 2, 3, 4])
    assert.deepEqual(page(), [])
    server.step({ kind: 'applied', index: 3 })
    assert.deepEqual(page(), [])
    server.step({ kind: 'applied', index: 4 })
    assert.deepEqual(page(), [5, 6, 7, 8])
    server.step({ kind: 'applied', index: 8 })
    assert.deepEqual(page(), [9, 10])
  })

  test('an entry is encoded once, when it is proposed, and its bytes are never copied', () => {
    let encoded = 0
    const encodeEntry = () => {
      encoded += 1
      return new Uint8Array(8)
    }
    const cluster = new Cluster({ size: 3, encodeEntry })
    cluster.elect(1)
    cluster.propose(1, 'a')
    cluster.settle()
    assert.equal(encoded, 2)
    const [one, two] = [1, 2].map((id) => cluster.server(id).disk.entries[1])
    assert(one !== undefined && one === two)
  })
})

function lastSequence(server: SingleNode): number {
  const [beat] = messagesOf(server.tick().drainReady(), 'AppendEntries')
  return beat?.sequence ?? 0
}
