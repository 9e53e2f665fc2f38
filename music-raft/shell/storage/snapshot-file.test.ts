import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { CorruptLog, DiskFull } from '../../../common/disk/storage-errors.ts'
import { MemoryDisk, systemError } from '../../../common/record-log/test/memory-disk.ts'
import { SnapshotFile } from './snapshot-file.ts'
import { metadata } from './test/build.ts'

const FOLDER = '/disk'
const PATH = `${FOLDER}/snapshot`

async function bytesOf(chunks: AsyncIterable<Uint8Array>): Promise<Buffer> {
  const all: Uint8Array[] = []
  for await (const piece of chunks) all.push(piece)
  return Buffer.concat(all)
}

/** A disk with a snapshot of these bytes, up to `index`. */
async function diskWith(index: number, bytes: Uint8Array) {
  const disk = new MemoryDisk()
  const file = await SnapshotFile.open(FOLDER, disk)
  const snapshot = await file.write(metadata(index, Buffer.of()), [bytes])
  await file.install(snapshot)
  return { disk, file, snapshot }
}

describe('the snapshot file', () => {
  test('after a crash, a snapshot that was written but not yet made current is ignored, and the previous one is read back', async () => {
    const bytes = Buffer.alloc(200_000, 9)
    const { disk, file } = await diskWith(9, bytes)
    await file.write(metadata(12, Buffer.of()), [Buffer.of(1)])
    const again = await SnapshotFile.open(FOLDER, disk.crash())
    assert.deepEqual(again.current, metadata(9, bytes))
    assert.deepEqual(await bytesOf(again.read()), bytes)
    await again.removeTemporaryFiles()
    assert.equal((await disk.list(FOLDER)).length, 2)
    const left = await SnapshotFile.open(FOLDER, disk.kill())
    await left.removeTemporaryFiles()
  })

  test('a power cut at any step leaves the complete old or new snapshot', async () => {
    const [old, young] = [Buffer.alloc(3000, 1), Buffer.alloc(5000, 2)]
    const seen = new Set<number>()
    for (let at = 1, isOver = false; !isOver; at += 1) {
      const { disk } = await diskWith(5, old)
      const file = await SnapshotFile.open(FOLDER, disk)
      let steps = 0
      disk.fault = () => {
        steps += 1
        return steps >= at ? 'crash' : undefined
      }
      isOver = await file
        .write(metadata(9, Buffer.of()), [young.subarray(0, 2000), young.subarray(2000)])
        .then((snapshot) => file.install(snapshot))
        .then(
          () => true,
          () => false,
        )
      const found = await SnapshotFile.open(FOLDER, disk.crash())
      const index = found.current?.lastIncludedIndex ?? 0
      assert.deepEqual(await bytesOf(found.read()), index === 9 ? young : old, `step ${at}`)
      if (isOver) assert.equal(index, 9)
      seen.add(index)
    }
    assert.deepEqual([...seen], [5, 9])
  })

  test('an open snapshot stays readable when a newer one replaces it', async () => {
    const bytes = Buffer.alloc(1000, 3)
    const { file, snapshot } = await diskWith(5, bytes)
    const [reading, sending] = [file.read(), await file.openChecked(snapshot)]
    await file.install(await file.write(metadata(9, Buffer.of()), [Buffer.of(1)]))
    assert.deepEqual(await bytesOf(reading), bytes)
    assert(sending !== null)
    assert.deepEqual(await bytesOf(sending.chunks), bytes)
    await sending.close()
    assert.equal(await file.openChecked(snapshot), null)
  })

  test('SnapshotFile: any flipped bit is detected before the snapshot is sent to a peer', async () => {
    const { disk } = await diskWith(5, Buffer.from('the state of the queue'))
    const { length } = disk.bytes(PATH)
    for (let at = 0; at < length; at += 1) {
      const damaged = disk.clone()
      const bytes = damaged.bytes(PATH)
      bytes[at] = (bytes[at] ?? 0) ^ 1
      await assert.rejects(async () => {
        const file = await SnapshotFile.open(FOLDER, damaged)
        assert(file.current !== null)
        await file.openChecked(file.current)
      }, CorruptLog)
      assert.equal(damaged.openFiles, 0)
    }
    disk.put(PATH, disk.bytes(PATH).subarray(0, length - 1))
    await assert.rejects(bytesOf((await SnapshotFile.open(FOLDER, disk)).read()), CorruptLog)
  })

  test('installing a snapshot deletes the file of an older one that was written but never installed', async () => {
    const { disk, file } = await diskWith(5, Buffer.of(1))
    await file.write(metadata(7, Buffer.of()), [Buffer.of(2)])
    await file.install(await file.write(metadata(9, Buffer.of()), [Buffer.of(3)]))
    assert.deepEqual(disk.paths, [PATH])
  })

  test('a received snapshot that does not match its metadata is dropped', async () => {
    const { disk, file } = await diskWith(5, Buffer.of(1))
    const announced = metadata(9, Buffer.of(1, 2, 3))
    const chunks = async function* () {
      yield Buffer.of(1, 2, 4)
    }
    assert.equal(await file.receive(announced, chunks()), null)
    const broken = async function* () {
      yield Buffer.of(1, 2)
      throw new Error('the sender is gone')
    }
    await assert.rejects(file.receive(announced, broken()), /the sender is gone/)
    assert.deepEqual(disk.paths, [PATH])
    assert.equal(disk.openFiles, 0)
  })

  test('SnapshotFile: a write that runs out of space throws DiskFull, and leaves only the previous snapshot on disk', async () => {
    const { disk, file } = await diskWith(5, Buffer.alloc(1000, 1))
    disk.limit = 2000
    const write = () => file.write(metadata(9, Buffer.of()), [Buffer.alloc(5000, 2)])
    await assert.rejects(write(), DiskFull)
    assert.deepEqual(disk.paths, [PATH])
    disk.limit = Number.POSITIVE_INFINITY
    await file.install(await write())
    assert.equal(file.current?.lastIncludedIndex, 9)
  })

  test('a snapshot is written completely despite short writes', async () => {
    const disk = new MemoryDisk()
    const write = disk.write.bind(disk)
    disk.write = (fd, bytes, position) => write(fd, bytes.subarray(0, 7), position)
    const file = await SnapshotFile.open(FOLDER, disk)
    const bytes = Buffer.from('a state that is longer than one write')
    await file.install(await file.write(metadata(5, Buffer.of()), [bytes]))
    assert.deepEqual(await bytesOf(file.read()), bytes)
    disk.write = async () => {
      throw systemError('EIO')
    }
    await assert.rejects(file.write(metadata(6, Buffer.of()), [bytes]), {
      code: 'STORAGE_FAILURE',
    })
  })
})
