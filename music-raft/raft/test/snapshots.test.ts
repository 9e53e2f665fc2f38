import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import type { SnapshotMetadata } from '../messages.ts'
import { bytes, configuration, entry, ids, log, SingleNode } from './build.ts'
import { Cluster, type ClusterSetup } from './cluster.ts'

// etcd-io/raft, the group "Snapshots", by name.

const at = (
  index: number,
  term = 1,
  voters = [1, 2, 3],
  learners: number[] = [],
): SnapshotMetadata => ({
  lastIncludedIndex: index,
  lastIncludedTerm: term,
  configuration: configuration(voters, learners),
  size: 4,
  checksum: 1,
})

/** Receives a snapshot as from the leader of `term`. */
function restore(server: SingleNode, snapshot: SnapshotMetadata, term = 5): SingleNode {
  return server.receive('InstallSnapshot', { from: 2, term, snapshot })
}

/** n3 has missed what n1 and n2 have compacted. */
function behind(setup: ClusterSetup = {}, songs = 20): Cluster {
  const cluster = new Cluster({ size: 3, trailingEntries: 2, ...setup })
  cluster.elect(1)
  cluster.crash(3)
  for (let i = 0; i < songs; i += 1) cluster.propose(1, `song ${i}`)
  cluster.settle()
  cluster.tick()
  for (const id of [1, 2]) assert(cluster.server(id).compact())
  return cluster
}

const peer3 = (cluster: Cluster) => cluster.server(1).status.peers.find(({ id }) => id === 3)

describe('installing a snapshot', () => {
  test('TestRestore: a snapshot sets log, commit index and configuration; installing it again changes nothing', () => {
    const server = new SingleNode()
    const snapshot = at(11, 4, [1, 2, 3, 4])
    const ready = restore(server, snapshot).drainReady()
    assert.deepEqual(ready.save?.snapshot, snapshot)
    assert.equal(ready.save?.discardLog, true)
    assert.deepEqual(ready.restore, snapshot)
    assert.equal(ready.releaseTo, 11)
    assert.equal(ready.send.at(-1)?.type, 'InstallSnapshotResponse', 'only once it is on disk')
    const { commitIndex, lastIndex, lastApplied, firstIndex, configuration: now } = server.status
    assert.deepEqual([commitIndex, lastIndex, lastApplied, firstIndex], [11, 11, 11, 12])
    assert.deepEqual(now, snapshot.configuration)
    const again = restore(server, snapshot).drainReady()
    assert.deepEqual([again.save, again.restore], [null, null])
  })

  test('if two snapshots arrive while one is being restored, only the latest is restored next', () => {
    const server = new SingleNode({ voters: [1, 2] })
    /** Everything is saved at once; what is restored is not reported. */
    const restored = () => {
      const indexes: number[] = []
      for (let ready = server.node.ready(); ready !== null; ready = server.node.ready()) {
        if (ready.save !== null) server.step({ kind: 'saved', id: ready.save.id })
        if (ready.restore !== null) indexes.push(ready.restore.lastIncludedIndex)
      }
      return indexes
    }
    restore(server, at(10))
    assert.deepEqual(restored(), [10])
    restore(server, at(20))
    assert.deepEqual(restored(), [])
    restore(server, at(30))
    assert.deepEqual(restored(), [])
    server.step({ kind: 'applied', index: 10 })
    assert.deepEqual(restored(), [30])
  })

  test('TestRestoreWithLearner, TestRestoreVoterToLearner, TestRestoreLearnerPromotion: the snapshot decides who is voter or learner', () => {
    for (const [voters, learners] of [
      [[1, 2], [3]],
      [[2, 3], [1]],
      [[1, 2, 3], []],
    ] as const) {
      const server = new SingleNode({ voters: [1, 2], learners: [3] })
      restore(server, at(11, 4, [...voters], [...learners])).drainReady()
      assert.deepEqual(server.status.configuration, configuration(voters, learners))
      assert.equal(
        server.tick(30).status.role !== 'follower',
        voters.some((id) => id === 1),
      )
    }
  })

  test('TestRestoreIgnoreSnapshot: a snapshot behind the commit index is ignored', () => {
    const server = new SingleNode({ entries: log(1, 1, 1), currentTerm: 1 })
    const beat = { from: 2, term: 1, prevLogIndex: 3, prevLogTerm: 1, leaderCommit: 3 }
    server.receive('AppendEntries', beat).drainReady()
    const ready = restore(server, at(2), 1).drainReady()
    assert.deepEqual([ready.save, ready.restore, server.status.firstIndex], [null, null, 1])
    const [reply] = ready.sendNow
    assert(reply?.type === 'InstallSnapshotResponse' && reply.installed)
  })

  test('TestRestoreIgnoreSnapshot: a follower that has the snapshot’s last entry commits it and keeps later entries (Figure 5.3)', () => {
    const server = new SingleNode({ entries: log(1, 1, 1, 1), currentTerm: 1 })
    const ready = restore(server, at(3), 1).drainReady()
    assert.deepEqual(
      [ready.restore, server.status.commitIndex, server.status.lastIndex],
      [null, 3, 4],
    )
    assert.equal(ready.apply.length, 3)
  })

  test('a snapshot discards a conflicting log entirely, and the leader’s next entries are accepted', () => {
    const server = new SingleNode({ entries: log(1, 1, 2, 2, 2, 2), currentTerm: 2 })
    restore(server, at(4, 3), 3).drainReady()
    assert.equal(server.status.lastIndex, 4)
    const next = { from: 2, term: 3, prevLogIndex: 4, prevLogTerm: 3, entries: [entry(3, 5)] }
    const [reply] = server.receive('AppendEntries', next).sent('AppendEntriesResponse')
    assert.deepEqual([reply?.success, reply?.matchIndex], [true, 5])
  })
})

describe('sending a snapshot', () => {
  test('TestProvideSnap, TestSendingSnapshotSetPendingSnapshot, TestSlowNodeRestore: a lagging follower gets the snapshot, then the later entries', () => {
    const cluster = behind()
    cluster.restart(3)
    cluster.tick(3)
    assert.deepEqual(cluster.server(3).commands, cluster.server(1).commands)
    assert.equal(cluster.server(3).status.snapshot?.lastIncludedIndex, 21)
    cluster.propose(1, 'after')
    cluster.settle()
    assert.deepEqual([peer3(cluster)?.state, peer3(cluster)?.matchIndex], ['replicate', 22])
  })

  test('an unacknowledged snapshot is resent, at a limited rate', () => {
    const cluster = behind()
    let offered = 0
    cluster.filter = (m) => {
      if (m.type === 'InstallSnapshot') offered += 1
      return true
    }
    cluster.tick(35)
    assert(offered >= 2 && offered <= 4, `${offered} times in 35 ticks`)
  })

  test('TestPendingSnapshotPauseReplication, TestSendAppendForProgressSnapshot: during a snapshot transfer, the follower gets heartbeats but no entries', () => {
    const cluster = behind()
    cluster.filter = (m) => m.type !== 'InstallSnapshotResponse'
    cluster.restart(3)
    cluster.tick(2)
    assert.equal(peer3(cluster)?.state, 'snapshot')
    const seen: number[] = []
    cluster.observe = (m) => {
      if (m.type === 'AppendEntries' && m.to === 3) seen.push(m.entries.length)
    }
    cluster.propose(1, 'x')
    cluster.tick(3)
    assert.deepEqual(seen, [0, 0, 0])
    assert.equal(cluster.server(3).status.leaderId, 1, 'so it does not campaign')
  })

  test('TestSnapshotFailure: if the snapshot in transfer becomes unreadable, the leader sends its latest one', () => {
    const cluster = behind()
    cluster.filter = (m) => m.type !== 'InstallSnapshotResponse'
    cluster.restart(3)
    cluster.tick(2)
    cluster.propose(1, 'x')
    cluster.settle()
    cluster.tick()
    cluster.server(1).compact()
    cluster.heal()
    cluster.step(1, { kind: 'snapshotUnavailable', peer: 3 })
    cluster.tick(4)
    assert.equal(cluster.server(3).status.snapshot?.lastIncludedIndex, 22)
  })

  test('TestSnapshotSucceed: replication resumes after a lost InstallSnapshotResponse', () => {
    const cluster = behind()
    cluster.filter = (m) => m.type !== 'InstallSnapshotResponse'
    cluster.restart(3)
    cluster.tick(5)
    assert.deepEqual(
      [cluster.server(3).status.commitIndex, peer3(cluster)?.state],
      [21, 'snapshot'],
    )
    cluster.heal()
    cluster.tick(14)
    assert.equal(peer3(cluster)?.state, 'replicate')
  })

  test('snapshot_succeed_via_app_resp_behind: the leader abandons a snapshot transfer if the follower can catch up from the log', () => {
    const restart = {
      snapshot: at(3),
      hardState: { currentTerm: 1, votedFor: null, recovering: 0 },
    }
    const server = new SingleNode({
      entries: log(1, 1, 1, 1).slice(1),
      currentTerm: 1,
      restart,
    }).lead()
    const [probe] = server.sent('AppendEntries')
    assert(probe)
    const refused = { from: 2, term: 2, sequence: probe.sequence, success: false, conflictIndex: 1 }
    server.receive('AppendEntriesResponse', refused)
    const [opening] = server.sent('InstallSnapshot')
    assert.equal(opening?.snapshot.lastIncludedIndex, 3)
    const { sequence } = opening ?? probe
    server.receive('AppendEntriesResponse', { from: 2, term: 2, matchIndex: 2, sequence })
    const [next] = server.sent('AppendEntries')
    assert.deepEqual([next?.prevLogIndex, next?.entries.length], [2, 3], 'fed from the log again')
  })

  test('TestSnapshotAbort: a matchIndex beyond the snapshot aborts the transfer', () => {
    const server = new SingleNode({
      voters: [1, 2, 3],
      entries: log(1, 1).slice(1),
      currentTerm: 1,
      restart: { snapshot: at(1), hardState: { currentTerm: 1, votedFor: null, recovering: 0 } },
    }).lead()
    const [probe] = server.sent('AppendEntries')
    assert(probe)
    const refused = { from: 2, term: 2, sequence: probe.sequence, success: false, conflictIndex: 1 }
    server.receive('AppendEntriesResponse', refused)
    const [opening] = server.sent('InstallSnapshot')
    const { sequence } = opening ?? probe
    server.receive('AppendEntriesResponse', { from: 2, term: 2, matchIndex: 3, sequence })
    assert.equal(server.status.peers[0]?.state, 'replicate')
  })

  test('slow_follower_after_compaction: a follower within the retained log entries catches up without a snapshot', () => {
    const cluster = behind({ trailingEntries: 50 })
    cluster.restart(3)
    cluster.tick(12)
    assert.equal(cluster.server(3).status.snapshot, null)
    assert.equal(cluster.server(3).commands.length, 20)
  })

  test('the entries that compaction retains for lagging followers take at most a quarter of maxLogBytes', () => {
    const { length } = entry(1, 10, 'ADD', bytes('song 10')).encoded
    const cluster = behind({ trailingEntries: 50, maxLogBytes: 40 * length })
    const { firstIndex, lastIndex, logBytes } = cluster.server(1).status
    assert.equal(lastIndex - firstIndex + 1, 10)
    assert(logBytes <= 10 * length)
  })

  test('while a follower is being sent a snapshot, compaction keeps the entries it will need next, unless they exceed the log size limit', () => {
    const { length } = entry(1, 10, 'ADD', bytes('song 10')).encoded
    const keepsAll = (entries: number): boolean => {
      const cluster = behind({ maxLogBytes: 40 * length, limitsLog: false })
      cluster.filter = (m) => m.type !== 'InstallSnapshot'
      cluster.restart(3)
      cluster.tick(3)
      for (let i = 0; i < entries; i += 1) cluster.propose(1, `more ${10 + i}`)
      cluster.tick(2)
      const snapshot = at(21 + entries)
      cluster.server(1).disk.keep(snapshot, bytes('file'))
      cluster.server(1).step({ kind: 'compact', snapshot })
      return cluster.server(1).status.firstIndex === 22
    }
    assert.deepEqual([39, 45].map(keepsAll), [true, false])
  })

  test('entries after a snapshot in transfer are not compacted while the follower responds', () => {
    const cluster = behind()
    cluster.filter = (m) => m.type !== 'InstallSnapshot'
    cluster.restart(3)
    cluster.tick(3)
    assert.equal(peer3(cluster)?.state, 'snapshot')
    for (let i = 0; i < 20; i += 1) cluster.propose(1, `more ${i}`)
    cluster.tick(2)
    cluster.server(1).compact()
    assert.equal(cluster.server(1).status.snapshot?.lastIncludedIndex, 41)
    assert.equal(cluster.server(1).status.firstIndex, 22, 'pinned')
    cluster.heal()
    cluster.tick(14)
    assert.equal(cluster.server(3).status.snapshot?.lastIncludedIndex, 21)
    assert.equal(cluster.server(3).commands.length, 40)
  })

  for (const [lacking, firstIndex, what] of [
    [10, 22, 'are kept if they are smaller than the snapshot'],
    [100, 120, 'are compacted if the snapshot is smaller'],
  ] as const) {
    test(`when the leader takes a snapshot, the log entries that a slow follower still lacks ${what}`, () => {
      const cluster = new Cluster({ size: 3, trailingEntries: 2 })
      cluster.elect(1)
      for (let i = 0; i < 20; i += 1) cluster.propose(1, `song ${i}`)
      cluster.settle()
      cluster.server(3).slowDisk = true
      for (let i = 0; i < lacking; i += 1) cluster.propose(1, `more ${i}`)
      cluster.tick(3)
      const point = cluster.server(1).node.snapshotPoint() ?? assert.fail()
      const snapshot = { ...point, size: 500, checksum: 0 }
      cluster.server(1).node.step({ kind: 'compact', snapshot })
      assert.equal(cluster.server(1).status.firstIndex, firstIndex)
    })
  }
})

describe('restarting', () => {
  test('after a crash between saving a snapshot and resetting the log, the conflicting log is dropped', () => {
    const cluster = behind()
    const server = cluster.server(3)
    server.disk.snapshot = cluster.server(1).disk.snapshot
    server.disk.entries = [1, 2, 3].map((i) => entry(1, i, 'ADD', bytes('other')))
    server.disk.hardState = { currentTerm: 1, votedFor: null, recovering: 0 }
    cluster.restart(3)
    assert.deepEqual(server.disk.entries, [], 'also on disk')
    cluster.tick(12)
    assert.deepEqual(server.commands, cluster.server(1).commands)
  })

  test('TestRawNodeRestartFromSnapshot: a server restarts from its snapshot and the entries after it', () => {
    const cluster = new Cluster({ size: 3, trailingEntries: 3 })
    cluster.elect(1)
    for (let i = 0; i < 10; i += 1) cluster.propose(1, `${i}`)
    cluster.settle()
    cluster.tick()
    for (const id of ids(3)) cluster.server(id).compact()
    cluster.propose(1, 'after')
    cluster.settle()
    for (const id of ids(3)) cluster.crash(id)
    for (const id of ids(3)) cluster.restart(id)
    const { commitIndex, firstIndex, lastIndex } = cluster.server(2).status
    assert.deepEqual([commitIndex, firstIndex, lastIndex], [11, 10, 12])
    cluster.waitForLeader()
    cluster.tick(3)
    for (const id of ids(3)) assert.equal(cluster.server(id).commands.at(-1), 'ADD after')
  })
})
