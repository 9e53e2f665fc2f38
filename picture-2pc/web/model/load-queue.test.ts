import assert from 'node:assert/strict'
import { test } from 'node:test'
import { LoadQueue } from './load-queue.ts'

test('LoadQueue limits concurrent image downloads, starts waiting ones in order, and skips cancelled ones', () => {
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
