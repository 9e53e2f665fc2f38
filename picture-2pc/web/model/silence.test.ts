// The drawing of a transaction concludes nothing from events that have not come.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { decisionX, hasFailed, sceneOf } from './scene.ts'
import { COORDINATOR, FakeCluster, openTransaction, PARTICIPANTS } from './test/stream.ts'

const [ONE, TWO] = PARTICIPANTS
const transactionId = 't1'
const NO_VOTE = { kind: 'voted', transactionId, vote: { vote: 'none', reason: 'TIMEOUT' } }
const NO_ACK = { kind: 'deliveryFailed', transactionId, reason: 'TIMEOUT' }
const order = { transactionId, type: 'GlobalCommit', from: COORDINATOR, to: ONE }

const drawn = (told: FakeCluster) => sceneOf(told.transaction(transactionId))

function crossed(told: FakeCluster) {
  const scene = drawn(told)
  return scene.arrows.filter((each) => hasFailed(each, scene)).map(({ arrow }) => arrow)
}

function restart(told: FakeCluster, node: string): void {
  told.time += 1000
  told.restart(node)
  told.snapshot(node)
}

function afterVotes(): FakeCluster {
  const told = new FakeCluster()
  told.begin(transactionId)
  for (const node of PARTICIPANTS) told.vote(transactionId, node)
  return told
}

test('2PC diagram: only a request is crossed out, if its own failure is reported and its arrival is not', () => {
  const types = ['VoteRequest', 'GlobalCommit', 'GlobalAbort', 'DecisionReply COMMIT']
  for (const [report, expected] of [
    [{ ...NO_VOTE, from: ONE }, ['VoteRequest']],
    [{ ...NO_ACK, from: ONE }, ['GlobalCommit', 'GlobalAbort']],
    [{ ...NO_VOTE, from: ONE, vote: { vote: 'commit' } }, []],
    [{ ...NO_VOTE, from: TWO }, []],
    [{ ...NO_ACK, from: TWO }, []],
  ] as const) {
    const told = new FakeCluster()
    told.begin(transactionId)
    for (const type of types) told.message('sent', { ...order, type, number: 1 })
    for (const type of ['VoteCommit', 'Ack', 'DecisionRequest'])
      told.message('sent', { transactionId, type, from: ONE, to: COORDINATOR, number: 2 })
    assert.deepEqual(crossed(told), [])
    told.say(COORDINATOR, report)
    assert.deepEqual(
      crossed(told).map(({ type }) => type),
      expected,
    )
    for (const type of types) told.message('received', { ...order, type, number: 1 })
    assert.deepEqual(crossed(told), [])
  }
})

test('2PC diagram: a failed delivery crosses out neither the retry nor a request from before a restart', () => {
  const told = afterVotes()
  told.message('sent', { ...order, number: 11 })
  restart(told, COORDINATOR)
  told.message('sent', { ...order, number: 12 })
  told.say(COORDINATOR, { ...NO_ACK, from: ONE })
  told.message('sent', { ...order, number: 13 })
  assert.deepEqual(
    crossed(told).map(({ number }) => number),
    [12],
  )
})

test('2PC diagram: a healthy commit never has a cross or hatching, whichever node’s events come late', (context) => {
  const source = new FakeCluster()
  const applied = context.mock.method(source.board, 'apply')
  source.commit(transactionId)
  const events = applied.mock.calls.map((call) => call.arguments[0])
  for (const late of [COORDINATOR, ...PARTICIPANTS]) {
    const told = new FakeCluster()
    for (const event of events.toSorted(
      (a, b) => Number(a.node === late) - Number(b.node === late),
    )) {
      told.board.apply(event)
      assert.deepEqual([crossed(told), drawn(told).gaps], [[], []])
    }
    assert.equal(drawn(told).arrows.length, 12)
  }
})

test('2PC diagram: a commit from the coordinator’s disk is neither begun nor decided at the restart', () => {
  const told = new FakeCluster()
  const resumed = {
    ...openTransaction(transactionId, 5000),
    decision: 'commit',
    endedAt: null,
  } as const
  told.board.remember(resumed, COORDINATOR)
  told.board.remember(resumed, COORDINATOR)
  const { time } = told.message('received', { ...order, number: 1 })
  const { decision, operation, firstTime } = told.transaction(transactionId)
  assert.deepEqual([decision, operation, firstTime], ['commit', 'delete', time])
  assert.deepEqual(
    drawn(told).marks.map(({ moment }) => moment.what.kind),
    ['gap', 'message'],
  )
  assert.equal(decisionX(drawn(told)), 0)
})

test('2PC diagram: the lock of a killed participant lasts beyond the decision, and its lane is hatched up to the restart', () => {
  const told = afterVotes()
  told.decide(transactionId, 'commit')
  told.say(COORDINATOR, { kind: 'acknowledged', transactionId, from: ONE })
  assert.ok((drawn(told).locks[0]?.toX ?? 0) > decisionX(drawn(told)))
  restart(told, ONE)
  assert.deepEqual(
    drawn(told).gaps.map(({ node }) => node),
    [ONE],
  )
})

test('2PC diagram: a released lock does not grow at the next restart, nor end in phase 1', () => {
  const told = afterVotes()
  restart(told, COORDINATOR)
  told.status(ONE)
  const end = drawn(told).locks[0]?.toX
  restart(told, ONE)
  told.deliver(transactionId, TWO, 'commit')
  assert.deepEqual([drawn(told).locks[0]?.toX, decisionX(drawn(told))], [end, end])
})
