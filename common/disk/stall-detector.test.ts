import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setImmediate as turn } from 'node:timers/promises'
import { STALL_MS, StallDetector } from './stall-detector.ts'

const never = () => new Promise<void>(() => undefined)

function setUp() {
  let timer: { ms: number; run(): void } | null = null
  const disk = new StallDetector({
    after: (ms, run) => {
      timer = { ms, run }
      return () => undefined
    },
  })
  const changes: boolean[] = []
  disk.onChange((isStalled) => changes.push(isStalled))
  const pass = async (ms: number) => {
    await turn()
    for (let left = ms; left > 0 && timer !== null; await turn()) {
      const due = timer
      timer = null
      left -= due.ms
      due.run()
    }
  }
  return { disk, changes, pass, hasTimer: () => timer !== null }
}

test('StallDetector reports a disk as stalled once an operation has hung for 10 s, and as healthy again when it completes', async () => {
  const { disk, changes, pass, hasTimer } = setUp()
  let finish = () => {}
  const work = disk.watch('log', new Promise<void>((resolve) => (finish = resolve)))
  const refused = assert.rejects(disk.unlessStalled(work, 'OUTCOME_UNKNOWN'), {
    code: 'OUTCOME_UNKNOWN',
  })
  await pass(STALL_MS)
  assert.equal(disk.isStalled, false)
  await pass(500)
  assert.equal(disk.isStalled, true)
  await refused
  assert.equal(await disk.unlessStalled(Promise.resolve('from memory')), 'from memory')
  finish()
  await pass(500)
  assert.deepEqual(changes, [true, false])
  assert.equal(hasTimer(), false)
})

test('StallDetector: a pending fsync is not a stall while other fsyncs keep completing', async () => {
  const { disk, changes, pass } = setUp()
  void disk.watch('sync', never())
  for (let round = 0; round < 5; round += 1) {
    await pass(STALL_MS - 500)
    await disk.watch('sync', Promise.resolve())
  }
  assert.deepEqual(changes, [])
})

test('StallDetector: a hung forced write is detected even while cached reads succeed', async () => {
  const { disk, pass } = setUp()
  void disk.watch('sync', never())
  for (let ms = 0; ms <= STALL_MS; ms += 500) {
    await disk.watch('read', Promise.resolve())
    await pass(500)
  }
  assert.equal(disk.isStalled, true)
})
