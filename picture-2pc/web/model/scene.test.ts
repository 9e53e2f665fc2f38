import assert from 'node:assert/strict'
import { test } from 'node:test'
import { arrowsOf } from './logical-time.ts'
import { sceneOf } from './scene.ts'
import { COORDINATOR, FakeCluster, PARTICIPANTS } from './test/stream.ts'

const [ONE, TWO] = PARTICIPANTS

test('2PC diagram: a commit is drawn from left to right, and no message goes back in time', () => {
  const told = new FakeCluster()
  told.commit('t1')
  const scene = sceneOf(told.transaction('t1'))
  assert.equal(scene.arrows.length, 12)
  for (const { fromX, toX } of scene.arrows) assert.ok((fromX ?? 0) < (toX ?? 0))
  for (const node of [COORDINATOR, ...PARTICIPANTS]) {
    const xs = scene.marks.filter(({ moment }) => moment.node === node).map(({ x }) => x)
    assert.ok(xs.length > 5)
    assert.deepEqual(
      xs,
      xs.toSorted((a, b) => a - b),
    )
  }
  assert.equal(scene.locks.length, 3)
  for (const { fromX, toX } of scene.locks) assert.ok(toX !== null && toX > fromX)
  assert.ok(scene.ticks.length > 3)
  assert.equal(scene.ticks[0]?.at, 0)
})

test('2PC diagram: a message’s arrow points forward in time even if it is sent and received in the same millisecond', () => {
  const told = new FakeCluster()
  Object.defineProperty(told, 'time', { get: () => 5000, set: () => undefined })
  told.commit('t1')
  const { arrows, width } = sceneOf(told.transaction('t1'))
  assert.equal(arrows.length, 12)
  for (const { fromX, toX } of arrows) assert.ok((fromX ?? 0) < (toX ?? 0))
  assert.ok(width > 10)
})

test('2PC diagram: a long gap between events is compressed into a marked break in the time axis', () => {
  const told = new FakeCluster()
  told.begin('t1')
  told.vote('t1', ONE)
  const before = sceneOf(told.transaction('t1'))
  told.time += 3_600_000
  told.decide('t1', 'abort')
  const { width, breaks } = sceneOf(told.transaction('t1'))
  assert.ok(width < before.width + 10)
  assert.deepEqual(
    breaks.map(({ ms }) => ms),
    [3_600_001],
  )
})

const order = { transactionId: 't1', type: 'GlobalCommit', from: COORDINATOR, to: ONE }

test('2PC diagram: a lost message is drawn as never arriving, and its retransmission as a separate arrow that arrives', () => {
  const told = new FakeCluster()
  told.begin('t1')
  told.message('sent', { ...order, number: 1 })
  told.message('sent', { ...order, number: 2 })
  told.message('received', { ...order, number: 2 })
  const [lost, came] = arrowsOf(told.transaction('t1'))
  assert.equal(lost?.receivedAt, null)
  assert.ok((came?.sentAt?.time ?? 0) > (lost?.sentAt?.time ?? 0))
  assert.notEqual(came?.receivedAt, null)
})

test('2PC diagram: if a message is sent twice and only the first arrives, the arrival is drawn on the first arrow', () => {
  const told = new FakeCluster()
  told.begin('t1')
  told.message('sent', { ...order, number: 1 })
  told.message('sent', { ...order, number: 2 })
  told.message('received', { ...order, number: 1 })
  const [came, lost] = arrowsOf(told.transaction('t1'))
  assert.notEqual(came?.receivedAt, null)
  assert.equal(lost?.receivedAt, null)
})

test('2PC diagram: a DecisionRequest between two participants does not change which node is shown as the coordinator', () => {
  const told = new FakeCluster()
  told.begin('t1')
  told.vote('t1', ONE)
  const question = { transactionId: 't1', number: 9, type: 'DecisionRequest', from: ONE, to: TWO }
  told.message('sent', question)
  told.message('received', question)
  const { coordinator, parts } = told.transaction('t1')
  assert.equal(coordinator, COORDINATOR)
  assert.deepEqual([...parts.keys()], [ONE])
})

test('2PC diagram: if the event for a lock’s release was lost, the lock is drawn with its end marked as unknown', () => {
  const told = new FakeCluster()
  told.begin('t1')
  told.vote('t1', ONE)
  assert.equal(sceneOf(told.transaction('t1')).locks[0]?.toX, null)
  told.unheard(ONE, 2)
  told.status(ONE)
  const { locks, gaps } = sceneOf(told.transaction('t1'))
  assert.deepEqual([locks[0]?.unheardEnd, gaps.length, gaps[0]?.missing], [true, 1, 2])
})

test('2PC diagram: the compact diagram omits records that are not forced', () => {
  const told = new FakeCluster()
  told.commit('t1')
  const before = sceneOf(told.transaction('t1'))
  told.say(COORDINATOR, {
    kind: 'forced',
    tookMs: 1,
    count: 1,
    records: [{ type: 'end', transactionId: 't1' }],
  })
  assert.equal(told.transaction('t1').lanes.get(COORDINATOR)?.at(-1)?.what.kind, 'forced')
  assert.equal(sceneOf(told.transaction('t1')).marks.length, before.marks.length)
  assert.equal(told.transaction('t1').lanes.has(TWO), true)
})

for (const [type, reply, from, to] of [
  ['VoteRequest', 'VoteCommit', COORDINATOR, ONE],
  ['VoteRequest', 'VoteAbort', COORDINATOR, ONE],
  ['GlobalCommit', 'Ack', COORDINATOR, ONE],
  ['GlobalAbort', 'Ack', COORDINATOR, ONE],
  ['DecisionRequest', 'DecisionReply COMMIT', ONE, TWO],
] as const) {
  test(`2PC diagram: without events of the receiver, only the ${type} that got its ${reply} arrives`, () => {
    const told = new FakeCluster()
    told.begin('t1')
    const request = { transactionId: 't1', type, from, to }
    told.message('sent', { ...request, number: 1 })
    told.message('sent', { ...request, number: 2, to: PARTICIPANTS[2] })
    told.message('sent', { ...request, number: 2 })
    told.message('received', { ...request, number: 2, type: reply, from: to, to: from })
    const [lost, other, came, answer] = sceneOf(told.transaction('t1')).arrows
    assert.deepEqual([lost?.toX, other?.toX], [null, null])
    assert.ok((came?.fromX ?? 0) < (came?.toX ?? 0))
    assert.ok((came?.toX ?? 0) < (answer?.toX ?? 0))
  })
}

test('2PC diagram: a message of another call with the same number is no answer', () => {
  const told = new FakeCluster()
  told.begin('t1')
  const back = { ...order, from: ONE, to: COORDINATOR, number: 1 }
  told.message('sent', { ...order, number: 1 })
  told.message('received', { ...back, type: 'DecisionRequest' })
  told.message('sent', { ...order, type: 'DecisionReply COMMIT', number: 1 })
  told.message('received', { ...back, type: 'VoteCommit' })
  const [decision, , reply] = sceneOf(told.transaction('t1')).arrows
  assert.deepEqual([decision?.toX, reply?.toX], [null, null])
})
