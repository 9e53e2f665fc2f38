import assert from 'node:assert/strict'
import { randomUUID } from 'node:crypto'
import { test } from 'node:test'
import { RaftCluster } from './cluster.ts'

/** Longer than any election: who waits for this has learnt nothing from the change of leader. */
const FOREVER_MS = 60_000

test('a write forwarded to a frozen leader is retried on the next leader if it has a request id; otherwise its outcome is unknown', async () => {
  const env = { REQUEST_TIMEOUT_MS: String(FOREVER_MS) }
  await using cluster = await RaftCluster.start({ size: 3, env })
  const leader = await cluster.leader()
  const [follower] = cluster.followers(leader)
  assert(follower !== undefined)
  await follower.add('before')
  leader.child.signal('SIGSTOP')
  const sent = { 'x-client-id': randomUUID(), 'x-request-id': '1' }
  const began = performance.now()
  const [identified, plain] = await Promise.allSettled([
    follower.add('identified', { sent, deadlineMs: FOREVER_MS }),
    follower.add('plain', { deadlineMs: FOREVER_MS }),
  ])
  assert(
    performance.now() - began < FOREVER_MS / 2,
    'both are answered long before their time is up',
  )
  assert(identified.status === 'fulfilled', String(identified))
  assert.equal(identified.value.code, 'APPLIED')
  assert(plain.status === 'rejected')
  assert.match(String(plain.reason), /outcome is unknown|may have/i)
  const ids = await follower.ids()
  assert.deepEqual(
    ids.filter((id) => id === 'identified'),
    ['identified'],
  )
})
