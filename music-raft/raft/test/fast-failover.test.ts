import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { NodeId } from '../messages.ts'
import { Cluster, type ClusterSetup } from './cluster.ts'

const STAGGER = 10
/** The first candidate waits this many ticks. */
const FIRST = 2
const TIMES = { heartbeatTicks: 50, electionTimeoutMinTicks: 100, electionTimeoutMaxTicks: 200 }

/** Five nodes. Node 3 leads term 1. */
function led(setup: ClusterSetup = {}): Cluster {
  const cluster = new Cluster({ size: 5, ...TIMES, ...setup })
  cluster.elect(3)
  cluster.tick() // the leader tells the others that its first entry is committed
  return cluster
}

function hint(cluster: Cluster, told: readonly NodeId[], peer: NodeId = 3): void {
  for (const id of told) cluster.step(id, { kind: 'peerDown', peer, staggerTicks: STAGGER })
}

/** The nodes that have had an event of this kind since node 3 was elected, once for each event. */
function having(cluster: Cluster, kind: 'electionTimeout' | 'leaderSuspected'): NodeId[] {
  return cluster.alive
    .filter(({ id }) => id !== 3)
    .flatMap(({ id, events }) => events.filter((event) => event.kind === kind).map(() => id))
}

const leadership = ({ leader }: Cluster) => [leader?.id, leader?.status.currentTerm]

test('when followers are notified that the leader is down, the one with the lowest id is elected early, and no other campaigns', () => {
  const cluster = led()
  cluster.crash(3)
  hint(cluster, [1, 2, 4, 5])
  cluster.tick(FIRST - 1)
  assert.equal(cluster.leader, null)
  cluster.tick()
  assert.deepEqual(leadership(cluster), [1, 2])
  cluster.tick(300)
  assert.deepEqual(having(cluster, 'electionTimeout'), [1])
})

test('when notified that the leader is down, followers campaign in id order: if the first is down too, the second wins after a fixed delay', () => {
  const cluster = led()
  cluster.crash(3)
  cluster.crash(1)
  hint(cluster, [2, 4, 5])
  cluster.tick(FIRST + STAGGER - 1)
  assert.equal(cluster.leader, null)
  cluster.tick()
  assert.deepEqual(leadership(cluster), [2, 2])
})

test('when notified that the leader is down, followers campaign in id order, and the first with an up-to-date log wins', () => {
  const cluster = led()
  cluster.isolate(1, 2)
  cluster.propose(3, 'committed without 1 and 2')
  cluster.settle()
  cluster.crash(3)
  cluster.heal()
  hint(cluster, [1, 2, 4, 5])
  cluster.tick(FIRST + 2 * STAGGER - 1)
  assert.equal(cluster.leader, null)
  cluster.tick()
  assert.deepEqual(leadership(cluster), [4, 2])
})

test('falsely notifying a minority of followers that the leader is down neither deposes the leader nor raises a term', () => {
  const cluster = led()
  hint(cluster, [1, 2])
  cluster.tick(300)
  assert.deepEqual(having(cluster, 'electionTimeout'), [1, 2])
  for (const { status } of cluster.alive) {
    assert.deepEqual([status.leaderId, status.currentTerm], [3, 1])
  }
})

test('if all followers are falsely notified that the leader is down but then hear from it, none starts an election', () => {
  const cluster = led()
  hint(cluster, [1, 2, 4, 5])
  cluster.propose(3, 'alive')
  cluster.settle()
  cluster.tick(300)
  assert.deepEqual(having(cluster, 'electionTimeout'), [])
})

test('a notification that the leader is down never postpones a follower’s election timeout, and a repeated one is ignored', () => {
  const cluster = led()
  cluster.crash(3)
  const ticksLeft = () => cluster.server(5).status.electionTicksLeft
  const before = ticksLeft()
  cluster.step(5, { kind: 'peerDown', peer: 3, staggerTicks: 1000 })
  hint(cluster, [5])
  assert.equal(ticksLeft(), before)
  assert.deepEqual(having(cluster, 'leaderSuspected'), [5])
})

test('a peer-down notification starts no early election if the peer is a follower, the receiver is the leader, or pre-vote is off', () => {
  const aboutFollower = led()
  hint(aboutFollower, [1, 2, 3, 4], 5)
  const withoutPreVote = led({ preVote: false })
  hint(withoutPreVote, [1, 2, 3, 4, 5])
  for (const cluster of [aboutFollower, withoutPreVote]) {
    cluster.tick(300)
    assert.deepEqual(having(cluster, 'leaderSuspected'), [])
    assert.deepEqual(leadership(cluster), [3, 1])
  }
})
