import assert from 'node:assert/strict'
import { test } from 'node:test'
import { systemClock } from '../../common/clock.ts'
import { CallQueue, MAX_BATCH_BYTES } from './call-queue.ts'

/** Four batches come at once. Each takes 10 ticks, and then its callers take `callerTicks`. */
async function countedWaits(callerTicks: number) {
  let tick = 0
  const waits: number[] = []
  const queue: CallQueue<null> = new CallQueue(
    systemClock,
    () => tick,
    async (batch) => {
      tick += 10
      waits.push(tick - (queue.sinceTick ?? tick))
      for (let passed = 0; passed < callerTicks; passed += 1) {
        tick += 1
        queue.restartWaits()
        assert.equal(queue.sinceTick, null)
      }
      for (const { resolve } of batch) resolve(null)
    },
  )
  await Promise.all([1, 2, 3, 4].map(() => queue.add(null, MAX_BATCH_BYTES)))
  return waits
}

test('the wait of a call counts for at most two batches, however long the backlog is', async () => {
  assert.deepEqual(await countedWaits(0), [10, 20, 20, 20])
})

test('the time that the callers of a batch take does not count', async () => {
  assert.deepEqual(await countedWaits(100), [10, 10, 10, 10])
})
