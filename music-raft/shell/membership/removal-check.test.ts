import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setImmediate } from 'node:timers/promises'
import { NOTHING_KNOWN } from '../integrity/stale-disk-detector.ts'
import { PendingRequests } from '../requests/pending-requests.ts'
import { NoMember, RemovalCheck } from './removal-check.ts'

/** Node 1, a learner by the entry at index 5. Node 2 answers with `told`. */
function learner(told: { clusterId: string; absentAt: number }) {
  const configuration = {
    voters: [{ id: 2, address: 'b:1' }],
    learners: [{ id: 1, address: 'a:1' }],
  }
  const membership = { clusterId: () => 'a', isReportedRemoved: false }
  const world = { now: 0, asked: 0 }
  const position = async () => {
    world.asked += 1
    return { lastIndex: 9, term: 1, hasNoWrites: false, ...NOTHING_KNOWN, ...told }
  }
  const raft = { id: 1, configuration, configurationIndex: 5, commitIndex: 5 }
  const requests = new PendingRequests(5000, 10)
  const check = new RemovalCheck(
    { raft, isOutside: false, leadership: { role: 'follower' }, membership, requests },
    { position },
    1000,
    { now: () => world.now },
    assert.ifError,
  )
  const isRemovedAt = async (now: number) => {
    world.now = now
    check.ticked()
    await setImmediate()
    return membership.isReportedRemoved
  }
  return { check, world, isRemovedAt }
}

test('a node that hears from no leader learns from its peers that it was removed, but takes a later AppendEntries as proof of membership', async () => {
  const { check, world, isRemovedAt } = learner({ clusterId: 'a', absentAt: 8 })
  check.received({ type: 'AppendEntries' })
  assert.deepEqual([await isRemovedAt(999), world.asked], [false, 0])
  assert.equal(await isRemovedAt(1000), true)
  check.received({ type: 'AppendEntries' })
  assert.equal(await isRemovedAt(1001), false)
  const asking = isRemovedAt(2000)
  check.received({ type: 'AppendEntries' })
  assert.deepEqual([await asking, world.asked], [false, 2])
})

test('a node does not believe a peer that says it was removed if that peer has an older membership list or belongs to another cluster', async () => {
  assert.equal(await learner({ clusterId: 'a', absentAt: 4 }).isRemovedAt(0), false)
  assert.equal(await learner({ clusterId: 'b', absentAt: 8 }).isRemovedAt(0), false)
})

test('when a node is removed, its pending requests fail, except those whose entries are committed', async () => {
  const requests = new PendingRequests<string>(5000, 10)
  const write = (index: number) =>
    requests.open(
      () => requests.answer({ kind: 'accepted', requestId: index, index, term: 1 }),
      (requestId) => ({ kind: 'propose', requestId, command: 'ADD', data: new Uint8Array() }),
    )
  const [committed, open] = [write(1), write(2)]
  const read = requests.open(
    () => undefined,
    (requestId) => ({ kind: 'read', requestId }),
  )
  requests.abandon(1, new NoMember())
  await Promise.all([
    assert.rejects(read, NoMember),
    assert.rejects(open, { code: 'OUTCOME_UNKNOWN' }),
  ])
  requests.applied({ index: 1, term: 1 }, 'done')
  assert.equal((await committed).outcome, 'done')
})
