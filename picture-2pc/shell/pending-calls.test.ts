import assert from 'node:assert/strict'
import { test } from 'node:test'
import { PendingCalls } from './pending-calls.ts'

test('PendingCalls: responses are matched to requests by id, and duplicate or unknown responses are ignored', async () => {
  const calls = new PendingCalls<string>()
  const ids: number[] = []
  const [first, second] = [calls.open((id) => ids.push(id)), calls.open((id) => ids.push(id))]
  const [one = 0, two = 0] = ids
  assert.notEqual(one, two)
  calls.settle(two, 'second')
  calls.settle(one, 'first')
  calls.settle(one, 'again')
  calls.fail(two, new Error('late'))
  calls.settle(999, 'nobody')
  assert.deepEqual(await Promise.all([first, second]), ['first', 'second'])
})

test('PendingCalls: a reply that arrives synchronously, while its request is still being registered, reaches the caller', async () => {
  const calls = new PendingCalls<string>()
  assert.equal(await calls.open((id) => calls.settle(id, 'at once')), 'at once')
})

test('PendingCalls: rejectAll rejects every waiting call and frees the capacity they used', async () => {
  const calls = new PendingCalls<string>()
  const waiting = Array.from({ length: 10_000 }, () => calls.open(() => undefined))
  assert.equal(calls.isFull, true)
  calls.rejectAll(new Error('stopping'))
  assert.equal(calls.isFull, false)
  const results = await Promise.allSettled(waiting)
  assert.ok(results.every(({ status }) => status === 'rejected'))
})
