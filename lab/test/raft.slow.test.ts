import assert from 'node:assert/strict'
import { test } from 'node:test'
import { RaftNode } from '../../music-raft/raft/node.ts'
import { type ClusterSetup, raftCluster } from '../raft/cluster.ts'
import type { RaftTypes } from '../raft/raft-process.ts'
import { type TimedAction, World } from '../world/world.ts'

type RaftAction = TimedAction<RaftTypes['request']>

function run(
  seed: number,
  until: number,
  actions: readonly RaftAction[] = [],
  setup: ClusterSetup = { size: 5 },
): World<RaftTypes> {
  const protocol = raftCluster(RaftNode, setup)
  const world = new World<RaftTypes>({ seed, protocol, delay: [150, 250] })
  for (const action of actions) world.act(action)
  world.runTo(until)
  return world
}

function leaders(world: World<RaftTypes>): string[] {
  return world.names.filter((name) => {
    const moment = world.recording.moment(name, world.now)
    return moment?.health === 'up' && moment.view.role === 'leader'
  })
}

test('lab: a Raft cluster elects one leader, which replicates an added song to every node’s disk', () => {
  const world = run(1, 8_000)
  const [leader, ...others] = leaders(world)
  assert.ok(leader !== undefined)
  assert.deepEqual(others, [])
  world.act({ at: 8_000, kind: 'ask', node: leader, request: { kind: 'add', song: 'A' } })
  world.runTo(11_000)
  for (const name of world.names) {
    const log = world.recording.moment(name, 11_000)?.view.log
    assert.deepEqual(
      log?.map(({ song }) => song),
      [null, 'A'],
      name,
    )
  }
  const told = world.recording.events.map(({ event }) => event)
  assert.ok(told.some((event) => event.kind === 'acknowledged' && event.song === 'A'))
  assert.deepEqual([...world.recording.violations, ...world.recording.assertions], [])
})

test('lab: the same seed and actions give the same simulation trace, whether time advances in small steps or large ones', () => {
  const actions: RaftAction[] = [
    { at: 5_000, kind: 'crash', node: 'n1' },
    { at: 6_000, kind: 'cut', a: 'n2', b: 'n3' },
    { at: 9_000, kind: 'wipe', node: 'n4' },
    { at: 12_000, kind: 'start', node: 'n1' },
  ]
  const one = run(7, 30_000, actions)
  const other = run(7, 0)
  let next = 0
  for (let at = 0; at <= 30_000; at += 7) {
    for (let action = actions[next]; action !== undefined && action.at <= at; ) {
      other.act(action)
      next += 1
      action = actions[next]
    }
    other.runTo(at)
  }
  other.runTo(30_000)
  assert.deepEqual(other.recording, one.recording)
  assert.notDeepEqual(run(8, 30_000, actions).recording.flights, one.recording.flights)
})

test('lab: simulated Raft keeps its invariants under crashes, partitions and the loss of one disk at a time', () => {
  for (let seed = 1; seed <= 40; seed += 1) {
    const actions: RaftAction[] = []
    for (let turn = 0; turn < 20; turn += 1) {
      const at = 4_000 + turn * 3_000
      const [a, b] = [`n${1 + ((seed + turn) % 5)}`, `n${1 + ((seed + turn * 3 + 1) % 5)}`]
      actions.push({ at, kind: turn % 7 === 3 ? 'wipe' : 'crash', node: a })
      if (a !== b) actions.push({ at: at + 300, kind: 'cut', a, b })
      for (const node of ['n1', 'n2', 'n3', 'n4', 'n5']) {
        actions.push({ at: at + 600, kind: 'ask', node, request: { kind: 'add', song: `${turn}` } })
      }
      actions.push({ at: at + 1_500, kind: 'start', node: a })
      if (a !== b) actions.push({ at: at + 2_500, kind: 'join', a, b })
    }
    const world = run(seed, 75_000, actions)
    assert.deepEqual(
      [...world.recording.violations, ...world.recording.assertions],
      [],
      `seed ${seed}`,
    )
    assert.equal(leaders(world).length, 1, `seed ${seed}`)
  }
})

test('lab: wiping three of five Raft disks is reported as an invariant violation, and leaves the cluster without a leader', () => {
  const wipe = (node: string): RaftAction => ({ at: 8_000, kind: 'wipe', node })
  const world = run(1, 30_000, [wipe('n1'), wipe('n2'), wipe('n3')])
  assert.deepEqual(
    world.recording.violations.map(({ invariant }) => invariant),
    ['majority'],
  )
  assert.deepEqual(leaders(world), [], 'nobody is elected by nodes that forgot their votes')
})
