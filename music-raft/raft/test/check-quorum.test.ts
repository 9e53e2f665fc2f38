import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ids, SingleNode } from './build.ts'
import { Cluster } from './cluster.ts'

// etcd-io/raft raft_test.go, the group "Check-quorum", by name.

test('TestLeaderStepdownWhenQuorumActive: the leader stays while a majority responds', () => {
  const server = new SingleNode().lead().acknowledge(2, 3)
  for (let i = 0; i < 60; i += 1) {
    for (const append of server.tick().sent('AppendEntries'))
      if (append.to === 2) server.accept(append)
  }
  assert.equal(server.status.role, 'leader')
})

test('TestLeaderStepdownWhenQuorumLost: the leader steps down after an election timeout without responses', () => {
  const server = new SingleNode().lead().acknowledge(2, 3)
  server.tick(18)
  assert.equal(server.status.role, 'leader', 'one lost heartbeat costs nothing')
  const { events } = server.tick(1).drainReady()
  assert.deepEqual([server.status.role, server.status.currentTerm], ['follower', 1])
  const change = events.find((event) => event.kind === 'roleChanged' && event.role === 'follower')
  assert(change?.kind === 'roleChanged' && change.reason === 'quorumLost')
})

test('a new leader’s status reports the time since last contact as null for a follower that has never answered it', () => {
  const server = new SingleNode().lead().acknowledge(2)
  server.tick(2)
  const silent = server.status.peers.map(({ id, silentTicks }) => [id, silentTicks])
  assert.deepEqual(silent, [
    [2, 2],
    [3, null],
  ])
})

test('TestLeaderSupersedingWithCheckQuorum: a follower that has recently heard from the leader grants no vote (§4.2.3)', () => {
  const cluster = new Cluster({ size: 3, preVote: false })
  cluster.elect(1)
  cluster.tick(5)
  cluster.elect(3)
  assert.equal(cluster.server(3).status.role, 'candidate')
  assert.equal(cluster.server(2).status.currentTerm, 1, 'nor is the term taken up')
  cluster.cut(1, 2)
  cluster.tick(12, [2]) // n2 has heard nobody for the shortest timeout, and campaigns or votes
  cluster.tick(40)
  assert(cluster.waitForLeader().status.currentTerm > 1)
})

test('TestLeaderElectionWithCheckQuorum: CheckQuorum does not delay the first election', () => {
  const cluster = new Cluster({ size: 3 })
  cluster.elect(1)
  assert.equal(cluster.leader?.id, 1)
})

test('TestFreeStuckCandidateWithCheckQuorum: a leader steps down when a reconnected candidate replies with a higher term', () => {
  const cluster = new Cluster({ size: 3, preVote: false })
  cluster.isolate(1)
  cluster.elect(3)
  cluster.tick(1)
  cluster.step(1, { kind: 'campaign' })
  cluster.step(1, { kind: 'campaign' })
  assert.equal(cluster.server(1).status.currentTerm, 2)
  cluster.heal()
  cluster.tick(1)
  assert.equal(cluster.server(3).status.role, 'follower')
  assert.equal(cluster.server(3).status.currentTerm, 2)
  cluster.waitForLeader()
  cluster.tick(3)
  assert.equal(new Set(ids(3).map((id) => cluster.server(id).status.currentTerm)).size, 1)
})

test('TestNonPromotableVoterWithCheckQuorum: a server outside the configuration follows the leader and never campaigns', () => {
  const cluster = new Cluster({ voters: [1] })
  cluster.elect(1)
  cluster.add(2, true)
  cluster.change(1, { kind: 'addLearner', member: { id: 2, address: 'n2' } })
  cluster.settle()
  cluster.tick(60)
  assert.equal(cluster.leader?.id, 1)
  assert.equal(cluster.server(2).status.role, 'follower')
  assert.equal(cluster.server(2).status.leaderId, 1)
})

for (const [name, preVote] of [
  ['TestDisruptiveFollower', false],
  ['TestDisruptiveFollowerPreVote', true],
] as const) {
  test(`${name}: a follower that cannot hear the leader ${preVote ? 'does not depose it' : 'can depose it'}`, () => {
    const cluster = new Cluster({ size: 3, preVote })
    cluster.elect(1)
    cluster.cut(1, 3)
    cluster.tick(40)
    cluster.heal()
    cluster.tick(2)
    assert.equal(cluster.server(1).status.currentTerm === 1, preVote)
    assert.equal(cluster.waitForLeader().id === 1 || !preVote, true)
  })
}

test('TestPreVoteWithCheckQuorum: the followers elect a new leader when the leader is gone', () => {
  const cluster = new Cluster({ size: 3 })
  cluster.elect(1)
  cluster.tick(2)
  cluster.isolate(1)
  cluster.elect(2)
  assert.equal(cluster.server(2).status.currentTerm, 1, 'refused: n3 heard the leader just now')
  cluster.tick(60, [2, 3])
  assert.notEqual(cluster.waitForLeader().id, 1)
  assert.equal(cluster.waitForLeader().status.currentTerm, 2)
})

test('a partial partition does not cause endless leader changes', () => {
  // n1 reaches n2 only by others; n4 and n5 as well: the graph of the Cloudflare outage.
  const cluster = new Cluster({ size: 5 })
  cluster.elect(1)
  for (const [a, b] of [
    [1, 2],
    [4, 5],
    [2, 5],
  ] as const) {
    cluster.cut(a, b)
    cluster.cut(b, a)
  }
  cluster.tick(600)
  assert.deepEqual([cluster.leader?.id, cluster.leader?.status.currentTerm], [1, 1])
})

test('a leader with a stuck disk write still commits through its followers, and gives up leadership only when asked to', () => {
  const cluster = new Cluster({ size: 3 })
  cluster.elect(1)
  cluster.tick(2)
  cluster.server(1).slowDisk = true
  cluster.propose(1, 'song')
  cluster.settle()
  assert.equal(cluster.server(1).status.commitIndex, 2, 'a majority without it commits')
  assert.deepEqual(cluster.server(1).commands, [], 'and it applies what its disk has')
  cluster.tick(99)
  assert.equal(cluster.leader?.id, 1)
  cluster.step(1, { kind: 'handOver', reason: 'diskStalled', abstainTicks: 0 })
  cluster.tick()
  assert.notEqual(cluster.leader?.id, 1)
  assert(cluster.leader !== null, 'the next one leads at once')
  cluster.server(1).completeSaves()
  cluster.server(1).slowDisk = false
  cluster.tick(3)
  assert.deepEqual(cluster.server(1).commands, ['ADD song'])
})
