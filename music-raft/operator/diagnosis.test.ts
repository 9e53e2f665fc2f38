import assert from 'node:assert/strict'
import { test } from 'node:test'
import { assess } from './assessment.ts'
import type { NodeDescription } from './description.ts'
import { findingsOf } from './diagnosis.ts'
import { planOf } from './plan.ts'
import { describeWorld } from './test/expected.ts'
import { recoveringIn, worldOf } from './test/model.ts'

type Running = { readonly [K in keyof NodeDescription]: NonNullable<NodeDescription[K]> }

/** The findings about five healthy nodes after a change of each. Node 1 leads. */
function findingsAfter(change: (node: Running) => Partial<NodeDescription>) {
  const { nodes, time } = describeWorld(worldOf({}, 'level'), null, false)
  return findingsOf({ time, nodes: nodes.map((node) => ({ ...node, ...change(node as Running) })) })
}

for (const code of ['deleted-disk', 'disk-full']) {
  test(`doctor blames the network for a missing leader only if the nodes without ${code} are a majority`, () => {
    for (const count of [0, 1, 2, 3, 4, 5]) {
      const found = findingsAfter(({ id, status }) => ({
        disk: { kind: id <= count && code === 'deleted-disk' ? 'deleted' : 'data' },
        status: {
          ...status,
          leaderId: 0,
          notReadyBecause: 'No leader is known.',
          hasDiskTrouble: id <= count && code === 'disk-full',
        },
      }))
      assert.deepEqual(
        found.map((each) => each.code),
        [...Array(count).fill(code), ...(count < 3 ? ['no-leader'] : [])],
      )
    }
  })
}

test('doctor does not add "not ready" for a node with a stuck disk, nor for one that waits for a majority of such nodes', () => {
  const notReady = (stuck: readonly number[]) =>
    findingsAfter(({ id, status }) => ({
      status: {
        ...status,
        hasDiskTrouble: stuck.includes(id),
        notReadyBecause: id === 2 ? 'It waits.' : '',
      },
    })).some(({ code }) => code === 'not-ready')
  assert.deepEqual([[2], [3, 4, 5], [4, 5]].map(notReady), [false, false, true])
})

test('doctor names a wrong stored address, and advises a removal only for a learner that has never answered', () => {
  for (const isLearner of [true, false]) {
    for (const answered of ['never', 'this leader', 'an earlier leader']) {
      const member = {
        id: 5,
        address: 'wrong:1',
        silentMs: answered === 'this leader' ? 9000 : null,
      }
      const found = findingsAfter(({ status, facts }) => ({
        status: { ...status, followers: status.followers.map((it) => (it.id === 5 ? member : it)) },
        facts: {
          ...facts,
          ...(isLearner && { voters: [1, 2, 3, 4], learners: [5] }),
          heard: answered === 'an earlier leader' ? facts.heard : {},
        },
      }))
      assert.deepEqual(
        found.map((finding) => [finding.code, JSON.stringify(finding).includes('wrong:1')]),
        [[isLearner && answered === 'never' ? 'wrong-address' : 'not-ready', true]],
      )
      assert.equal(JSON.stringify(found).includes('"remove"'), isLearner && answered === 'never')
    }
  }
})

const EMPTY = { disk: 'empty', process: 'runs' } as const

test('after a lost majority, doctor names the newest log, which need not have the most data', () => {
  const lost = { 'raft-node3': EMPTY, 'raft-node4': EMPTY, 'raft-node5': EMPTY }
  const found = findingsOf(describeWorld(worldOf(lost, 'level'), null, false))
  assert.match(JSON.stringify(found), /raft-node1 has the newest log/)
})

test('with two members that cannot be asked, doctor advises a recovery from one disk', () => {
  const lost = Object.fromEntries([2, 3, 4, 5].map((id) => [`raft-node${id}`, EMPTY]))
  const world = worldOf(lost, 'level', { members: 7, listed: 5 })
  const found = JSON.stringify(findingsOf(describeWorld(world, null, false)))
  assert.match(found, /even with raft-node6 and raft-node7.*the disk with the newest log/)
})

test('doctor warns against a stop only if the repair saves a memory first', () => {
  const deleted = { disk: 'deleted', process: 'runs' } as const
  for (const [ids, saves] of [
    [[1], false],
    [[1, 2, 3, 4, 5], true],
  ] as const) {
    const situation = Object.fromEntries(ids.map((id) => [`raft-node${id}`, deleted]))
    const found = describeWorld(worldOf(situation, 'level'), 1, true)
    const [{ text, next } = assert.fail()] = findingsOf(found)
    assert.equal(/do not stop/i.test(text), saves, text)
    assert.deepEqual(next, [
      { do: 'repair', node: 'raft-node1', ...(saves && { keepRunning: true }) },
    ])
    const plan = planOf(assess(found), found.nodes[0] ?? assert.fail(), null)
    assert.equal(plan.kind === 'repair' && plan.change.kind, saves ? 'save' : 'refill')
  }
})

test('if all nodes wait for a lost cluster, only containers begin an empty queue by deleting the disks', () => {
  const stepsAt = (place: number | null, deleted = 0) => {
    const world = worldOf({}, 'level')
    for (const node of world) node.copy = recoveringIn(world, 'lost')
    for (const node of world.slice(0, deleted)) node.files = 'deleted'
    const found = findingsOf(describeWorld(world, place, true))
    const [anew] = found.find(({ code }) => code === 'no-data')?.alternatives ?? []
    return anew?.steps.map((step) => step.do)
  }
  const repairs = [...Array(5).fill('repair'), 'start']
  assert.deepEqual(stepsAt(5), ['manual', 'manual', 'erase', 'start'])
  assert.deepEqual(stepsAt(null), repairs)
  // The disk with the music may have been mounted under that node.
  assert.deepEqual(stepsAt(5, 1), ['manual', ...repairs])
})

/** The finding `no-data` for nodes that all wait for a lost cluster. Only the first five are its voters. */
function noDataAt(place: number | null, count: number, stopped: readonly number[] = []) {
  const world = worldOf({}, 'level', { members: count, listed: count })
  for (const node of world) {
    node.copy = { ...recoveringIn(world, 'lost'), voters: [1, 2, 3, 4, 5] }
    node.runs = !stopped.includes(node.id)
  }
  const found = findingsOf(describeWorld(world, place, true))
  const { text, next, alternatives } = found.find(({ code }) => code === 'no-data') ?? assert.fail()
  return { text, restore: next, anew: alternatives?.[0]?.steps ?? assert.fail() }
}

for (const [sixth, count, stopped, examined] of [
  ['is not listed', 5, [], 5],
  ['is stopped', 6, [6], 5],
  ['answers', 6, [], 6],
] as const) {
  test(`if node 6 ${sixth}, the line for an empty queue deletes only the ${examined} disks that doctor has examined and named`, () => {
    const { text, restore, anew } = noDataAt(1, count, stopped)
    const nodes = Array.from({ length: examined }, (_, at) => `raft-node${at + 1}`)
    assert.deepEqual(text.match(/raft-node\d/g), nodes)
    assert.deepEqual(
      anew.find((step) => step.do === 'erase'),
      { do: 'erase', nodes },
    )
    for (const [first] of [restore, anew]) {
      assert.equal(JSON.stringify(first).includes('Start raft-node6 first'), examined === 5)
    }
  })
}

test('without containers, doctor sees every disk, and does not ask about node 6', () => {
  assert.doesNotMatch(JSON.stringify(noDataAt(null, 5)), /node6/)
})

test('the repair that empties the last music disk names songs, votes and history as lost', () => {
  const world = worldOf({}, 'level')
  for (const node of world) node.copy = recoveringIn(world, 'lost')
  const found = describeWorld(world, null, true)
  const plan = planOf(assess(found), found.nodes[0] ?? assert.fail(), null)
  assert.match(JSON.stringify(plan), /Songs, votes and history that are not in a backup are lost/)
})
