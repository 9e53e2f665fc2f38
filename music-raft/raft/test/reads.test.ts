import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ids, log, SingleNode } from './build.ts'
import { Cluster } from './cluster.ts'

// The tests of etcd-io/raft about reads, with their names. There are no reads by lease
// (TestReadOnlyOptionLease): after a pause, or when a clock jumps, they could be too old.

test('TestReadOnlyOptionSafe: leader and followers serve a read at the commit index at the time of the request', () => {
  const cluster = new Cluster({ size: 3 })
  cluster.elect(1)
  let last = 1
  for (const [id, proposals] of [
    [1, 10],
    [2, 10],
    [3, 10],
    [1, 1],
    [2, 1],
    [3, 1],
  ] as const) {
    for (let i = 0; i < proposals; i += 1) cluster.propose(1, `${i}`)
    cluster.settle()
    last += proposals
    const requestId = cluster.read(id)
    cluster.settle()
    assert.deepEqual(cluster.answer(id, requestId), { kind: 'read', requestId, readIndex: last })
    assert.equal(cluster.server(id).status.lastApplied, last, 'a follower need not wait for a beat')
  }
})

test('TestReadOnlyWithLearner: a learner serves reads, but does not count towards their quorum', () => {
  const cluster = new Cluster({ size: 3 })
  cluster.elect(1)
  cluster.add(4, true)
  cluster.change(1, { kind: 'addLearner', member: { id: 4, address: 'n4' } })
  cluster.settle()
  cluster.propose(1, 'a')
  cluster.settle()
  const requestId = cluster.read(4)
  cluster.settle()
  assert.equal(cluster.answer(4, requestId)?.kind, 'read')
  cluster.partition([1, 4], [2, 3])
  const alone = cluster.read(1)
  cluster.settle()
  assert.equal(cluster.answer(1, alone), undefined, 'one of three voters heard it')
})

test('TestReadOnlyForNewLeader: a new leader serves no read before its no-op is committed', () => {
  const cluster = new Cluster({ size: 3, checkQuorum: false })
  cluster.elect(1)
  cluster.propose(1, 'a')
  cluster.settle()
  cluster.filter = (m) => m.type !== 'AppendEntries' || m.entries.length === 0
  cluster.elect(2)
  const requestId = cluster.read(2)
  cluster.tick(3)
  assert.equal(cluster.server(2).status.role, 'leader')
  assert.equal(cluster.answer(2, requestId), undefined)
  cluster.heal()
  cluster.tick(12)
  const answer = cluster.answer(2, requestId)
  assert(answer?.kind === 'read' && answer.readIndex >= 3, JSON.stringify(answer))
})

test('TestReadOnlyDuplicateRequest, TestRaftFreesReadOnlyMem: each read is answered once and then freed', () => {
  const server = new SingleNode().lead().acknowledge(2, 3)
  for (let i = 0; i < 3; i += 1) server.step({ kind: 'read', requestId: 7 })
  assert.equal(server.status.pendingReads, 3)
  const appends = server.sent('AppendEntries')
  for (const append of appends) server.accept(append).accept(append)
  const answers = server.drainReady().answers
  assert.deepEqual(
    answers,
    [7, 7, 7].map((requestId) => ({ kind: 'read', requestId, readIndex: 1 })),
  )
  assert.equal(server.status.pendingReads, 0)
})

test('TestNodeReadIndexToOldLeader: a deposed leader confirms no read; ReadIndex goes to the new leader', () => {
  const cluster = new Cluster({ size: 5 })
  cluster.elect(1)
  cluster.partition([1, 2], [3, 4, 5])
  const requestId = cluster.read(2)
  cluster.settle()
  cluster.elect(3)
  cluster.tick(12, [3, 4, 5])
  cluster.propose(cluster.waitForLeader().id, 'a')
  cluster.settle()
  assert.equal(cluster.answer(2, requestId), undefined)
  cluster.heal()
  cluster.tick(3)
  const answer = cluster.answer(2, requestId)
  assert(answer?.kind !== 'read' || answer.readIndex >= 3)
  const again = cluster.read(2)
  cluster.tick(3)
  assert.equal(cluster.answer(2, again)?.kind, 'read')
  assert.deepEqual(cluster.server(2).commands, ['ADD a'])
})

test('a response to a heartbeat sent before a read does not confirm that read', () => {
  const server = new SingleNode().lead().acknowledge(2, 3)
  const before = server.tick().sent('AppendEntries')
  server.step({ kind: 'read', requestId: 1 })
  const after = server.sent('AppendEntries')
  assert.equal(after.length, 2, 'a fresh round goes out for it')
  for (const append of before) server.accept(append)
  assert.deepEqual(server.drainReady().answers, [])
  const [one] = after
  assert(one)
  server.accept(one)
  assert.equal(server.drainReady().answers[0]?.kind, 'read')
})

test('ReadIndex: a read is not confirmed by an earlier read’s heartbeat round, and waiting reads share a round', () => {
  const server = new SingleNode().lead().acknowledge(2, 3)
  server.step({ kind: 'read', requestId: 1 })
  const first = server.sent('AppendEntries')
  for (let requestId = 2; requestId <= 50; requestId += 1) server.step({ kind: 'read', requestId })
  assert.deepEqual(server.sent('AppendEntries'), [], 'one round at a time')
  const [one] = first
  assert(one)
  server.accept(one)
  const ready = server.drainReady()
  assert.deepEqual(
    ready.answers.map(({ requestId }) => requestId),
    [1],
  )
  assert.equal(ready.sendNow.length, 2, 'one round for the other forty-nine')
})

test('a leader that is deposed before a quorum confirms a read does not serve it', () => {
  const cluster = new Cluster({ size: 3, checkQuorum: false })
  cluster.elect(1)
  cluster.step(1, { kind: 'read', requestId: 99 })
  const round = cluster.network.splice(0)
  cluster.elect(2)
  cluster.propose(2, 'a')
  cluster.settle()
  for (const message of round) cluster.deliver(message)
  cluster.settle()
  const answer = cluster.answer(1, 99)
  assert(answer?.kind === 'read' && answer.readIndex === 2, 'asked anew, of the new leader')
})

test('a leader that was paused confirms reads only by responses from after the pause', () => {
  const cluster = new Cluster({ size: 3, preVote: false })
  cluster.elect(1)
  cluster.isolate(1)
  const requestId = cluster.read(1)
  cluster.tick(40, [2, 3])
  cluster.propose(cluster.waitForLeader().id, 'a')
  cluster.settle()
  cluster.heal()
  cluster.tick(5)
  const answer = cluster.answer(1, requestId)
  assert(answer?.kind === 'read' && answer.readIndex >= 3)
})

test('a follower retries a lost ReadIndex request, and eventually gives up', () => {
  const cluster = new Cluster({ size: 3 })
  cluster.elect(1)
  cluster.filter = (m) => m.type !== 'ReadIndex'
  const lost = cluster.read(2)
  cluster.tick(3)
  cluster.heal()
  cluster.tick(8)
  assert.equal(cluster.answer(2, lost)?.kind, 'read')
  cluster.isolate(2)
  const hopeless = cluster.read(2)
  cluster.tick(37)
  assert.equal(cluster.answer(2, hopeless), undefined)
  cluster.tick(1)
  const answer = cluster.answer(2, hopeless)
  assert(answer?.kind === 'refused' && answer.reason === 'readTimeout')
  assert.equal(cluster.server(2).status.pendingReads, 0)
})

test('a delayed ReadIndex response lets a follower serve only the reads that began before it first sent the request', () => {
  const server = new SingleNode({})
  const heartbeat = () => server.receive('AppendEntries', { from: 2, term: 1 })
  heartbeat().drainReady()
  const [question] = server.step({ kind: 'read', requestId: 1 }).sent('ReadIndex')
  server.step({ kind: 'read', requestId: 2 })
  let repeated = 0
  for (let tick = 0; tick < 15; tick += 1) {
    repeated += heartbeat().step({ kind: 'tick' }).sent('ReadIndex').length
  }
  assert.equal(repeated, 1)
  const late = { from: 2, term: 1, sequence: question?.sequence ?? 0, readIndex: 0 }
  server.receive('ReadIndexResponse', late).receive('ReadIndexResponse', late)
  assert.deepEqual(server.drainReady().answers, [{ kind: 'read', requestId: 1, readIndex: 0 }])
})

test('a restarted follower ignores the response to a ReadIndex request that it sent before the restart', () => {
  const asked = (seed: number) => {
    const server = new SingleNode({ seed })
    server.receive('AppendEntries', { from: 2, term: 1 }).drainReady()
    const [question] = server.step({ kind: 'read', requestId: 1 }).sent('ReadIndex')
    return { server, sequence: question?.sequence ?? 0 }
  }
  const [before, after] = [asked(1), asked(2)]
  const late = { from: 2, term: 1, sequence: before.sequence, readIndex: 0 }
  after.server.receive('ReadIndexResponse', late)
  assert.deepEqual(after.server.drainReady().answers, [])
})

test('ReadIndex: reads beyond maxPendingReads are rejected, and so is a request from a non-member', () => {
  const server = new SingleNode({ maxPendingReads: 5 })
  for (let requestId = 1; requestId <= 7; requestId += 1) server.step({ kind: 'read', requestId })
  const reasons = server.drainReady().answers.map((a) => a.kind === 'refused' && a.reason)
  assert.deepEqual(reasons, ['tooManyReads', 'tooManyReads'])
  const leader = new SingleNode().lead()
  for (const sequence of ids(100)) leader.receive('ReadIndex', { from: 2, term: 1, sequence })
  leader.acknowledge(2, 3).tick().acknowledge(2, 3)
  leader.receive('ReadIndex', { from: 9, term: 1, sequence: 5 })
  const [stranger] = leader.sent('ReadIndexResponse')
  assert.deepEqual([stranger?.to, stranger?.success], [9, false])
})

test('a ReadIndex response does not make a follower commit entries that are not yet known to match the leader’s log', () => {
  const server = new SingleNode()
  server.receive('AppendEntries', { from: 2, term: 1, entries: log(1, 1, 1) })
  server.receive('AppendEntries', { from: 3, term: 2 }).drainReady() // nothing shown by n3 yet
  const [question] = server.step({ kind: 'read', requestId: 1 }).sent('ReadIndex')
  assert(question?.to === 3)
  const { sequence } = question
  server.receive('ReadIndexResponse', { from: 3, term: 2, sequence, readIndex: 3 })
  assert.equal(server.status.commitIndex, 0)
  const given = { from: 3, term: 2, prevLogIndex: 3, prevLogTerm: 1, leaderCommit: 3 }
  assert.equal(server.receive('AppendEntries', given).drainReady().answers[0]?.kind, 'read')
})

test('with the message-saving option thriftyReads, a leader confirms a read with just a majority, and asks all followers if one is late', () => {
  const cluster = new Cluster({ size: 5, thriftyReads: true })
  cluster.elect(1)
  let silent = 0
  const asked = new Set<number>()
  cluster.filter = ({ type, from, to }) => {
    if (type === 'AppendEntries') asked.add(to)
    return from !== silent
  }
  const read = () => {
    asked.clear()
    const requestId = cluster.read(1)
    cluster.settle()
    return () => cluster.answer(1, requestId)?.kind
  }
  assert.deepEqual([read()(), asked.size], ['read', 4])
  assert.deepEqual([read()(), asked.size], ['read', 2])
  silent = [...asked][0] ?? 0
  const late = read()
  assert.equal(late(), undefined)
  cluster.tick(1)
  assert.equal(late(), 'read')
  assert.deepEqual([read()(), asked.size], ['read', 4], 'after a slow read')
  assert.deepEqual([read()(), asked.size, asked.has(silent)], ['read', 2, false])
})
