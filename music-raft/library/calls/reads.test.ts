import assert from 'node:assert/strict'
import { test } from 'node:test'
import { type Clock, systemClock } from '../../../common/clock.ts'
import type { ReplicatedNode } from '../../shell/assembly.ts'
import { Refused } from '../../shell/requests/pending-requests.ts'
import { catchUpPatiently } from './reads.ts'

/** A read whose first attempt runs out of time, when the node is no longer paused. A second one would succeed. */
function lateRead(loop: { isPaused: boolean }): Promise<void> {
  const attempts = [new Promise(() => undefined), Promise.resolve()]
  const node = { member: { loop }, read: () => attempts.shift() } as unknown as ReplicatedNode
  const fastClock: Clock = { ...systemClock, after: (_ms, run) => systemClock.after(0, run) }
  const reading = catchUpPatiently(node, fastClock)
  loop.isPaused = false
  return reading
}

test('library: a read that timed out only because the node was busy taking a snapshot is retried and succeeds', async () => {
  await assert.doesNotReject(lateRead({ isPaused: true }))
})

test('library: a timed-out read fails without a retry if the node was not busy taking a snapshot', async () => {
  await assert.rejects(lateRead({ isPaused: false }), Refused)
})
