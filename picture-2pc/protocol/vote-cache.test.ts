import { strict as assert } from 'node:assert'
import { test } from 'node:test'
import { origin } from './test/build.ts'
import { VoteCache } from './vote-cache.ts'

const ref = (number: number, incarnation?: string) => ({
  transactionId: `T${incarnation ?? ''}${number}`,
  coordinatorId: 'c',
  origin: origin(number, incarnation),
})

test('VoteCache keeps a participant’s last 10,000 votes, and conservatively assumes that any evicted vote was yes', () => {
  const heard = new VoteCache()
  assert.equal(heard.lookup(ref(1)), null)
  for (let number = 1; number <= 10_002; number += 1) heard.record(ref(number), 'PICTURE_LOCKED')
  assert.equal(heard.lookup(ref(3)), 'PICTURE_LOCKED')
  for (const number of [1, 2]) assert.equal(heard.lookup(ref(number)), 'yes')
  assert.equal(heard.lookup(ref(10_003)), null)
  assert.equal(heard.lookup(ref(1, 'c.2')), null, 'another incarnation of the coordinator')
})

test('VoteCache returns the latest vote recorded for a transaction', () => {
  const heard = new VoteCache()
  heard.record(ref(1), 'yes')
  heard.record(ref(1), 'TRANSACTION_ABORTED')
  assert.equal(heard.lookup(ref(1)), 'TRANSACTION_ABORTED')
})
