import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import type { Message, NodeId } from '../../raft/messages.ts'
import { ids } from '../../raft/test/build.ts'
import type { Cluster } from '../../raft/test/cluster.ts'
import { JudgedCluster, SETTINGS } from '../test/judged-cluster.ts'
import { FactCollector } from './facts.ts'
import { leaderInputs, transferOf } from './hand-over.ts'
import { troubleOf } from './overdue.ts'

const FIT = { isDiskFull: false, hasDiverged: false, pausedMs: 0, displacedMs: 0 }

/** Node 1 leads, and has served the probe of every node. */
function led(size: number): JudgedCluster {
  const cluster = new JudgedCluster({ size })
  probe(cluster)
  return cluster
}

function probe(cluster: Cluster): void {
  cluster.tick()
  for (const { id } of cluster.alive) cluster.read(id)
  cluster.tick(2)
}

/** The requests of `cutOff` do not reach `targets`, and each of them has a read to answer. */
function firewall(cluster: Cluster, cutOff: readonly NodeId[], targets: readonly NodeId[]): void {
  cluster.filter = ({ type, from, to }) =>
    type.endsWith('Response') || !cutOff.includes(from) || !targets.includes(to)
  for (const id of cutOff) if (cluster.server(id).alive) cluster.read(id)
}

const leaderAndTerm = ({ leader }: Cluster) => [leader?.id, leader?.status.currentTerm]

describe('a leader that cannot be reached', () => {
  test('a leader whose inbound connections a firewall blocks transfers leadership to a follower outside that firewall', () => {
    const cluster = led(5)
    firewall(cluster, [3, 4, 5], [1, 2])
    cluster.tick(65)
    assert.deepEqual(leaderAndTerm(cluster), [3, 2])
  })

  test('a leader keeps leading while a majority can reach it, and reports the followers that cannot', () => {
    const cluster = led(5)
    firewall(cluster, [4, 5], ids(5))
    cluster.tick(200)
    assert.deepEqual(leaderAndTerm(cluster), [1, 1])
    const cutOff = () => {
      const facts = cluster.facts(1)
      return facts.raft.peers.filter((it) => troubleOf(it, facts) === 'cut_off').map(({ id }) => id)
    }
    assert.deepEqual(cutOff(), [4, 5])
    cluster.heal()
    cluster.tick(20)
    assert.deepEqual([cutOff(), cluster.server(4).status.unansweredTicks], [[], 0])
  })

  test('a leader ranks its possible successors: healthy followers first, then those that can answer but not send requests, then dead ones', () => {
    const cluster = led(3)
    firewall(cluster, [2], ids(3))
    cluster.tick(200)
    assert.deepEqual(cluster.server(1).status.successors, [3, 2])
    cluster.crash(3)
    cluster.tick(200)
    assert.deepEqual(cluster.server(1).status.successors, [2, 3])
  })

  test('a leader whose firewall blocks incoming requests keeps leading if too few other nodes are alive to elect a successor', () => {
    const cluster = led(3)
    cluster.crash(3)
    firewall(cluster, [2], [1])
    cluster.tick(200)
    assert.deepEqual(leaderAndTerm(cluster), [1, 1])
  })

  test('a leader cut off from one follower transfers leadership to the other, if a firewall blocks that one’s requests to the leader', () => {
    const cluster = led(3)
    cluster.partition([1], [3])
    firewall(cluster, [2], [1])
    cluster.tick(100)
    assert.equal(cluster.leader?.id, 2)
  })
})

describe('a leader whose entries reach nobody', () => {
  const withoutEntries = (message: Message) =>
    message.type !== 'AppendEntries' || message.from !== 1 || message.entries.length === 0

  test('a leader whose heartbeats arrive but whose entries are all lost gives up leadership after a timeout, and not before', () => {
    const cluster = led(3)
    cluster.filter = withoutEntries
    cluster.propose(1, 'stuck')
    cluster.tick(47)
    assert.deepEqual(leaderAndTerm(cluster), [1, 1])
    cluster.tick(4)
    assert.deepEqual(leaderAndTerm(cluster), [2, 2])
  })

  test('a leader that cannot replicate its entries does not hand over leadership if the only live follower’s log is behind', () => {
    const cluster = led(3)
    cluster.crash(3)
    cluster.filter = withoutEntries
    cluster.propose(1, 'stuck')
    cluster.tick(150)
    assert.deepEqual(leaderAndTerm(cluster), [1, 1])
  })
})

describe('a leader whose followers have slow disks', () => {
  /** For 20 s there is a write at every tick, which each disk stores so many ticks later. */
  function keepsLeading(leaderTicks: number, followerTicks: number): boolean {
    const cluster = led(3)
    const leader = cluster.server(1)
    for (const server of cluster.alive) server.slowDisk = true
    for (let tick = 0; tick < 200 && leader.status.role === 'leader'; tick += 1) {
      cluster.propose(1, 'song')
      cluster.settle()
      for (const server of cluster.alive) {
        if (tick >= (server === leader ? leaderTicks : followerTicks)) server.completeSave()
      }
      cluster.tick()
    }
    return leader.status.role === 'leader'
  }

  for (const leaderTicks of [0, 10, 20, 30, 40]) {
    test(`a leader whose disk is ${leaderTicks / 10} s behind the writes hands over only if the followers are a further 5 s behind`, () => {
      const lags = [0, 10, 20, 30, 40, 45, 50, 60]
      const tolerated = lags.filter((lag) => keepsLeading(leaderTicks, leaderTicks + lag))
      assert.deepEqual(tolerated, [0, 10, 20, 30, 40, 45])
    })
  }
})

test('lost ReadIndex responses do not make a leader give up leadership', () => {
  const cluster = led(3)
  cluster.filter = ({ type }) => type !== 'ReadIndexResponse'
  for (const id of [2, 3]) cluster.read(id)
  cluster.tick(300)
  assert.deepEqual(leaderAndTerm(cluster), [1, 1])
})

test('a leader transfers leadership once a disk write has been pending for 50 ticks, but tolerates a slightly shorter stall', () => {
  const cluster = led(3)
  cluster.savingTicks.set(1, 47)
  cluster.tick(100)
  assert.deepEqual(leaderAndTerm(cluster), [1, 1])
  cluster.savingTicks.set(1, 50)
  cluster.tick()
  assert.deepEqual(leaderAndTerm(cluster), [2, 2])
})

test('a leader transfers leadership if its disk is full, its state differs from other replicas, or it cannot apply entries for 1 s', () => {
  const facts = led(3).facts(1)
  assert.equal(transferOf(facts, { ...FIT, pausedMs: 999 }), null)
  for (const unfit of [{ pausedMs: 1000 }, { isDiskFull: true }, { hasDiverged: true }]) {
    assert.deepEqual(transferOf(facts, { ...FIT, ...unfit })?.except, [])
  }
})

test('a leader that gives up leadership because its state machine is blocked or inconsistent never picks a dead follower as successor', () => {
  const cluster = led(3)
  cluster.crash(3)
  cluster.tick(50)
  for (const unfit of [{ pausedMs: 1000 }, { hasDiverged: true }]) {
    assert.deepEqual(transferOf(cluster.facts(1), { ...FIT, ...unfit })?.except, [3])
  }
})

test('serving a voter’s read, unlike a learner’s, shows that the leader works, and resets the backoff for replacing stuck leaders', () => {
  const { raft } = led(4).facts(1)
  const { voters } = raft.configuration
  const configuration = { voters: voters.slice(0, 3), learners: voters.slice(3) }
  const backoffAfterReadOf = (id: NodeId) => {
    const collector = new FactCollector(SETTINGS)
    for (const currentTerm of [1, 2]) collector.collect({ ...raft, currentTerm, readIndex: null })
    const peers = raft.peers.map((peer) => ({ ...peer, hasAsked: peer.id === id }))
    const facts = collector.collect({ ...raft, currentTerm: 3, configuration, peers })
    return facts.backoffTicks / facts.deadlineTicks
  }
  assert.deepEqual([3, 4].map(backoffAfterReadOf), [1, 2])
})

describe('backoff between automatic leadership transfers', () => {
  /** The seconds that each of the next terms lasts. */
  const termSeconds = (cluster: Cluster, terms: number) => {
    cluster.filter = (message) => message.type !== 'AppendEntries' || message.entries.length === 0
    cluster.propose(cluster.waitForLeader().id, 'stuck')
    return ids(terms).map(() => {
      const leader = cluster.waitForLeader()
      let ticks = 0
      for (; leader.status.role === 'leader' && ticks < 1000; ticks += 1) cluster.tick()
      return Math.round(ticks / 10)
    })
  }

  test('if leader after leader cannot commit, each waits longer (up to a minute) before handing over leadership, until a request succeeds', () => {
    const cluster = led(9)
    assert.deepEqual(termSeconds(cluster, 7), [5, 5, 10, 19, 39, 60, 60])
    cluster.heal()
    cluster.tick(100)
    probe(cluster)
    assert.deepEqual(termSeconds(cluster, 1), [5])
  })

  test('a leader whose disk hangs steps down at once, even during the cooldown that follows earlier leadership transfers', () => {
    const cluster = led(9)
    termSeconds(cluster, 4)
    const leader = cluster.waitForLeader()
    cluster.savingTicks.set(leader.id, 50)
    cluster.tick()
    assert.equal(leader.status.role, 'follower')
  })
})

describe('a leader whose own disk lacks an entry that the followers have committed', () => {
  /** Node 1 follows `earlierLeaders`, leads for `calmTicks`, and gets an entry that the followers store after `commitTicks`. */
  function handsOver({ commitTicks = 1, earlierLeaders = [] as NodeId[], calmTicks = 0 }): boolean {
    const { raft } = led(3).facts(1)
    const collector = new FactCollector(SETTINGS)
    for (const leaderId of [null, ...earlierLeaders, 1]) collector.collect({ ...raft, leaderId })
    const lastIndex = raft.lastIndex + 1
    return ids(100).some((tick) => {
      const commitIndex = tick > commitTicks ? lastIndex : raft.commitIndex
      const facts = collector.collect({
        ...raft,
        tick: raft.tick + calmTicks + tick,
        lastIndex,
        commitIndex,
      })
      return leaderInputs(facts, 0).some(({ kind }) => kind === 'handOver')
    })
  }

  test('it hands over only if the followers stored the entry within an election timeout', () => {
    assert(handsOver({ commitTicks: SETTINGS.electionTimeoutMinTicks }))
    assert(!handsOver({ commitTicks: SETTINGS.electionTimeoutMinTicks + 1 }))
  })

  test('it stays for a minute after two changes of the leader, because the disks may stall in turn', () => {
    assert(handsOver({ earlierLeaders: [2] }))
    assert(!handsOver({ earlierLeaders: [3, 2], calmTicks: 499 }))
    assert(handsOver({ earlierLeaders: [3, 2], calmTicks: 500 }))
  })
})
