import assert from 'node:assert/strict'
import { test } from 'node:test'
import { closedLoop, type Hooks } from './closed-loop.ts'

/** Time that passes only while something waits for it. */
class FakeTime implements Hooks {
  #ms = 0
  readonly #sleepers: { readonly until: number; wake(): void }[] = []

  now(): number {
    return this.#ms
  }

  sleep(ms: number): Promise<void> {
    return new Promise((wake) => this.#sleepers.push({ until: this.#ms + ms, wake }))
  }

  async runUntil(ended: Promise<unknown>): Promise<void> {
    let over = false
    const end = () => {
      over = true
    }
    ended.then(end, end)
    for (;;) {
      await new Promise((resolve) => setImmediate(resolve))
      if (over) return
      this.#sleepers.sort((a, b) => a.until - b.until)
      const next = this.#sleepers.shift()
      assert(next !== undefined, 'the loop waits for nothing')
      this.#ms = next.until
      next.wake()
    }
  }
}

async function run(
  slots: number,
  length: Parameters<typeof closedLoop>[2],
  call: (time: FakeTime, slot: number, calls: number) => Promise<void>,
) {
  const time = new FakeTime()
  let [calls, underWay, most] = [0, 0, 0]
  const ended = closedLoop(
    async (slot) => {
      calls += 1
      underWay += 1
      most = Math.max(most, underWay)
      try {
        await call(time, slot, calls)
      } finally {
        underWay -= 1
      }
    },
    slots,
    length,
    time,
  )
  await time.runUntil(ended)
  return { counts: await ended, calls, most, ms: time.now() }
}

test('the closed-loop load generator keeps the requested number of calls in flight, never more', async () => {
  const { most, counts } = await run(7, { warmMs: 0, ms: 100 }, (time) => time.sleep(10))
  assert.equal(most, 7)
  assert.equal(counts.failed, 0)
})

test('closedLoop: the warm-up is excluded from the measured call count, duration and latencies', async () => {
  // 90 ms each while cold, 10 ms after.
  const { counts } = await run(1, { warmMs: 185, ms: 100 }, (time) =>
    time.sleep(time.now() < 180 ? 90 : 10),
  )
  assert.equal(counts.calls, 10)
  assert.equal(counts.seconds, 0.1)
  assert.equal(counts.answered, 13)
  assert(Math.abs(counts.latencies.maxValue - 10_000) < 10)
})

test('load generator: a call that outlasts the measurement window counts pro rata for throughput, and in full for latency', async () => {
  const { counts } = await run(1, { warmMs: 0, ms: 100 }, (time) =>
    time.sleep(time.now() === 90 ? 500 : 10),
  )
  assert.equal(counts.calls, 9 + 10 / 500)
  assert.equal(counts.seconds, 0.1)
  assert(Math.abs(counts.latencies.maxValue - 500_000) < 500)
})

test('load generator: throughput is measured accurately even if responses arrive in bursts and the measurement is short', async () => {
  // 100 responses every 30 ms: 3,333 a second.
  for (const warmMs of [5, 15, 29]) {
    const { counts } = await run(100, { warmMs, ms: 100 }, (time) => time.sleep(30))
    const perSecond = counts.calls / counts.seconds
    assert(Math.abs(perSecond - 3333) < 1, `${perSecond}`)
  }
})

test('closedLoop: the total number of calls is limited, however many callers there are', async () => {
  for (const slots of [1, 3, 50]) {
    const { counts, calls } = await run(slots, { calls: 20 }, (time) => time.sleep(10))
    assert.equal(calls, 20)
    assert.equal(counts.calls, 20)
  }
})

test('closedLoop: failed calls are counted, excluded from latency, and not retried in a tight loop', async () => {
  const { counts, calls, ms } = await run(1, { warmMs: 0, ms: 1000 }, async (time, _, nth) => {
    await time.sleep(1)
    if (nth % 2 === 0) throw new Error(`number ${nth} fails`)
  })
  assert.equal(counts.failed, Math.floor(calls / 2))
  assert.equal(counts.calls, Math.ceil(calls / 2))
  assert.equal(counts.failure, 'number 2 fails')
  assert(calls <= ms / 25, `${calls} calls in ${ms} ms`)
})
