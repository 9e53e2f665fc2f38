import assert from 'node:assert/strict'
import { test } from 'node:test'
import { createLogger } from '../../../common/process/logger.ts'
import { eventually } from '../../../test/support/child.ts'
import { DiskSpaceMonitor } from './disk-space-monitor.ts'

test('DiskSpaceMonitor detects a full disk, and detects when space is freed', async () => {
  const lines: string[] = []
  const destination = { write: (line: string) => lines.push(line) }
  const { log } = createLogger({ node: '1', level: 'info', format: 'pretty', destination })
  let room = true
  const storage = {
    waitsForSpace: false,
    hasReserve: () => room,
    tryReserve: async () => room,
  }
  const guard = new DiskSpaceMonitor(storage, log, assert.ifError)
  const ticks = setInterval(() => guard.ticked(), 50)
  try {
    room = false
    await eventually('it is full', () => guard.isFull)
    room = true
    await eventually('it has room', () => !guard.isFull)
  } finally {
    clearInterval(ticks)
  }
  assert.match(lines[0] ?? '', /ERROR the disk is full: no writes are taken/)
  assert.match(lines[1] ?? '', /INFO {2}the disk has room again/)
})

test('on a nearly full disk, concurrent writes that would together use up the reserved free space fail with DISK_FULL', async () => {
  const { log } = createLogger({ node: '1', level: 'silent', format: 'json' })
  let room = Number.POSITIVE_INFINITY
  let looks = 0
  const storage = {
    waitsForSpace: false,
    hasReserve: (bytes: number) => room >= bytes,
    tryReserve: async () => {
      looks += 1
      return false
    },
  }
  const guard = new DiskSpaceMonitor(storage, log, assert.ifError)
  const settle: (() => void)[] = []
  const write = () => guard.admit(100_000, () => new Promise<void>((done) => settle.push(done)))
  const ample = write()
  room = 2 * 1024 * 1024
  const ended = Promise.allSettled(Array.from({ length: 20 }, write))
  await eventually('it is full', () => guard.isFull)
  assert.equal(settle.length, 1 + 10, 'ten of them leave a mebibyte')
  for (const done of settle) done()
  await ample
  const refused = (await ended).filter((each) => each.status === 'rejected')
  assert.deepEqual([...new Set(refused.map(({ reason }) => reason.code))], ['DISK_FULL'])
  assert.equal(refused.length, 10)
  assert(looks > 0, 'it tried to make room first')
})
