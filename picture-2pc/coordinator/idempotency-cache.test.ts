import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { CoordinatorRecord, IdempotencyKey, Outcome } from '../protocol/coordinator-io.ts'
import { IdempotencyCache } from './idempotency-cache.ts'

type Commit = Extract<CoordinatorRecord, { type: 'commit' }>

/** Keys of a coordinator whose transactions all end as `decision` says. */
function coordinator(records: readonly CoordinatorRecord[] = []) {
  const keys = new IdempotencyCache(records, () => Promise.resolve(null))
  let begun = 0
  const run = (decision: 'commit' | 'abort', filename = 'a.png') => {
    return async (requestKey: IdempotencyKey | null): Promise<Outcome> => {
      begun += 1
      const transactionId = `T${begun}`
      const record: Commit = {
        type: 'commit',
        transactionId,
        origin: { log: 'c.1', incarnation: 'c.1', number: begun },
        filename,
        operation: { kind: 'like' },
        participants: ['n1'],
        likes: begun,
        requestKey,
        positions: [],
      }
      if (decision === 'commit') keys.committed(record)
      return {
        transactionId,
        filename,
        decision,
        details: ['ACK'],
        votes: [],
        likes: begun,
      }
    }
  }
  return { keys, run, begun: () => begun }
}

test('a retried “like” of a picture counts once, even after 20,000 aborted requests with other idempotency keys', async () => {
  const { keys, run, begun } = coordinator()
  const first = await keys.once('like', 'like a.png', run('commit'))
  for (let number = 0; number < 20_001; number += 1) {
    await keys.once(`refused ${number}`, 'delete none.png', run('abort'))
  }
  const again = await keys.once('like', 'like a.png', run('commit'))
  assert.deepEqual([again.transactionId, again.likes, begun()], [first.transactionId, 1, 20_002])
})

test('IdempotencyCache remembers the keys of the last 10,000 committed transactions, even across a restart', async () => {
  const { keys, run } = coordinator()
  for (let number = 0; number <= 10_000; number += 1) {
    await keys.once(`key ${number}`, 'like a.png', run('commit'))
  }
  const records = keys.records()
  assert.equal(records.length, 10_000)
  const restarted = coordinator(records)
  assert.deepEqual([restarted.keys.has('key 0'), restarted.keys.has('key 1')], [false, true])
  const { transactionId } = await restarted.keys.once('key 1', 'like a.png', run('commit'))
  assert.equal(transactionId, 'T2')
})

test('a request that started no transaction does not use up its idempotency key', async () => {
  const { keys, run } = coordinator()
  const refused = () => Promise.reject(new Error('overloaded'))
  await assert.rejects(keys.once('key', 'like a.png', refused), /overloaded/)
  assert.equal(keys.has('key'), false)
  assert.equal((await keys.once('key', 'like a.png', run('commit'))).decision, 'commit')
  await assert.rejects(keys.once('key', 'like b.png', run('commit')), { code: 'KEY_REUSED' })
})
