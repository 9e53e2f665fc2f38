import assert from 'node:assert/strict'
import { test } from 'node:test'
import { MonotonicReads } from './monotonic-reads.ts'

/** The reads of one page. Each returns whether its answer is used. */
function page() {
  const reads = new MonotonicReads()
  const read =
    (confirmed: boolean) =>
    (clusterId: string, appliedIndex: number, total = 12): boolean =>
      reads.accept({ clusterId, appliedIndex }, { confirmed, total })
  return { confirmed: read(true), stale: read(false) }
}

test('queue page: a non-linearizable read is shown only if its log index is at least that of every earlier read', () => {
  const { confirmed, stale } = page()
  assert.ok(confirmed('a', 20) && confirmed('a', 19))
  const used = [0, 19, 20, 21, 20].map((index) => stale('a', index))
  assert.deepEqual(used, [false, false, true, true, false])
  assert.ok(stale('a', 22, 0), 'the last song was played')
})

test('queue page: on first load, the queue is shown as empty only if a linearizable read says so, not if a possibly stale read does', () => {
  assert.equal(page().stale('a', 0, 0), false)
  assert.equal(page().stale('a', 5, 1), true)
  assert.equal(page().confirmed('a', 1, 0), true)
})

test('queue page: after the cluster is replaced by a new one, its queue is not ignored as stale for having a lower log index', () => {
  const { confirmed, stale } = page()
  confirmed('a', 20)
  assert.deepEqual([stale('b', 0, 0), stale('b', 3), stale('b', 2)], [false, true, false])
})

test('queue page: a queue listing with no log index to prove its freshness is shown only if it came from a linearizable read', () => {
  const { confirmed, stale } = page()
  confirmed('a', 20)
  assert.deepEqual([stale('', 0), confirmed('', 0), stale('a', 20)], [false, true, false])
})
