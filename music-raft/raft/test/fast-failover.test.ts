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

test('after a leader-down hint, the follower with the lowest id is elected, and no other campaigns', () => {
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

test('in a fast failover, the second candidate campaigns one interval later if the first is down too', () => {
  const cluster = led()
  cluster.crash(3)
  cluster.crash(1)
  hint(cluster, [2, 4, 5])
  cluster.tick(FIRST + STAGGER - 1)
  assert.equal(cluster.leader, null)
  cluster.tick()
  assert.deepEqual(leadership(cluster), [2, 2])
})

test('a leader-down hint does not elect a stale log, and the campaign order skips the dead leader', () => {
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

test('a false leader-down hint at a minority does not depose the leader or raise a term', () => {
  const cluster = led()
  hint(cluster, [1, 2])
  cluster.tick(300)
  assert.deepEqual(having(cluster, 'electionTimeout'), [1, 2])
  for (const { status } of cluster.alive) {
    assert.deepEqual([status.leaderId, status.currentTerm], [3, 1])
  }
})

test('the leader’s next message cancels a false leader-down hint at all followers', () => {
  const cluster = led()
  hint(cluster, [1, 2, 4, 5])
  cluster.propose(3, 'alive')
  cluster.settle()
  cluster.tick(300)
  assert.deepEqual(having(cluster, 'electionTimeout'), [])
})

test('a leader-down hint never postpones an election, and counts once', () => {
  const cluster = led()
  cluster.crash(3)
  const ticksLeft = () => cluster.server(5).status.electionTicksLeft
  const before = ticksLeft()
  cluster.step(5, { kind: 'peerDown', peer: 3, staggerTicks: 1000 })
  hint(cluster, [5])
  assert.equal(ticksLeft(), before)
  assert.deepEqual(having(cluster, 'leaderSuspected'), [5])
})

test('a leader-down hint is ignored if it names a follower, reaches the leader, or pre-vote is off', () => {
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
