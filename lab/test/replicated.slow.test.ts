import assert from 'node:assert/strict'
import { test } from 'node:test'
import { RaftNode } from '../../music-raft/raft/node.ts'
import { Coordinator } from '../../picture-2pc/protocol/coordinator.ts'
import { Participant } from '../../picture-2pc/protocol/participant.ts'
import type { ParticipantView } from '../commit/types.ts'
import { replicatedCluster } from '../replicated/cluster.ts'
import type { ReplicatedTypes } from '../replicated/types.ts'
import { type TimedAction, World } from '../world/world.ts'

type ReplicatedAction = TimedAction<ReplicatedTypes['request']>

const NODES = ['c1', 'c2', 'c3', 'n1', 'n2', 'n3']
const PICTURES = ['sun', 'sea', 'hill']

function run(
  seed: number,
  until: number,
  actions: readonly ReplicatedAction[],
  isHasty = false,
): World<ReplicatedTypes> {
  const cores = { RaftNode, Coordinator, Participant }
  const protocol = replicatedCluster(cores, { pictures: PICTURES }, isHasty)
  const world = new World<ReplicatedTypes>({ seed, protocol, delay: [160, 220] })
  for (const action of actions) world.act(action)
  world.runTo(until)
  return world
}

function participants({ recording, now }: World<ReplicatedTypes>): ParticipantView[] {
  return NODES.flatMap((name) => {
    const view = recording.moment(name, now)?.view
    return view?.kind === 'participant' ? [view] : []
  })
}

/** Sends the request to all three coordinators. Only the one that leads accepts it. */
const deleteAll = (at: number, filename = 'sun'): ReplicatedAction[] =>
  ['c1', 'c2', 'c3'].map((node) => ({
    at,
    kind: 'ask',
    node,
    request: { kind: 'deleteAll', filename },
  }))

const lead: ReplicatedAction = { at: 0, kind: 'ask', node: 'c1', request: { kind: 'timeout' } }

test('lab: with Raft-replicated coordinators, a 2PC delete removes the picture on all participants, and every coordinator logs the decision', () => {
  const world = run(1, 8_000, [lead, ...deleteAll(3_000)])
  for (const { pictures } of participants(world)) assert.deepEqual(pictures, ['sea', 'hill'])
  for (const name of ['c1', 'c2', 'c3']) {
    const view = world.recording.moment(name, world.now)?.view
    assert.deepEqual(
      view?.kind === 'replica' && view.records.map(({ type }) => type),
      ['commit', 'end'],
      name,
    )
  }
  assert.deepEqual([...world.recording.violations, ...world.recording.assertions], [])
})

test('lab: with a Raft-replicated 2PC coordinator, no participant stays in doubt if the coordinator’s leader crashes in mid-transaction', () => {
  const world = run(1, 20_000, [
    lead,
    ...deleteAll(3_000),
    { at: 3_300, kind: 'crash', node: 'c1' },
  ])
  const [first, ...rest] = participants(world)
  for (const view of [first, ...rest]) {
    assert.equal(view?.inDoubtSince, null)
    assert.deepEqual(view.pictures, first?.pictures)
  }
  assert.deepEqual([...world.recording.violations, ...world.recording.assertions], [])
})

/** Crashes and partitions around each of three deletes. At the end all faults are healed. */
function faultSchedule(seed: number): ReplicatedAction[] {
  const actions: ReplicatedAction[] = [lead]
  for (let turn = 0; turn < 3; turn += 1) {
    const at = 3_000 + turn * 14_000
    const [a, b] = [NODES[(seed + turn) % 3] ?? 'c1', NODES[3 + ((seed + turn) % 3)] ?? 'n1']
    const strike = at + ((seed * 37) % 1_300)
    actions.push(...deleteAll(at, PICTURES[turn]))
    for (const node of ['n1', 'n2', 'n3']) {
      if (node !== b) actions.push({ at: strike, kind: 'cut', a, b: node })
    }
    actions.push({ at: strike + 60, kind: 'crash', node: a })
    for (const node of ['n1', 'n2', 'n3']) {
      actions.push({ at: strike + 7_000, kind: 'join', a, b: node })
    }
    actions.push({ at: strike + 7_000, kind: 'start', node: a })
  }
  return actions
}

test('lab: 2PC with Raft-replicated coordinators keeps its invariants under random faults, but violates them once a failover bug is injected', () => {
  let broken = 0
  for (let seed = 1; seed <= 25; seed += 1) {
    const world = run(seed, 60_000, faultSchedule(seed))
    assert.deepEqual(
      [...world.recording.violations, ...world.recording.assertions],
      [],
      `seed ${seed}`,
    )
    const [first, ...rest] = participants(world)
    for (const view of rest) assert.deepEqual(view.pictures, first?.pictures, `seed ${seed}`)
    if (run(seed, 60_000, faultSchedule(seed), true).recording.violations.length > 0) broken += 1
  }
  assert.ok(broken > 0)
})
