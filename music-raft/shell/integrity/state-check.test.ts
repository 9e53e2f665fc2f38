import assert from 'node:assert/strict'
import { test } from 'node:test'
import { NOOP } from '../../raft/messages.ts'
import { CHECK } from '../entry-kinds.ts'
import { add } from '../test/list-machine.ts'
import { type Comparison, encodeCheck, StateCheck } from './state-check.ts'

/** Node 1, which has applied the entries from `first` to 2048, and whose state has this hash. */
function replica(hash: string, first = 1, stored: Comparison | null = null) {
  const check = new StateCheck(1, { stateHash: () => hash }, stored)
  for (let index = first; index <= 2048; index += 1) check.applied(add(index, 1, ''))
  const compare = (index: number, leader: string, author = 2): Comparison | null => {
    check.applied({ ...add(2049, 1, ''), command: CHECK, data: encodeCheck(index, leader, author) })
    return check.divergence
  }
  return { check, compare }
}

test('a node whose state machine hash equals the leader’s records no mismatch', () => {
  const { check, compare } = replica('aa')
  assert.deepEqual([compare(1024, 'aa'), check.verdict], [null, null])
  assert.equal(String(check.latest), '2048 aa 1')
})

test('a node whose state hash differs from the leader’s counts as diverged until a later comparison with another node matches', () => {
  const { compare } = replica('bb')
  const divergence = { index: 1024, own: 'bb', leader: 'aa' }
  assert.deepEqual(compare(1024, 'aa'), divergence)
  assert.deepEqual(compare(2048, 'bb', 1), divergence)
  assert.equal(compare(2048, 'bb', 3), null)
})

test('replica divergence check: a saved result is not overwritten by a comparison of state hashes at an older log index', () => {
  const stored = { index: 2048, own: 'bb', leader: 'aa' }
  assert.deepEqual(replica('bb', 1, stored).compare(1024, 'bb'), stored)
  assert.equal(replica('bb', 1, { ...stored, leader: 'bb' }).compare(1024, 'aa'), null)
})

test('a node that was marked as diverged loses that mark if, after a restart, its state machine hash matches the leader’s', () => {
  assert.equal(replica('aa', 1, { index: 2048, own: 'bb', leader: 'aa' }).compare(2048, 'aa'), null)
})

test('replica divergence check: applying a no-op entry makes a node hash its state, but not before log index 1,024', () => {
  const check = new StateCheck(1, { stateHash: () => 'aa' })
  const latest = [1023, 1025].map((index) => {
    check.applied({ ...add(index, 1, ''), command: NOOP })
    return String(check.latest)
  })
  assert.deepEqual(latest, ['null', '1025 aa 1'])
})

test('a node ignores the leader’s state machine hash for a log index that it skipped by installing a snapshot', () => {
  assert.equal(replica('bb', 1025).compare(1024, 'aa'), null)
})
