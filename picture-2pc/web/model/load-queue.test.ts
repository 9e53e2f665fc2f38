import assert from 'node:assert/strict'
import { test } from 'node:test'
import { LoadQueue } from './load-queue.ts'

test('LoadQueue starts loads in order as permits become free, and never starts a cancelled one', () => {
  const queue = new LoadQueue(2)
  let started = ''
  const [a, , c] = [...'abcde'].map((name) =>
    queue.enter(() => {
      started += name
    }),
  )
  c?.()
  assert.equal(started, 'ab')
  a?.()
  a?.()
  assert.equal(started, 'abd')
})
