import assert from 'node:assert/strict'
import { test } from 'node:test'
import { CorruptLog, OlderCopy } from '../../../common/disk/storage-errors.ts'
import { newTrack } from '../../queue/test/tracks.ts'
import type { NodeId } from '../../raft/messages.ts'
import type { QueueInput } from '../linearizability/queue-history.ts'
import { Checks } from './checkers/all.ts'
import type { NodeProcess } from './node-process.ts'
import { nameOf } from './plan.ts'
import { quietWorld } from './quiet-cluster.ts'
import type { Answer } from './workload.ts'
import type { World } from './world.ts'

const TIMEOUT_MS = 30_000

async function until(world: World, what: string, isSo: () => boolean): Promise<void> {
  const within = await world.scheduler.run(TIMEOUT_MS, () => world.failure !== null || isSo())
  assert.equal(world.failure, null)
  assert(within, what)
}

function ask(node: NodeProcess, input: QueueInput, answer: (answer: Answer) => void): void {
  node.serve({ input, identity: null, triedFrom: 0 }, 5000, answer)
}

async function add(node: NodeProcess, ids: string): Promise<void> {
  for (const id of ids) {
    const answers: string[] = []
    const track = newTrack({ id, title: '', artist: '', duration: 1 })
    ask(node, { rpc: 'AddTrack', track }, ({ kind }) => answers.push(kind))
    await until(node.world, `${id} is answered`, () => answers.length > 0)
    assert.deepEqual(answers, ['done'])
  }
}

function start(nodes: readonly NodeProcess[]): void {
  for (const node of nodes) {
    node.goneSince = null
    node.start()
  }
}

/** Starts the nodes, and lets `leader` be the first to campaign. Resolves with its term. */
async function elect(leader: NodeProcess, nodes: readonly NodeProcess[]): Promise<number> {
  const { world } = leader
  start(nodes)
  await until(world, 'all have begun', () => nodes.every(({ server }) => server?.loop))
  leader.enter(() => leader.server?.loop?.submit({ kind: 'campaign' }))
  const isReady = ({ running }: NodeProcess) => running?.replicated?.status().ready
  await until(world, 'all are ready', () => nodes.every(isReady))
  assert.equal(leader.server?.leadership.role, 'leader')
  return leader.server.leadership.term
}

test('a node that has acknowledged entries refuses to start on a copy of its disk from before the first election', async () => {
  const world = quietWorld({ voters: 3 })
  const [leader, , third] = world.nodes
  assert(leader !== undefined && third !== undefined)
  start(world.nodes)
  await until(world, 'it has begun', () => third.server?.loop != null)
  assert.equal(third.server?.raft.currentTerm, 0)
  const copy = third.copyDisk()
  await elect(leader, world.nodes)
  await add(leader, 'ab')
  await until(world, 'the leader knows it', () => third.isKnownTo(leader))
  third.swapDisk(copy, leader)
  await until(world, 'it ends or begins', () => third.lastError !== null || !!third.server?.loop)
  assert(third.lastError instanceof OlderCopy, 'it has begun with the old disk')
})

interface Fork {
  /** Who leads nodes 1 to 3, and then nodes 3 to 5. */
  readonly leaders: readonly [NodeId, NodeId]
  /** Each letter is a song. */
  readonly songs: readonly [lost: string, other: string]
  /** How nodes 1 and 2 are away. If they are killed at once, they have not saved what was committed. */
  readonly away: 'stopped' | 'killed' | 'paused'
  readonly snapshotEntries: number
  /** All nodes start again, and node 1 is the first to campaign. */
  readonly isNewElection?: true
}

/**
 * Nodes 1 to 3 acknowledge songs. Node 3 gets back an older copy of its disk, and nodes 3 to 5 acknowledge other songs in
 * the same term. Then nodes 1 and 2 return. Each of the two histories has all checkers for itself.
 */
async function fork({ leaders, songs, away, snapshotEntries, isNewElection }: Fork) {
  const world = quietWorld({
    voters: 5,
    electionTicks: [60, 120],
    snapshotEntries,
    trailingEntries: 0,
  })
  const { nodes, scheduler, network } = world
  const node = (id: NodeId) => world.node(id) ?? assert.fail()
  const [returning, others] = [nodes.slice(0, 2), nodes.slice(2)]
  await elect(node(1), nodes)
  await add(node(1), '0')
  await scheduler.run(3000)
  for (const each of nodes) each.break()
  const copy = node(3).copyDisk()

  const term = await elect(node(leaders[0]), nodes.slice(0, 3))
  await add(node(leaders[0]), songs[0])
  if (away !== 'killed') await scheduler.run(3000)
  for (const each of returning) {
    if (away === 'paused') each.pause()
    else each.break()
  }
  node(3).break()
  // A paused process has lost its connections, and with them what was sent meanwhile.
  network.intercept = ({ to }) => [returning.some(({ id }) => nameOf(id) === to) ? null : 0]

  node(3).putBack(copy)
  const checks = new Checks((what) => world.fail(what))
  for (const each of others) each.checks = checks
  assert.equal(await elect(node(leaders[1]), others), term)
  await add(node(leaders[1]), songs[1])

  for (const each of nodes) each.holdsLostWrites = true
  network.intercept = () => [0]
  if (isNewElection) for (const each of others) each.break()
  start(nodes)
  for (const each of returning) each.resume()
  if (isNewElection) {
    await until(world, 'it has begun', () => node(1).server?.loop != null)
    node(1).enter(() => node(1).server?.loop?.submit({ kind: 'campaign' }))
  }
  const queues = new Set<string>()
  // A paused leader goes on for one election timeout, and its follower waits for another: up to 12 s.
  for (let round = 0; round < 220 && world.failure === null; round += 1) {
    for (const each of nodes) {
      ask(each, { rpc: 'GetQueue' }, (answer) => {
        if (answer.kind !== 'done') return
        const { tracks } = answer.output as { tracks: { id: string }[] }
        queues.add(tracks.map(({ id }) => id).join(''))
      })
    }
    await scheduler.run(round < 100 ? 15 : 100)
  }
  assert(queues.size <= 1, `Two histories: reads gave ${[...queues].join(' and ')}`)
  assert.equal(world.failure, null)
  const ended = nodes.filter(({ lastError }) => lastError instanceof CorruptLog)
  return { queues: [...queues], ended: ended.map(({ id }) => id) }
}

const LEADERS = [
  [1, 4],
  [3, 3],
] as const

test('if a disk rollback made the cluster overwrite committed entries, nodes that still hold the originals shut down when they rejoin', async () => {
  const songs = [
    ['a', 'x'],
    ['a', 'xyz'],
    ['ab', 'xb'], // the last entries are the same
  ] as const
  for (const leaders of LEADERS) {
    for (const away of ['stopped', 'killed', 'paused'] as const) {
      for (const each of songs) {
        const found = await fork({ leaders, songs: each, away, snapshotEntries: 1000 })
        assert.deepEqual(found, { queues: [`0${each[1]}`], ended: [1, 2] }, `${leaders} ${away}`)
      }
    }
  }
})

test('nodes shut down if they hold a different entry from the leader’s at the same term and index, even after log compaction', async () => {
  for (const leaders of LEADERS) {
    const found = await fork({
      leaders,
      songs: ['abcdefgh', 'Xbcdefgh'],
      away: 'stopped',
      snapshotEntries: 1,
    })
    assert.deepEqual(found, { queues: ['0Xbcdefgh'], ended: [1, 2] })
  }
})

test('if a disk rollback leads to two leaders in one term, nodes that committed the first one’s entries halt rather than diverge', async () => {
  for (const other of ['x', '']) {
    for (const snapshotEntries of [1, 1000]) {
      const songs = ['abcdefgh', other] as const
      const found = await fork({ leaders: [1, 4], songs, away: 'stopped', snapshotEntries })
      assert.deepEqual(found, { queues: [`0${other}`], ended: [1, 2] })
    }
  }
})

test('if a disk rollback leaves two nodes with other committed entries than the other three, and one of the two is elected, the three shut down', async () => {
  const found = await fork({
    leaders: [1, 4],
    songs: ['a', 'x'],
    away: 'stopped',
    snapshotEntries: 1000,
    isNewElection: true,
  })
  assert.deepEqual(found, { queues: [], ended: [3, 4, 5] })
})

test('if a leader with a rolled-back disk is re-elected in the same term, nodes that hold the entries it lost halt rather than diverge', async () => {
  const { ended } = await fork({
    leaders: [3, 3],
    songs: ['abc', 'x'],
    away: 'stopped',
    snapshotEntries: 1000,
  })
  assert.deepEqual(ended, [1, 2])
})
