import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { Backlog } from '../backlog.ts'
import type { Message, NodeId } from '../messages.ts'
import { DEFAULTS } from '../options.ts'
import { ids, SingleNode } from './build.ts'
import { Cluster } from './cluster.ts'

/** Node 1 leads. */
function led(size: number): Cluster {
  const cluster = new Cluster({ size })
  cluster.elect(1)
  return cluster
}

/** The requests of `cutOff` do not reach `targets`, and each of them has a read to answer. */
function firewall(cluster: Cluster, cutOff: readonly NodeId[], targets: readonly NodeId[]): void {
  cluster.filter = ({ type, from, to }) =>
    type.endsWith('Response') || !cutOff.includes(from) || !targets.includes(to)
  for (const id of cutOff) if (cluster.server(id).alive) cluster.read(id)
}

const leaderAndTerm = ({ leader }: Cluster) => [leader?.id, leader?.status.currentTerm]

describe('a leader that cannot be reached', () => {
  test('hands over to a follower that it did not serve, also if a friend has as long a log', () => {
    const cluster = led(5)
    firewall(cluster, [3, 4, 5], [1, 2])
    cluster.tick(40)
    assert.deepEqual(leaderAndTerm(cluster), [3, 2])
  })

  test('stays while a majority reaches it, and knows who does not', () => {
    const cluster = led(5)
    firewall(cluster, [4, 5], ids(5))
    cluster.tick(200)
    assert.deepEqual(leaderAndTerm(cluster), [1, 1])
    const cutOff = () =>
      cluster
        .server(1)
        .status.peers.filter((peer) => peer.cutOff)
        .map(({ id }) => id)
    assert.deepEqual(cutOff(), [4, 5])
    cluster.heal()
    cluster.tick(12)
    assert.deepEqual([cutOff(), cluster.server(4).status.unansweredTicks], [[], 0])
  })

  test('offers its leadership to a sound follower, then to one that is cut off, then to a dead one', () => {
    const cluster = led(3)
    firewall(cluster, [2], ids(3))
    cluster.tick(200)
    assert.deepEqual(cluster.server(1).status.successors, [3, 2])
    cluster.crash(3)
    cluster.tick(200)
    assert.deepEqual(cluster.server(1).status.successors, [2, 3])
  })

  test('stays if the others are too few to elect one', () => {
    const cluster = led(3)
    cluster.crash(3)
    firewall(cluster, [2], [1])
    cluster.tick(200)
    assert.deepEqual(leaderAndTerm(cluster), [1, 1])
  })

  test('hands over if a node that it does not hear is looking for a leader', () => {
    const cluster = led(3)
    cluster.partition([1], [3])
    firewall(cluster, [2], [1])
    cluster.tick(60)
    assert.equal(cluster.leader?.id, 2)
  })
})

test('a follower still complains after a late answer, for every round trip that its leader does not notice', () => {
  const { stallTicks } = DEFAULTS
  for (let waited = 0; waited < 3 * stallTicks; waited += 1) {
    const server = new SingleNode()
    const fromLeader = { from: 2, term: 1 }
    const heartbeat = () =>
      server.receive('AppendEntries', fromLeader).sent('AppendEntriesResponse')
    heartbeat()
    const { sequence } =
      server.step({ kind: 'read', requestId: 1 }).sent('ReadIndex')[0] ?? assert.fail()
    for (let tick = 0; tick < waited; tick += 1) {
      server.tick()
      heartbeat()
    }
    server.receive('ReadIndexResponse', { ...fromLeader, sequence, success: true, readIndex: 0 })
    server.step({ kind: 'read', requestId: 2 }).drainReady()
    assert.equal(heartbeat()[0]?.cutOff === true, waited >= 0.4 * stallTicks, `${waited} ticks`)
  }
})

describe('a leader whose entries reach nobody', () => {
  const withoutEntries = (message: Message) =>
    message.type !== 'AppendEntries' || message.from !== 1 || message.entries.length === 0

  test('hands over after the stall time, not before, and lets the others win', () => {
    const cluster = led(3)
    cluster.filter = withoutEntries
    cluster.propose(1, 'stuck')
    cluster.tick(DEFAULTS.stallTicks)
    assert.deepEqual(leaderAndTerm(cluster), [1, 1])
    cluster.tick(2)
    assert.deepEqual(leaderAndTerm(cluster), [2, 2])
  })

  test('stays if its only follower is just catching up', () => {
    const cluster = led(3)
    cluster.crash(3)
    cluster.filter = withoutEntries
    cluster.propose(1, 'stuck')
    cluster.tick(3 * DEFAULTS.stallTicks)
    assert.deepEqual(leaderAndTerm(cluster), [1, 1])
  })
})

describe('what a follower is sent', () => {
  const KIB = 1024
  const toTwo = (server: SingleNode) => server.sent('AppendEntries').filter(({ to }) => to === 2)
  const kibOf = (appends: ReturnType<typeof toTwo>) =>
    appends.reduce((sum, { entries }) => sum + entries.length, 0)

  test('the window doubles with each round trip, and is small again after a pause', () => {
    const server = new SingleNode().lead().acknowledge(2, 3)
    const load = () => {
      for (let i = 0; i < 2000; i += 1) server.propose('ADD', 'x'.repeat(KIB))
    }
    load()
    const rounds = Array.from({ length: 5 }, () => {
      const appends = toTwo(server)
      for (const append of appends) server.accept(append)
      return kibOf(appends)
    })
    for (const [round, kib] of rounds.entries()) {
      assert(kib >= 32 * 2 ** round && kib < 48 * 2 ** round, `${rounds}`)
    }
    for (let i = 0; i < 21; i += 1) server.acknowledge(2).tick()
    load()
    assert(kibOf(toTwo(server)) < 48)
  })

  test('a thousand reads cost a follower that does not answer four heartbeats', () => {
    const server = new SingleNode().lead().acknowledge(2, 3)
    const sent = Array.from({ length: 1000 }, (_, requestId) => {
      const appends = server.step({ kind: 'read', requestId }).sent('AppendEntries')
      for (const append of appends) if (append.to === 3) server.accept(append)
      return appends.filter(({ to }) => to === 2)
    }).flat()
    assert.equal(sent.length, 4)
    // If the other one fails now, a read needs no more than this follower's next answer.
    server.step({ kind: 'read', requestId: 1000 }).drainReady()
    server.accept(sent[0] ?? assert.fail()).acknowledge(2)
    assert.equal(server.status.pendingReads, 0)
  })
})

test('a backlog tells the age of its oldest entry, and forgets entries that were truncated', () => {
  const backlog = new Backlog()
  for (let tick = 1; tick <= 1000; tick += 1) backlog.update(tick, 0, tick)
  assert.deepEqual(
    [0, 99, 1000].map((done) => backlog.age(done, 1000)),
    [999, 900, 0],
  )
  backlog.update(50, 50, 1001)
  assert.equal(backlog.age(50, 1001), 0)
})

test('after a transfer, a follower that the new leader cannot reach knows at once that it has no leader', () => {
  const cluster = new Cluster({ size: 5, announcesTransfers: true })
  cluster.elect(1)
  cluster.cut(2, 3)
  cluster.cut(3, 2)
  cluster.transfer(1, 2)
  cluster.settle()
  const leaders = ids(5).map((id) => cluster.server(id).status.leaderId)
  assert.deepEqual(leaders, [2, 2, null, 2, 2])
  cluster.tick(200)
  assert.deepEqual(leaderAndTerm(cluster), [2, 2])
})
