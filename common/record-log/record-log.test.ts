import assert from 'node:assert/strict'
import { mkdtemp, readdir, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { crc32c } from '@node-rs/crc32'
import fc from 'fast-check'
import { RecordLog } from './record-log.ts'
import { SEGMENT_HEADER_BYTES } from './segment.ts'
import { MemoryDisk } from './test/memory-disk.ts'
import { openLog, record, SEGMENT_BYTES, segmentPath } from './test/open-log.ts'

test('RecordLog: random batches of records are read back unchanged across segment rotations and restarts', async () => {
  const batches = fc.array(
    fc.array(fc.uint8Array({ maxLength: 300 }), { minLength: 1, maxLength: 5 }),
    { maxLength: 12 },
  )
  await fc.assert(
    fc.asyncProperty(fc.array(batches, { maxLength: 4 }), fc.boolean(), async (runs, cleanly) => {
      let disk = new MemoryDisk()
      const expected: Buffer[] = []
      for (const run of runs) {
        const { log, records } = await openLog(disk)
        assert.deepEqual([...records.values()], expected)
        for (const batch of run) {
          const first = log.nextSequence
          const range = await log.append(batch)
          expected.push(...batch.map((record) => Buffer.from(record)))
          assert.deepEqual(range, { first, last: expected.length })
        }
        if (cleanly) await log.close()
        disk = cleanly ? disk : disk.crash()
      }
      assert.deepEqual([...(await openLog(disk)).records.values()], expected)
    }),
    { numRuns: 60 },
  )
})

test('RecordLog: acknowledged records survive a power cut where a renamed segment must be opened again', async () => {
  const disk = Object.assign(new MemoryDisk(), { isHiddenByRename: async () => true })
  const { log } = await openLog(disk)
  const expected: Buffer[] = []
  for (const number of [1, 2]) {
    const bytes = record(number, SEGMENT_BYTES / 2)
    await log.append([bytes])
    expected.push(bytes)
    assert(disk.paths.includes(segmentPath(number)), 'each record begins a segment')
    assert.deepEqual([...(await openLog(disk.crash())).records.values()], expected)
  }
  await log.close()
  assert.equal(disk.openFiles, 0)
})

test('RecordLog: a new log can start at a given sequence number, and numbering continues after reopening', async () => {
  const disk = new MemoryDisk()
  const { log } = await openLog(disk, { firstSequence: 1000 })
  assert.deepEqual([log.firstSequence, log.nextSequence], [1000, 1000])
  assert.deepEqual(await log.append([record(1, 10), record(2, 10)]), { first: 1000, last: 1001 })
  await log.close()
  const { log: again } = await openLog(disk) // the option counts only for a new log
  assert.deepEqual([again.firstSequence, again.nextSequence], [1000, 1002])
})

test('RecordLog: dropBefore deletes whole segments, oldest first, never the one in use', async () => {
  const disk = new MemoryDisk()
  const { log } = await openLog(disk)
  for (let i = 1; i <= 10; i++) await log.append([record(i, 450)]) // three to a segment
  const segments = (): string[] => disk.paths.filter((path) => path.endsWith('.log'))
  assert.equal(segments().length, 4)
  await log.dropBefore(6)
  assert.deepEqual([log.firstSequence, segments().length], [4, 3])
  await log.dropBefore(7)
  assert.deepEqual([log.firstSequence, segments()[0]], [7, segmentPath(3)])
  const before = log.sizeInBytes
  await Promise.all([log.dropBefore(100), log.dropBefore(100), log.append([record(11, 10)])])
  assert.deepEqual(segments(), [segmentPath(4)])
  assert(log.sizeInBytes < before)
  const { records } = await openLog(disk.crash())
  assert.deepEqual([...records.keys()], [10, 11])
})

test('RecordLog: sequence numbers do not start over if all records are deleted and only an empty segment file remains', async () => {
  const disk = new MemoryDisk()
  const { log } = await openLog(disk)
  for (let i = 1; i <= 3; i++) await log.append([record(i, 450)])
  await log.tryReserve()
  let writes = 0 // header of the new segment, seal, then the batch: lose that
  disk.fault = ({ name, path }) =>
    name === 'write' && path.endsWith('.log') && ++writes === 2 ? 'crash' : undefined
  await assert.rejects(log.append([record(4, 450)]))
  const after = disk.crash()
  const { log: again } = await openLog(after)
  await again.dropBefore(100)
  assert.deepEqual([again.firstSequence, again.nextSequence], [4, 4])
  assert.deepEqual((await openLog(after.crash())).log.nextSequence, 4)
})

test('RecordLog: a batch of exactly the maximum size is appended; one a byte larger is rejected and leaves the log unchanged', async () => {
  const disk = new MemoryDisk()
  const { log } = await openLog(disk)
  const largest = log.maxBatchBytes - 4
  for (const length of [largest, largest - 1, 0, largest]) await log.append([Buffer.alloc(length)])
  const refused = log.append([Buffer.alloc(largest + 1)])
  await assert.rejects(refused, { code: 'BATCH_TOO_LARGE' })
  assert.equal(log.nextSequence, 5)
  await log.append([record(5, 10)])
  await log.close()
  const { records } = await openLog(disk)
  assert.deepEqual(
    [...records.values()].map((each) => each.byteLength),
    [largest, largest - 1, 0, largest, 10],
  )
})

test('RecordLog: records of every size near the segment boundary survive reopening', async () => {
  for (let first = 1500; first <= SEGMENT_BYTES - 64 - 128 - 40; first += 3) {
    const disk = new MemoryDisk()
    const { log } = await openLog(disk)
    await log.append([record(1, first)])
    await log.append([record(2, 60)])
    await log.close()
    const { log: again, records } = await openLog(disk)
    assert.deepEqual([...records.values()], [record(1, first), record(2, 60)])
    await again.append([record(3, 100)])
    await again.close()
    assert.equal((await openLog(disk)).records.size, 3)
  }
})

test('RecordLog: repeatedly opening and closing the log without appending does not make it grow', async () => {
  const disk = new MemoryDisk()
  const sizes = new Set<number>()
  for (let i = 0; i < 100; i++) {
    const { log } = await openLog(disk)
    if (i === 0) await log.append([record(1, 10)])
    await log.close()
    sizes.add(log.sizeInBytes)
  }
  assert.equal(sizes.size, 1)
})

test('RecordLog: records survive many open-write-close cycles across segment boundaries', async () => {
  const disk = new MemoryDisk()
  for (let i = 1; i <= 60; i++) {
    const { log, records } = await openLog(disk)
    assert.equal(records.size, i - 1)
    await log.append([record(i, 10 + i)])
    await log.close()
  }
  assert(disk.paths.length > 3)
})

test('RecordLog: the size of segments may be changed between starts', async () => {
  const disk = new MemoryDisk()
  for (const [i, segmentBytes] of [2048, 8192, 1024, 4000].entries()) {
    const { log } = await openLog(disk, { segmentBytes })
    for (let j = 0; j < 9; j++) await log.append([record(i * 9 + j, 700)])
    await log.close()
  }
  const { records } = await openLog(disk)
  assert.deepEqual(
    [...records.values()].map((each) => each.readUInt32LE(0)),
    Array.from({ length: 36 }, (_, i) => i),
  )
})

test('RecordLog: appending a batch costs one forced write', async () => {
  const disk = new MemoryDisk()
  const { log } = await openLog(disk, { segmentBytes: 1 << 16 })
  await log.tryReserve()
  const before = disk.operations
  await log.append(Array.from({ length: 100 }, (_, i) => record(i, 50)))
  assert.deepEqual([log.forcedWrites, disk.operations - before], [1, 1])
})

test('RecordLog: append fails as a caller error during another append, or after close', async () => {
  const { log } = await openLog(new MemoryDisk())
  const first = log.append([record(1, 10)])
  await assert.rejects(log.append([record(2, 10)]), { code: 'ERR_ASSERTION' })
  await first
  await log.close()
  await log.close()
  await assert.rejects(log.append([record(2, 10)]), { code: 'ERR_ASSERTION' })
})

test('RecordLog: records survive three starts on the real file system', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'record-log-'))
  try {
    for (let run = 0; run < 3; run++) {
      let replayed = 0
      const onRecord = (sequence: number, bytes: Uint8Array): void => {
        assert.deepEqual(Buffer.from(bytes), record(sequence, 300))
        replayed++
      }
      await using log = await RecordLog.open({ directory, segmentBytes: 8192, onRecord })
      assert.equal(replayed, run * 60)
      for (let i = 0; i < 60; i++) await log.append([record(log.nextSequence, 300)])
    }
    const names = await readdir(directory)
    assert(names.filter((name) => name.endsWith('.log')).length > 6)
  } finally {
    await rm(directory, { recursive: true })
  }
})

test('RecordLog: ten thousand records are replayed on reopening', async () => {
  const disk = new MemoryDisk()
  const { log } = await openLog(disk, { segmentBytes: 1 << 18 })
  for (let i = 0; i < 100; i++) {
    await log.append(Array.from({ length: 100 }, (_, j) => record(i * 100 + j + 1, 160)))
  }
  const { records } = await openLog(disk.crash())
  assert.equal(records.size, 10_000)
  assert.deepEqual(records.get(10_000), record(10_000, 160))
})

test('RecordLog: a log with a newer format version is rejected as written by a newer build, not as corrupt', async () => {
  const disk = new MemoryDisk()
  const { log } = await openLog(disk)
  await log.append([record(1, 20)])
  await log.close()
  const header = disk.bytes(segmentPath(1))
  header.writeUInt32LE(2, 8)
  const end = SEGMENT_HEADER_BYTES - 4
  header.writeUInt32LE(crc32c(header.subarray(0, end)), end)
  const before = Buffer.from(header)
  const refused = { name: 'ConfigError', message: /newer build, nothing was changed/ }
  await assert.rejects(openLog(disk), refused)
  assert.deepEqual(disk.bytes(segmentPath(1)), before)
})
