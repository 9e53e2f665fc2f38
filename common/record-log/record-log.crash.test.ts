import assert from 'node:assert/strict'
import { test } from 'node:test'
import { DiskFull, StorageFailure } from '../disk/storage-errors.ts'
import { type Fault, MemoryDisk, type Operation } from './test/memory-disk.ts'
import { coin, openLog, record, segmentPath } from './test/open-log.ts'

interface Progress {
  /** The records whose append has resolved, and the ones of the append in flight. */
  acknowledged: number
  attempted: number
  /** Records before this number may be deleted. */
  dropped: number
  disk: MemoryDisk
}

/** Appends across several rotations, drops segments twice, closes, reopens and appends again. */
async function life(progress: Progress): Promise<void> {
  const { disk } = progress
  for (let run = 0; run < 2; run++) {
    const { log } = await openLog(disk)
    for (let i = 0; i < 10; i++) {
      const next = log.nextSequence
      progress.attempted = next + 1
      await log.append([record(next, 330), record(next + 1, 130)])
      progress.acknowledged = next + 1
      if (i === 4) await log.tryReserve()
      if (i % 3 !== 2) continue
      progress.dropped = next - 4
      await log.dropBefore(progress.dropped)
    }
    await log.close()
  }
}

const start = (): Progress => ({
  acknowledged: 0,
  attempted: 0,
  dropped: 0,
  disk: new MemoryDisk(),
})

/** Runs `life` with a fault at one operation. */
async function interrupted(index: number, fault: Fault): Promise<Progress & { error: unknown }> {
  const progress = start()
  progress.disk.fault = (operation) => (operation.index === index ? fault : undefined)
  const error = await life(progress).then(
    () => null,
    (reason: unknown) => reason,
  )
  return { ...progress, error }
}

async function countOperations(): Promise<number> {
  const progress = start()
  await life(progress)
  return progress.disk.operations
}

/** What must hold after any crash: a contiguous log with all that was acknowledged, and no more. */
async function check(disk: MemoryDisk, expected: Progress, message: string): Promise<void> {
  const { log, records } = await openLog(disk)
  const last = log.nextSequence - 1
  assert(last === expected.acknowledged || last === expected.attempted, `${message}: ${last}`)
  assert(log.firstSequence <= Math.max(1, expected.dropped), message)
  for (let sequence = log.firstSequence; sequence <= last; sequence++) {
    const length = sequence % 2 === 1 ? 330 : 130
    assert.deepEqual(records.get(sequence), record(sequence, length), message)
  }
  const added = await log.append([record(last + 1, 330), record(last + 2, 130)])
  assert.equal(added.first, last + 1)
  const after = { ...expected, acknowledged: last + 2, attempted: last + 2 }
  const again = await openLog(disk.crash())
  assert.equal(again.log.nextSequence - 1, after.acknowledged, message)
}

test('RecordLog: acknowledged records survive a power cut at any step of opening, segment rotation, segment deletion or closing', async () => {
  const operations = await countOperations()
  assert(operations > 80)
  for (let index = 1; index <= operations; index++) {
    const progress = await interrupted(index, 'crash')
    await check(
      progress.disk.crash(() => false),
      progress,
      `${index}, all unforced lost`,
    )
    await check(
      progress.disk.crash(() => true),
      progress,
      `${index}, all kept`,
    )
    for (let seed = 0; seed < 6; seed++) {
      await check(progress.disk.crash(coin(seed)), progress, `${index}, seed ${seed}`)
    }
  }
})

test('RecordLog: records recovered after a kill in mid-write survive a later power cut', async () => {
  const operations = await countOperations()
  for (let index = 1; index <= operations; index++) {
    const progress = await interrupted(index, 'crash')
    const killed = progress.disk.kill()
    const { records } = await openLog(killed)
    const { records: later } = await openLog(killed.crash())
    assert.deepEqual(later, records, `operation ${index}`)
  }
})

test('RecordLog: acknowledged records survive a second power cut during recovery', async () => {
  const operations = await countOperations()
  for (let index = 1; index <= operations; index += 3) {
    const progress = await interrupted(index, 'crash')
    for (let step = 1; step < 12; step++) {
      const disk = progress.disk.crash(coin(index))
      disk.fault = (operation) => (operation.index === step ? 'crash' : undefined)
      await openLog(disk).catch(() => undefined)
      await check(disk.crash(coin(step)), progress, `operation ${index}, step ${step}`)
    }
  }
})

for (const fault of ['EIO', 'short'] as const) {
  test(`RecordLog: one ${fault} fault at any disk operation loses no acknowledged record, and any resulting error is a StorageFailure`, async () => {
    const operations = await countOperations()
    for (let index = 1; index <= operations; index++) {
      const progress = await interrupted(index, fault)
      const { error, disk } = progress
      if (error !== null) assert(error instanceof StorageFailure, `${index}: ${String(error)}`)
      await check(disk.crash(coin(index)), progress, `operation ${index}`)
    }
  })
}

/** Reads a log, appends to it, cuts the power and reads it again: nothing may be missing. */
async function staysAfterPowerCut(disk: MemoryDisk, message: string): Promise<void> {
  const { log, records } = await openLog(disk)
  const next = log.nextSequence
  await log.append([record(next, 40)])
  const { records: later } = await openLog(disk.crash())
  assert.deepEqual(later, new Map([...records, [next, record(next, 40)]]), message)
}

for (const evicts of [false, true]) {
  const cache = evicts ? 'the cache has lost' : 'the cache still holds'
  test(`RecordLog: records recovered after a failed write survive a later power cut, when ${cache} the bytes of that write`, async () => {
    const operations = await countOperations()
    let readOnly = 0
    for (let index = 1; index <= operations; index++) {
      const { disk } = await interrupted(index, 'EIO')
      const restarted = disk.kill(() => evicts)
      if (restarted.isReadOnly) {
        readOnly++
        await assert.rejects(openLog(restarted), { code: 'STORAGE_FAILURE' })
        await staysAfterPowerCut(restarted.crash(), `operation ${index}`)
      } else await staysAfterPowerCut(restarted, `operation ${index}`)
    }
    assert(readOnly > 5, 'a directory that cannot be forced')
  })
}

test('RecordLog: if recovery from a failed write itself fails or crashes, the next recovery succeeds and its records are durable', async () => {
  const operations = await countOperations()
  for (let index = 1; index <= operations; index += 3) {
    for (let step = 1; step < 12; step++) {
      for (const fault of ['EIO', 'crash'] as const) {
        const { disk } = await interrupted(index, 'EIO')
        const second = disk.kill()
        second.fault = (operation) => (operation.index === step ? fault : undefined)
        await openLog(second).catch(() => undefined)
        const third = second.isReadOnly ? second.crash(coin(step)) : second.kill()
        await staysAfterPowerCut(third, `operation ${index}, ${fault} at step ${step}`)
      }
    }
  }
})

const isAppend = ({ name, path }: Operation): boolean => name === 'write' && path.endsWith('.log')

test('RecordLog: after one EIO while a batch is written, the log writes nothing any more', async () => {
  const disk = new MemoryDisk()
  const { log } = await openLog(disk)
  await log.append([record(1, 20)])
  await log.tryReserve()
  let faults = 0
  disk.fault = (operation) => (isAppend(operation) && faults++ === 0 ? 'EIO' : undefined)
  const failed = log.append([record(2, 20)])
  await assert.rejects(failed, { code: 'STORAGE_FAILURE' })
  assert.equal(log.nextSequence, 2)
  assert(log.failure instanceof StorageFailure)
  const before = disk.operations
  await assert.rejects(log.append([record(2, 20)]), { code: 'STORAGE_FAILURE' })
  await assert.rejects(log.dropBefore(2), { code: 'STORAGE_FAILURE' })
  await log.close()
  assert.equal(disk.operations, before) // no retry, not even a close marker
  assert.equal(disk.openFiles, 0)
  const { records } = await openLog(disk.crash())
  assert.deepEqual(records, new Map([[1, record(1, 20)]]))
})

test('RecordLog: if the OS writes only part of a buffer, append writes the remainder, and the record is stored intact', async () => {
  const disk = new MemoryDisk()
  const { log } = await openLog(disk)
  let faults = 0
  disk.fault = (operation) => (isAppend(operation) && faults++ < 3 ? 'short' : undefined)
  await log.append([record(1, 900)])
  assert(faults > 3)
  const { records } = await openLog(disk.crash())
  assert.deepEqual(records, new Map([[1, record(1, 900)]]))
})

/** Every write needs new space. The first part of a batch still finds some, the second does not. */
function fullForAppends(): (operation: Operation) => Fault {
  let writes = 0
  return (operation) => {
    if (!isAppend(operation)) return undefined
    writes++
    return writes % 2 === 1 ? 'short' : 'ENOSPC'
  }
}

test('RecordLog: if the disk fills up in mid-append, the preallocated spare segment is deleted so that the append can finish', async () => {
  for (let seed = 0; seed < 40; seed++) {
    const disk = new MemoryDisk()
    const { log } = await openLog(disk)
    await log.append([record(1, 20)])
    await log.tryReserve()
    const isFull = fullForAppends()
    const hasSpare = () => disk.paths.some((path) => path.endsWith('spare.tmp'))
    disk.fault = (operation) => (hasSpare() ? isFull(operation) : undefined)
    await log.append([record(2, 700)])
    assert.equal(hasSpare(), false)
    disk.fault = isFull
    for (let i = 0; i < 2; i++) await assert.rejects(log.append([record(99, 800)]), DiskFull)
    const expected = [record(1, 20), record(2, 700)]
    const stopped = await openLog(disk.crash(coin(seed)))
    assert.deepEqual([...stopped.records.values()], expected)
    disk.fault = () => undefined
    await log.append([record(3, 100)])
    const { records } = await openLog(disk.crash(coin(seed)))
    assert.deepEqual([...records.values()], [...expected, record(3, 100)])
  }
})

test('RecordLog: after an I/O error while preallocating the next segment in the background, further appends fail', async () => {
  const disk = new MemoryDisk()
  const { log } = await openLog(disk)
  await log.tryReserve()
  disk.fault = ({ name, path }) => (name === 'sync' && path.endsWith('.tmp') ? 'EIO' : undefined)
  for (let i = 1; i <= 4; i++) await log.append([record(i, 450)]).catch(() => undefined)
  await log.tryReserve().catch(() => undefined)
  await assert.rejects(log.append([record(9, 1)]), { code: 'STORAGE_FAILURE' })
  await assert.rejects(log.tryReserve(), { code: 'STORAGE_FAILURE' })
})

test('RecordLog: on a full disk an append is refused before it writes anything, and works again when there is space', async () => {
  const disk = new MemoryDisk()
  disk.limit = 2048 * 2 + 100
  const { log } = await openLog(disk)
  assert.equal(await log.tryReserve(), true)
  assert.equal(log.hasReserve(10_000), true)
  const written: Buffer[] = []
  const append = async (bytes: Buffer): Promise<void> => {
    await log.append([bytes])
    written.push(bytes)
  }
  while (log.hasReserve(500)) await append(record(log.nextSequence, 450)) // also uses the spare
  assert.equal(await log.tryReserve(), false)
  assert.deepEqual(disk.paths, [segmentPath(1), segmentPath(2)]) // its attempt was cleaned up
  const image = disk.clone()
  for (let i = 0; i < 2; i++) {
    await assert.rejects(log.append([record(99, 1000)]), DiskFull)
    assert.equal(log.failure, null)
  }
  for (const path of disk.paths) assert.deepEqual(disk.bytes(path), image.bytes(path))
  const left = log.bytesLeft()
  assert(left > 32 && left < 1000)
  await append(record(100, left - 64)) // what fits is still taken
  disk.limit = 2048 * 3
  assert.equal(await log.tryReserve(), true)
  assert.equal(log.hasReserve(500), true)
  await append(record(101, 1000))
  await log.close()
  assert.equal(disk.openFiles, 0)
  const { records } = await openLog(disk)
  assert.deepEqual([...records.values()], written)
})

test('RecordLog: on a full disk, dropping old segments lets appends resume', async () => {
  const disk = new MemoryDisk()
  disk.limit = 2048 * 3
  const { log } = await openLog(disk)
  for (let i = 1; i <= 40; i++) {
    await log.tryReserve()
    await log.append([record(i, 450)])
    await log.dropBefore(i - 1)
  }
  assert.equal(log.nextSequence, 41)
})

test('RecordLog: creating a log on a full disk fails and leaves no files', async () => {
  const disk = new MemoryDisk()
  disk.limit = 1000
  await assert.rejects(openLog(disk), DiskFull)
  assert.deepEqual([disk.paths, disk.openFiles], [[], 0])
  disk.limit = 5000
  const { log } = await openLog(disk)
  assert.equal(log.nextSequence, 1)
})
