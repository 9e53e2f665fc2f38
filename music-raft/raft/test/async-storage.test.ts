import assert from 'node:assert/strict'
import { test } from 'node:test'
import { NOOP } from '../messages.ts'
import { SaveTracker } from '../save-tracker.ts'
import { entry, log, messagesOf, SingleNode, type Start } from './build.ts'
import { Cluster } from './cluster.ts'

// After async_storage_writes*.txt and TestLeaderMsgAppSelfAckAfterTermChange of etcd-io/raft.

/** Takes the next Ready without acknowledging its save. */
function take(server: SingleNode) {
  const ready = server.node.ready()
  assert(ready)
  return ready
}

const start: Start = { preVote: false, checkQuorum: false }

test('async_storage_writes: the leader replicates an entry while persisting it, but counts itself in the majority only once it is persisted', () => {
  const server = new SingleNode({ ...start, voters: [1, 2, 3] }).lead().acknowledge(2, 3)
  server.propose()
  const { save, sendNow, send } = take(server)
  assert.deepEqual([sendNow.length, send.length, save?.entries.length], [2, 0, 1])
  const [append] = sendNow.filter((m) => m.type === 'AppendEntries')
  assert(append && save)
  server.accept(append)
  assert.equal(server.status.commitIndex, 1, 'one follower, and a leader that is not sure')
  server.step({ kind: 'saved', id: save.id })
  assert.equal(server.status.commitIndex, 2)
})

test('async_storage_writes: a follower acknowledges only entries that it has persisted', () => {
  const server = new SingleNode(start)
  server.receive('AppendEntries', { from: 2, term: 1, entries: log(1), leaderCommit: 1 })
  const first = take(server)
  assert.deepEqual(first.sendNow, [])
  assert.deepEqual(
    messagesOf(first, 'AppendEntriesResponse').map((m) => m.matchIndex),
    [1],
  )
  assert.deepEqual([first.apply, server.status.commitIndex], [[], 1], 'nor applies it')
  // A duplicate while that save is in flight promises the same, so it waits as well.
  server.receive('AppendEntries', { from: 2, term: 1, entries: log(1), leaderCommit: 1 })
  const second = take(server)
  assert.deepEqual([second.save, second.sendNow.length, second.send.length], [null, 0, 1])
  server.step({ kind: 'saved', id: first.save?.id ?? 0 })
  assert.deepEqual(take(server).apply, log(1))
  // What is on disk is acknowledged without waiting for later saves.
  const later = [entry(1, 2)]
  const beat = { from: 2, term: 1, prevLogIndex: 1, prevLogTerm: 1 }
  server.receive('AppendEntries', { ...beat, entries: later })
  take(server)
  server.receive('AppendEntries', beat)
  assert.equal(take(server).sendNow.length, 1)
})

test('async_storage_writes_append_aba_race: an entry that is overwritten and then appended again is durable only once its last write completes', () => {
  const server = new SingleNode({ ...start, voters: [1, 2, 3, 4] })
  const append = (from: number, term: number, of: number) =>
    server.receive('AppendEntries', { from, term, entries: [entry(of, 1)] })
  append(2, 1, 1)
  const a = take(server).save
  append(3, 2, 2)
  const b = take(server).save
  append(4, 3, 1) // the entry of term 1 again, by a leader that has it
  const again = take(server).save
  assert.deepEqual([b?.truncateFrom, again?.truncateFrom], [1, 1])
  const savedAfter = (save: typeof a) => {
    server.step({ kind: 'saved', id: save?.id ?? 0 })
    return server.status.savedIndex
  }
  assert.deepEqual([a, b, again].map(savedAfter), [0, 0, 1])
})

test('SaveTracker: confirming a disk write as durable covers all earlier writes, and confirming a write that was never started throws', () => {
  const hardState = { currentTerm: 0, votedFor: null, recovering: 0 }
  const saves = new SaveTracker(0, hardState)
  for (const last of [1, 2, 3]) saves.take(hardState, last, false)
  assert.equal(saves.savedIndex, 0)
  saves.confirm(2)
  assert.equal(saves.savedIndex, 2)
  saves.confirm(1)
  assert.equal(saves.savedIndex, 2)
  assert.throws(() => saves.confirm(4), /never handed out/)
})

test('TestLeaderMsgAppSelfAckAfterTermChange: a leader’s log write that completes after it has stepped down commits nothing', () => {
  const server = new SingleNode({ ...start, voters: [1] })
  server.step({ kind: 'campaign' })
  server.step({ kind: 'saved', id: take(server).save?.id ?? 0 })
  assert.equal(server.status.role, 'leader')
  const { save } = take(server)
  server.receive('AppendEntries', { from: 2, term: 5 })
  assert.equal(server.status.role, 'follower')
  server.step({ kind: 'saved', id: save?.id ?? 0 })
  assert.equal(server.status.commitIndex, 0)
})

test('RequestVote and a response that grants a vote are sent only after currentTerm and votedFor are persisted', () => {
  const server = new SingleNode(start)
  server.step({ kind: 'campaign' })
  const asked = take(server)
  assert.deepEqual([asked.sendNow.length, asked.send.length], [0, 2])
  assert.deepEqual(asked.save?.hardState, { currentTerm: 1, votedFor: 1, recovering: 0 })
  const voter = new SingleNode(start)
  voter.receive('RequestVote', { from: 2, term: 1 })
  const voted = take(voter)
  assert.deepEqual([voted.sendNow.length, voted.send.length], [0, 1])
  assert.deepEqual(voted.save?.hardState, { currentTerm: 1, votedFor: 2, recovering: 0 })
})

test('a candidate does not become leader before its term is persisted, even with all votes', () => {
  const server = new SingleNode({ ...start, voters: [1, 2, 3] }).step({ kind: 'campaign' })
  const asked = take(server)
  const sequence = messagesOf(asked, 'RequestVote')[0]?.sequence ?? 0
  server.receive('RequestVoteResponse', { from: 2, term: 1, sequence })
  server.receive('RequestVoteResponse', { from: 3, term: 1, sequence: sequence + 1 })
  assert.equal(server.status.role, 'candidate')
  server.step({ kind: 'saved', id: asked.save?.id ?? 0 })
  assert.equal(server.status.role, 'leader')
})

test('if a second leader overwrites entries that a follower has not yet persisted, only the newer entries and term are written to disk', () => {
  const server = new SingleNode({ ...start, entries: log(1, 1, 1), currentTerm: 1 })
  server.receive('AppendEntries', {
    from: 2,
    term: 2,
    prevLogIndex: 1,
    prevLogTerm: 1,
    entries: [entry(2, 2)],
  })
  server.receive('AppendEntries', {
    from: 3,
    term: 3,
    prevLogIndex: 1,
    prevLogTerm: 1,
    entries: [entry(3, 2), entry(3, 3)],
  })
  const { save } = take(server)
  assert.equal(save?.hardState?.currentTerm, 3)
  assert.equal(save?.truncateFrom, 2)
  assert.deepEqual(save?.entries, [entry(3, 2), entry(3, 3)])
  assert.equal(server.node.ready(), null, 'and nothing is owed twice')
})

test('an entry commits once a majority has persisted it, without waiting for the slowest disk or the leader’s', () => {
  const cluster = new Cluster({ size: 5 })
  cluster.elect(1)
  for (const id of [1, 5]) cluster.server(id).slowDisk = true
  cluster.propose(1, 'a')
  cluster.settle()
  assert.equal(cluster.server(1).status.commitIndex, 2)
  cluster.tick()
  assert.deepEqual(cluster.server(2).commands, ['ADD a'])
  const [noop] = cluster.server(2).applied
  assert.equal(noop?.text.trim(), NOOP)
})
