import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Coordinator } from '../../picture-2pc/protocol/coordinator.ts'
import { Participant } from '../../picture-2pc/protocol/participant.ts'
import { commitCluster } from '../commit/cluster.ts'
import { COORDINATOR } from '../commit/coordinator-driver.ts'
import type { CommitTypes, ParticipantView } from '../commit/types.ts'
import { type TimedAction, World } from '../world/world.ts'

type CommitAction = TimedAction<CommitTypes['request']>

const PICTURES = ['sun', 'sea', 'hill']

function run(seed: number, until: number, actions: readonly CommitAction[]): World<CommitTypes> {
  const protocol = commitCluster({ Coordinator, Participant }, { pictures: PICTURES })
  const world = new World<CommitTypes>({ seed, protocol, delay: [160, 220] })
  for (const action of actions) world.act(action)
  world.runTo(until)
  return world
}

function participants({ recording, now }: World<CommitTypes>): ParticipantView[] {
  return ['n1', 'n2', 'n3'].flatMap((name) => {
    const view = recording.moment(name, now)?.view
    return view?.kind === 'participant' ? [view] : []
  })
}

const deleteAll = (at: number, filename = 'sun'): CommitAction => ({
  at,
  kind: 'ask',
  node: COORDINATOR,
  request: { kind: 'deleteAll', filename },
})

test('lab: a picture that all participants can delete is deleted on all of them', () => {
  const world = run(1, 5_000, [deleteAll(1_000)])
  for (const { pictures, locks } of participants(world)) {
    assert.deepEqual(pictures, ['sea', 'hill'])
    assert.deepEqual(locks, [])
  }
  assert.deepEqual([...world.recording.violations, ...world.recording.assertions], [])
})

test('lab: if one participant votes no, nobody deletes the picture', () => {
  const fill = { at: 500, kind: 'ask', node: 'n2', request: { kind: 'fill' } } as const
  const world = run(1, 6_000, [fill, deleteAll(1_000)])
  for (const { pictures } of participants(world)) assert.deepEqual(pictures, PICTURES)
  assert.deepEqual([...world.recording.violations, ...world.recording.assertions], [])
})

test('lab: participants in doubt wait for the coordinator, however long it is away, and then agree', () => {
  const crashed = [deleteAll(1_000), { at: 1_300, kind: 'crash', node: COORDINATOR } as const]
  const waiting = run(1, 60_000, crashed)
  for (const { inDoubtSince, locks } of participants(waiting)) {
    assert.ok(inDoubtSince !== null)
    assert.deepEqual(
      locks.map(([filename]) => filename),
      ['sun'],
    )
  }
  const back = run(1, 70_000, [...crashed, { at: 60_000, kind: 'start', node: COORDINATOR }])
  for (const { inDoubtSince, pictures } of participants(back)) {
    assert.equal(inDoubtSince, null)
    assert.deepEqual(pictures, PICTURES, 'what has no record is aborted')
  }
  assert.deepEqual([...back.recording.violations, ...back.recording.assertions], [])
})

test('lab: random crashes and partitions violate no invariant, and no participant stays in doubt', () => {
  const nodes = [COORDINATOR, 'n1', 'n2', 'n3']
  for (let seed = 1; seed <= 200; seed += 1) {
    const actions: CommitAction[] = []
    for (let turn = 0; turn < 3; turn += 1) {
      const at = 1_000 + turn * 9_000
      const node = nodes[(seed + turn) % 4] ?? COORDINATOR
      const other = nodes[(seed + turn + 1 + (seed % 3)) % 4] ?? COORDINATOR
      actions.push(deleteAll(at, PICTURES[turn]))
      const strike = at + ((seed * 37) % 1_100)
      actions.push({ at: strike, kind: 'crash', node })
      actions.push({ at: strike + 50, kind: 'cut', a: COORDINATOR, b: other })
      actions.push({ at: strike + 3_000, kind: 'start', node })
      actions.push({ at: strike + 4_000, kind: 'join', a: COORDINATOR, b: other })
    }
    const world = run(seed, 45_000, actions)
    assert.deepEqual(
      [...world.recording.violations, ...world.recording.assertions],
      [],
      `seed ${seed}`,
    )
    const [first, ...rest] = participants(world)
    for (const view of [first, ...rest]) {
      assert.equal(view?.inDoubtSince, null, `seed ${seed}`)
      assert.deepEqual(view.pictures, first?.pictures, `seed ${seed}`)
    }
  }
})
