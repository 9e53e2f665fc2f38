import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import type { NodeId, Term } from '../messages.ts'
import { ids, log, SingleNode } from './build.ts'
import { Cluster, type ClusterSetup } from './cluster.ts'

// etcd-io/raft raft_test.go, the group "Elections", by name.

/** A cluster whose nodes come back from disks with these logs. */
function withLogs(setup: ClusterSetup, logs: Readonly<Record<NodeId, readonly Term[]>>): Cluster {
  const cluster = new Cluster(setup)
  for (const [id, terms] of Object.entries(logs)) {
    const server = cluster.server(Number(id))
    server.crash()
    server.disk.entries = log(...terms)
    server.disk.hardState = { currentTerm: terms.at(-1) ?? 0, votedFor: null, recovering: 0 }
    server.start()
  }
  return cluster
}

const role = (cluster: Cluster, id: NodeId) => cluster.server(id).status.role
const term = (cluster: Cluster, id: NodeId) => cluster.server(id).status.currentTerm

for (const preVote of [false, true]) {
  const suffix = preVote ? 'PreVote' : ''
  const stuck = preVote ? 'preCandidate' : 'candidate'
  describe(`elections, preVote ${preVote}`, () => {
    test(`TestLeaderElection${suffix}: the outcome depends on which servers are down or have shorter logs`, () => {
      const table: [size: number, dead: NodeId[], longer: NodeId[], role: string, term: Term][] = [
        [3, [], [], 'leader', 1],
        [3, [3], [], 'leader', 1],
        [3, [2, 3], [], stuck, preVote ? 0 : 1],
        [4, [2, 3], [], stuck, preVote ? 0 : 1],
        [5, [2, 3], [], 'leader', 1],
        // Three logs are further than the candidate's.
        [5, [], [3, 4, 5], 'follower', preVote ? 0 : 1],
      ]
      for (const [size, dead, longer, expected, expectedTerm] of table) {
        const cluster = new Cluster({ size, preVote })
        for (const id of dead) cluster.crash(id)
        for (const id of longer) {
          const server = cluster.server(id)
          server.crash()
          server.disk.entries = log(1)
          server.disk.hardState = { currentTerm: 1, votedFor: null, recovering: 0 }
          server.start()
        }
        cluster.elect(1)
        assert.equal(role(cluster, 1), expected, `${size}, dead ${dead}, longer ${longer}`)
        if (longer.length === 0) assert.equal(term(cluster, 1), expectedTerm)
      }
    })

    test(`TestLeaderCycle${suffix}: each server in turn can be elected leader`, () => {
      const cluster = new Cluster({ size: 3, preVote, checkQuorum: false })
      for (const id of [1, 2, 3, 1]) {
        cluster.elect(id)
        const roles = ids(3).map((one) => role(cluster, one))
        assert.deepEqual(
          roles,
          ids(3).map((one) => (one === id ? 'leader' : 'follower')),
        )
      }
    })

    test(`TestLeaderElectionOverwriteNewerLogs${suffix}: a new leader’s term-1 entry replaces a follower’s uncommitted term-2 entry`, () => {
      // n1 won term 1, n3 won term 2 and told nobody, n4 and n5 voted for n3.
      const cluster = withLogs({ size: 5, preVote }, { 1: [1], 2: [1], 3: [2], 4: [], 5: [] })
      for (const id of [4, 5]) {
        cluster.server(id).crash()
        cluster.server(id).disk.hardState = { currentTerm: 2, votedFor: 3, recovering: 0 }
        cluster.server(id).start()
      }
      cluster.elect(1) // fails: term 2 is taken
      if (role(cluster, 1) !== 'leader') cluster.elect(1)
      assert.equal(role(cluster, 1), 'leader')
      assert.equal(term(cluster, 1), 3)
      for (const id of ids(5)) {
        assert.deepEqual(
          cluster.server(id).disk.entries.map((entry) => entry.term),
          [1, 3],
        )
      }
    })

    test(`TestCandidateSelfVoteAfterLostElection${suffix}: a self-vote persisted after the election was lost has no effect`, () => {
      const cluster = new Cluster({ size: 3, preVote })
      const server = cluster.server(1)
      server.slowDisk = true
      cluster.elect(1)
      cluster.elect(2)
      if (preVote) cluster.elect(2) // told that term 1 is taken
      cluster.tick(1, [2])
      assert.equal(role(cluster, 2), 'leader')
      assert.equal(role(cluster, 1), 'follower')
      server.completeSaves()
      assert.equal(role(cluster, 1), 'follower')
    })
  })
}

for (const [name, preVote] of [
  ['TestVoteFromAnyState', false],
  ['TestPreVoteFromAnyState', true],
] as const) {
  test(`${name}: a candidate with a newer term and log gets the vote of a server in any role`, () => {
    for (const from of ['follower', 'preCandidate', 'candidate', 'leader'] as const) {
      const server = new SingleNode({ checkQuorum: false, preVote: from === 'preCandidate' })
      if (from === 'leader') server.lead()
      else if (from !== 'follower') server.step({ kind: 'campaign' }).drainReady()
      assert.equal(server.status.role, from)
      const { currentTerm } = server.status
      const [lastLogIndex, lastLogTerm] = [42, currentTerm]
      const next = currentTerm + 1
      server.receive('RequestVote', { from: 2, term: next, lastLogIndex, lastLogTerm, preVote })
      const [reply] = server.sent('RequestVoteResponse')
      assert.deepEqual([reply?.voteGranted, reply?.term], [true, next])
      assert.equal(server.status.role, preVote ? from : 'follower', 'a pre-vote changes nothing')
      assert.equal(server.status.currentTerm, preVote ? currentTerm : next)
    }
  })
}

test('TestDuelingCandidates: a partitioned candidate with a stale log loses after the partition heals', () => {
  const cluster = new Cluster({ size: 3, preVote: false, checkQuorum: false })
  cluster.cut(1, 3)
  cluster.cut(3, 1)
  cluster.elect(1)
  cluster.elect(3) // n2 has voted; n1 is not reached
  assert.deepEqual([role(cluster, 1), role(cluster, 3)], ['leader', 'candidate'])
  cluster.heal()
  cluster.elect(3) // its term is news, its log is not
  assert.deepEqual(
    ids(3).map((id) => role(cluster, id)),
    ['follower', 'follower', 'follower'],
  )
  assert.deepEqual(
    ids(3).map((id) => term(cluster, id)),
    [2, 2, 2],
  )
})

test('TestDuelingPreCandidates: with pre-vote, a returning candidate does not raise the term', () => {
  const cluster = new Cluster({ size: 3 })
  cluster.cut(1, 3)
  cluster.cut(3, 1)
  cluster.elect(1)
  cluster.elect(3)
  cluster.heal()
  cluster.elect(3)
  cluster.tick()
  assert.deepEqual(
    ids(3).map((id) => role(cluster, id)),
    ['leader', 'follower', 'follower'],
  )
  assert.deepEqual(
    ids(3).map((id) => term(cluster, id)),
    [1, 1, 1],
  )
})

test('TestCandidateConcede: a partitioned candidate later follows the leader and adopts its log', () => {
  const cluster = new Cluster({ size: 3, preVote: false })
  cluster.isolate(1)
  cluster.elect(1)
  cluster.elect(3)
  cluster.heal()
  cluster.tick()
  cluster.propose(3, 'song')
  cluster.settle()
  cluster.tick()
  assert.deepEqual([role(cluster, 1), term(cluster, 1)], ['follower', 1])
  for (const id of ids(3)) assert.deepEqual(cluster.server(id).commands, ['ADD song'])
})

for (const [name, preVote] of [
  ['TestSingleNodeCandidate', false],
  ['TestSingleNodePreCandidate', true],
] as const) {
  test(`${name}: a single node elects itself once its vote is on disk`, () => {
    const cluster = new Cluster({ size: 1, preVote })
    cluster.server(1).slowDisk = true
    cluster.elect(1)
    assert.equal(role(cluster, 1), 'candidate')
    cluster.server(1).completeSave()
    assert.equal(role(cluster, 1), 'leader')
  })
}

for (const [name, preVote] of [
  ['TestRecvMsgVote', false],
  ['TestRecvMsgPreVote', true],
] as const) {
  test(`${name}: a vote is granted exactly if the candidate’s log is up to date and the server has not voted for another in that term`, () => {
    for (const votedFor of [null, 2, 3]) {
      for (const lastLogTerm of [0, 1, 2, 3]) {
        for (const lastLogIndex of [0, 1, 2, 3]) {
          const server = new SingleNode({ entries: log(2, 2), currentTerm: 4, votedFor })
          const asked = { from: 2, term: preVote ? 5 : 4, lastLogIndex, lastLogTerm, preVote }
          server.receive('RequestVote', asked)
          const [reply] = server.sent('RequestVoteResponse')
          const upToDate = lastLogTerm > 2 || (lastLogTerm === 2 && lastLogIndex >= 2)
          const free = preVote || votedFor !== 3
          assert.equal(reply?.voteGranted, upToDate && free)
        }
      }
    }
  })
}

test('TestAllServerStepdown: every role steps down on a higher term', () => {
  for (const from of ['follower', 'preCandidate', 'candidate', 'leader'] as const) {
    for (const type of ['RequestVote', 'AppendEntries'] as const) {
      const server = new SingleNode({ checkQuorum: false, preVote: from === 'preCandidate' })
      if (from === 'leader') server.lead()
      else if (from !== 'follower') server.step({ kind: 'campaign' }).drainReady()
      server.receive(type, { from: 2, term: 3 })
      const { role: after, currentTerm, leaderId } = server.status
      const leader = type === 'AppendEntries' ? 2 : null
      assert.deepEqual([after, currentTerm, leaderId], ['follower', 3, leader])
    }
  }
})

for (const name of ['TestCandidateResetTermMsgHeartbeat', 'TestCandidateResetTermMsgApp']) {
  test(`${name}: after a partition heals, a formerly isolated candidate and the other nodes agree on one term and one leader`, () => {
    const cluster = new Cluster({ size: 3, preVote: false, checkQuorum: false })
    cluster.elect(1)
    cluster.isolate(3)
    cluster.tick(20, [3])
    assert.equal(role(cluster, 3), 'candidate')
    const lonely = term(cluster, 3)
    cluster.heal()
    if (name.endsWith('App')) cluster.propose(1, 'song')
    cluster.tick()
    assert.equal(role(cluster, 3) === 'leader' || term(cluster, 1) >= lonely, true)
    const leader = cluster.waitForLeader()
    cluster.tick(2)
    assert.equal(new Set(ids(3).map((id) => term(cluster, id))).size, 1)
    assert.equal(cluster.server(3).status.leaderId, leader.id)
  })
}

test('TestCandidateDeliversPreCandidateSelfVoteAfterBecomingCandidate: a lone candidate wins only once its current term’s vote is on disk', () => {
  const cluster = new Cluster({ size: 1, preVote: true })
  const server = cluster.server(1)
  server.slowDisk = true
  cluster.elect(1) // term 1, its save waits
  cluster.tick(20) // term 2, its save waits behind
  assert.equal(term(cluster, 1), 2)
  server.completeSave()
  assert.equal(role(cluster, 1), 'candidate', 'the vote of term 1 is on disk, not that of term 2')
  server.completeSaves()
  assert.equal(role(cluster, 1), 'leader')
})

test('TestNodeWithSmallerTermCanCompleteElection: a node learns the current term from a rejection', () => {
  const cluster = new Cluster({ size: 3 })
  cluster.elect(1)
  cluster.isolate(3)
  cluster.propose(1, 'song')
  cluster.settle()
  cluster.server(2).step({ kind: 'tick' })
  cluster.tick(19, [2])
  cluster.elect(2)
  assert.equal(term(cluster, 3), 1)
  cluster.heal()
  cluster.crash(1)
  cluster.tick(60)
  const { leader } = cluster
  assert.equal(leader?.id, 2, 'only n2 has the song')
  assert.equal(term(cluster, 3), term(cluster, 2))
})

test('TestPreVoteWithSplitVote: a split vote is retried until a leader is elected', () => {
  const cluster = new Cluster({ size: 3 })
  cluster.elect(1)
  cluster.crash(1)
  cluster.tick(10)
  for (const id of [2, 3]) cluster.step(id, { kind: 'campaign' }) // both at once
  cluster.settle()
  const leader = cluster.waitForLeader()
  assert(leader.id !== 1)
})

test('TestPreVoteMigrationCanCompleteElection: servers with and without pre-vote elect together', () => {
  const cluster = new Cluster({ size: 3, perServer: { 3: { preVote: false } } })
  cluster.elect(1)
  cluster.crash(1)
  const leader = cluster.waitForLeader()
  assert.equal(cluster.server(leader.id === 2 ? 3 : 2).status.role, 'follower')
})

test('TestPreVoteMigrationWithFreeStuckPreCandidate: a node without pre-vote whose term grew in a partition rejoins a pre-vote cluster', () => {
  const cluster = new Cluster({ size: 3, perServer: { 3: { preVote: false } } })
  cluster.elect(1)
  cluster.isolate(3)
  cluster.tick(60, [3])
  const ahead = term(cluster, 3)
  assert(ahead > 2)
  cluster.heal()
  cluster.tick(60)
  const leader = cluster.waitForLeader()
  assert(leader.status.currentTerm >= ahead)
  for (const id of ids(3)) assert.equal(cluster.server(id).status.leaderId, leader.id)
})

test('TestPastElectionTimeout: the timeout fires between its minimum and its maximum', () => {
  for (let seed = 1; seed <= 200; seed += 1) {
    const server = new SingleNode({ preVote: false, seed }).tick(9)
    assert.equal(server.status.role, 'follower')
    assert.equal(server.tick(10).status.role, 'candidate')
  }
})

test('TestStateTransition, TestCampaignWhileLeader: a leader ignores a request to campaign', () => {
  const server = new SingleNode().lead()
  server.drainReady()
  server.step({ kind: 'campaign' })
  assert.deepEqual([server.status.role, server.status.currentTerm], ['leader', 1])
  assert.equal(server.node.ready(), null, 'and owes nothing')
})

test('leader election: duplicate votes, votes from non-voters and responses to an earlier term’s RequestVote are not counted', () => {
  const server = new SingleNode({ voters: ids(5), preVote: false })
  const old = server.step({ kind: 'campaign' }).sent('RequestVote')
  const asked = server.tick(19).sent('RequestVote')
  assert.equal(server.status.currentTerm, 2)
  for (const { to: from, term: of, sequence } of old) {
    server.receive('RequestVoteResponse', { from, term: of, sequence })
    server.receive('RequestVoteResponse', { from, term: 2, sequence })
  }
  assert.equal(server.status.role, 'candidate')
  const sequence = asked[0]?.sequence ?? 0
  for (const from of [2, 2, 2, 77])
    server.receive('RequestVoteResponse', { from, term: 2, sequence })
  assert.equal(server.status.role, 'candidate', 'one vote, however often it arrives')
  server.receive('RequestVoteResponse', { from: 3, term: 2, sequence: sequence + 1 })
  assert.equal(server.status.role, 'leader')
})

test('votedFor survives a restart', () => {
  const cluster = new Cluster({ size: 3, preVote: false })
  cluster.isolate(1)
  cluster.elect(2)
  cluster.crash(3)
  cluster.restart(3)
  assert.deepEqual([cluster.server(3).status.votedFor, term(cluster, 3)], [2, 1])
})

test('a follower that is repeatedly paused does not campaign, because the clock ticks it missed do not count towards its election timeout', () => {
  const cluster = new Cluster({ size: 3 })
  cluster.elect(1)
  for (let pause = 0; pause < 100; pause += 1) {
    cluster.tick(5, [1, 2])
    cluster.tick(1)
  }
  assert.equal(term(cluster, 3), 1)
})

test('electionTicksLeft counts down to the server’s next campaign', () => {
  const server = new SingleNode()
  const left = () => server.status.electionTicksLeft ?? 0
  server.tick(5)
  const before = left()
  server.receive('AppendEntries', { from: 2, term: 1 })
  assert(left() > 0 && left() !== before, 'a leader was heard, and the time begins anew')
  server.tick(left() - 1)
  assert.deepEqual([server.status.role, left()], ['follower', 1])
  server.tick()
  assert.equal(server.status.role, 'preCandidate')
  assert(left() > 1, 'it tries again')
  const leader = new SingleNode().lead()
  const learner = new SingleNode({ id: 4, learners: [4] })
  for (const { status } of [leader, learner]) assert.equal(status.electionTicksLeft, null)
})
