import assert from 'node:assert/strict'
import { test } from 'node:test'
import { digestOf } from '../digest.ts'
import { messageOf } from '../outcome.ts'
import { QueueMachine } from '../queue.ts'
import { ADD, ADDS, client, PLAY, REMOVE, Replica, VOTE } from './support.ts'

const by = (n: number, requestId: number, maxSessions = 10_000) => ({
  clientId: client(n),
  requestId,
  maxSessions,
})

test('client sessions: a repeated request takes effect once and gets the first answer', () => {
  const replica = new Replica()
  const first = replica.do(ADD('a'), by(1, 7))
  replica.do(ADD('b'))
  replica.do(VOTE('b'))
  const again = replica.do(ADD('a'), by(1, 7))
  assert.deepEqual(again, { ...first, replayed: true })
  assert.equal(messageOf(again), 'Queued by Leader')
  assert.deepEqual([again.position, again.total], [1, 1], 'as it was applied')
})

test('client sessions: a retried batch of tracks returns the original result for each track', () => {
  const replica = new Replica()
  replica.do(ADD('b'))
  const first = replica.do(ADDS(['a', 'b']), by(1, 7))
  replica.do(PLAY())
  replica.do(PLAY())
  assert.deepEqual(replica.do(ADDS(['a', 'b']), by(1, 7)), { ...first, replayed: true })
  assert.equal(replica.machine.size, 0)
  assert.equal(replica.do(ADDS(['a', 'c']), by(1, 7)).code, 'REQUEST_ID_REUSED')
  assert.equal(replica.do(ADDS(['a']), by(1, 7)).code, 'REQUEST_ID_REUSED')
})

test('client sessions: votes, plays, removals and rejected requests are all deduplicated', () => {
  const replica = new Replica()
  for (const id of ['a', 'b', 'c']) replica.do(ADD(id))
  for (const [requestId, operation] of [
    VOTE('b'),
    PLAY(),
    REMOVE('a'),
    REMOVE('x'),
    ADD('d', { maxTracks: 1 }),
    PLAY(),
    PLAY(),
  ].entries()) {
    const first = replica.do(operation, by(1, requestId))
    replica.do(ADD('other'))
    const [ids, played] = [replica.ids(), replica.played()]
    assert.deepEqual(replica.do(operation, by(1, requestId)), { ...first, replayed: true })
    assert.deepEqual([replica.ids(), replica.played()], [ids, played])
    replica.do(REMOVE('other'))
  }
  assert.deepEqual(replica.played(), ['b', 'c'])
})

test('client sessions: a retried "play next" request returns the original track, even if the play history no longer lists it', () => {
  const replica = new Replica()
  for (const id of ['a', 'b']) replica.do(ADD(id))
  const first = replica.do(PLAY(1), by(1, 1))
  replica.do(PLAY(1))
  assert.deepEqual(replica.played(), ['b'])
  assert.deepEqual(replica.do(PLAY(1), by(1, 1)), { ...first, replayed: true })
  assert.equal(first.track?.id, 'a')
})

test('client sessions: a retry is recognized as a duplicate even if sent via a node configured with a different maximum queue length', () => {
  const replica = new Replica()
  replica.do(ADD('a', { maxTracks: 5 }), by(1, 1, 9))
  assert.equal(replica.do(ADD('a', { maxTracks: 7 }), by(1, 1, 8)).replayed, true)
  replica.do(PLAY(5), by(1, 2))
  assert.equal(replica.do(PLAY(6), by(1, 2)).replayed, true)
})

test('client sessions: a request whose id is lower than the client’s latest is rejected as stale and not applied', () => {
  const replica = new Replica()
  replica.do(ADD('a'), by(1, 7))
  const stale = replica.do(ADD('b'), by(1, 6))
  assert.deepEqual([stale.code, stale.replayed, stale.total], ['STALE_REQUEST', false, 1])
  assert.match(messageOf(stale), /^A later request of this client was answered before/)
  assert.equal(replica.do(ADD('a'), by(1, 7)).replayed, true, 'the last answer is still known')
  assert.equal(replica.do(ADD('b'), by(2, 6)).code, 'OK', 'each client counts for itself')
})

test('client sessions: a request id that is reused for a different request is rejected', () => {
  const replica = new Replica()
  replica.do(ADD('a'), by(1, 7))
  for (const operation of [
    ADD('b'),
    ADD('a', { title: 'x' }),
    ADD('a', { artist: 'x' }),
    ADD('a', { duration: 1 }),
    REMOVE('a'),
    VOTE('a'),
    PLAY(),
  ]) {
    const outcome = replica.do(operation, by(1, 7))
    assert.equal(outcome.code, 'REQUEST_ID_REUSED')
    assert.match(messageOf(outcome), /^The request id was that of a different request/)
  }
  replica.do(VOTE('a', true), by(1, 8))
  assert.equal(replica.do(VOTE('a', false), by(1, 8)).code, 'REQUEST_ID_REUSED')
  assert.deepEqual([replica.ids(), replica.machine.track('a')?.votes], [['a'], 1])
})

test('client sessions: a request without a client id is applied every time it arrives', () => {
  const replica = new Replica()
  replica.do(ADD('a'))
  replica.do(VOTE('a'))
  replica.do(VOTE('a'))
  assert.equal(replica.machine.track('a')?.votes, 2)
  assert.equal(replica.machine.sessionCount, 0)
})

test('the least recently used session is evicted first, and a retry counts as a use', () => {
  const replica = new Replica()
  for (const n of [1, 2, 3]) replica.do(ADD(`${n}`), by(n, 1, 3))
  replica.do(ADD('1'), by(1, 1, 3)) // client 1 again: now 2 is the oldest
  replica.do(ADD('4'), by(4, 1, 3))
  assert.equal(replica.machine.sessionCount, 3)
  for (const n of [1, 3, 4]) assert.equal(replica.do(ADD(`${n}`), by(n, 1, 3)).replayed, true)
  const forgotten = replica.do(ADD('2'), by(2, 1, 3))
  assert.deepEqual([forgotten.code, forgotten.replayed], ['ALREADY_QUEUED', false])
})

test('lowering the session limit evicts the least recently used sessions', () => {
  const replica = new Replica()
  for (let n = 0; n < 100; n++) replica.do(VOTE('x'), by(n, 1))
  replica.do(VOTE('x'), by(0, 2, 2))
  assert.equal(replica.machine.sessionCount, 2)
  assert.equal(replica.do(VOTE('x'), by(99, 1, 2)).replayed, true)
  assert.equal(replica.do(VOTE('x'), by(0, 2, 2)).replayed, true)
})

test('client sessions: cached responses survive a snapshot and a restart, and keep their eviction order', () => {
  const replica = new Replica()
  replica.do(ADD('a'))
  const outcomes = [
    ADD('b'),
    VOTE('b'),
    REMOVE('a'),
    PLAY(),
    PLAY(),
    ADD('z', { maxTracks: 1 }),
  ].map((operation, n) => ({ operation, n, outcome: replica.do(operation, by(n, 5)) }))
  const twin = new Replica(new QueueMachine(replica.machine.snapshot()))
  for (const { operation, n, outcome } of outcomes) {
    for (const each of [replica, twin]) {
      assert.deepEqual(each.do(operation, by(n, 5)), { ...outcome, replayed: true })
      assert.equal(each.do(operation, by(n, 4)).code, 'STALE_REQUEST')
      assert.equal(each.do(VOTE('q'), by(n, 5)).code, 'REQUEST_ID_REUSED')
    }
  }
  for (const each of [replica, twin]) each.do(VOTE('q'), by(9, 1, 3))
  assert.equal(twin.machine.sessionCount, 3)
  assert.equal(twin.machine.stateHash(), replica.machine.stateHash())
})

test('client sessions: a retry is rejected if the record of its first attempt may have been evicted, while new clients are still served', () => {
  const replica = new Replica()
  const vote = (n: number, triedAgo: number) =>
    replica.do(VOTE('a'), { ...by(n, 1, 3), triedAgo }).code
  const votes = () => replica.machine.track('a')?.votes
  replica.do(ADD('a'))
  assert.equal(vote(1, 0), 'OK')
  assert.deepEqual([vote(2, 0), vote(3, 0), vote(1, 3)], ['OK', 'OK', 'OK'])
  assert.equal(votes(), 3, 'three clients are remembered')
  for (const n of [4, 5, 6]) vote(n, 0)
  assert.equal(vote(1, 7), 'FORGOTTEN')
  assert.equal(vote(1, 8), 'FORGOTTEN', 'that answer is not remembered')
  assert.equal(votes(), 6)
  assert.equal(vote(7, 3), 'OK', 'a lost first attempt so short ago would be remembered')
  assert.equal(vote(8, 0), 'OK')
  assert.equal(votes(), 8)
})

// Snapshots hold these hashes, and the nodes of a cluster compare them while it is upgraded. So what is added to a
// request may change its hash only if the client sends it.
test('client sessions: the request hash that tells a retry from a reused request id stays the same across releases', () => {
  const requests = [ADD('a'), ADDS(['a', 'b']), REMOVE('a'), VOTE('a'), PLAY()]
  assert.deepEqual(
    requests.map(digestOf),
    [0x1f3b5473, 0x4145738e, 0x6a978161, 0xf97f59d4, 0xdb893ca6],
  )
})
