import assert from 'node:assert/strict'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { type FileSystem, nodeFileSystem } from '../disk/file-system.ts'
import { DiskFull } from '../disk/storage-errors.ts'
import { RecordLog } from './record-log.ts'
import { MemoryDisk } from './test/memory-disk.ts'

/** The file system of this machine, but every rename takes a while. */
const slowRename: FileSystem = {
  ...nodeFileSystem,
  rename: async (from, to) => {
    await new Promise((resolve) => setTimeout(resolve, 20))
    await nodeFileSystem.rename(from, to)
  },
}

test('RecordLog: preallocating the next segment file concurrently with segment rotation loses no records', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'record-log-'))
  try {
    const open = (seen: string[]) =>
      RecordLog.open({
        directory,
        segmentBytes: 4096,
        fileSystem: slowRename,
        onRecord: (_, record) => seen.push(Buffer.from(record).toString()),
      })
    const log = await open([])
    const written: string[] = []
    // What a process does once a second, at every moment of every rotation.
    const reserving = setInterval(() => void log.tryReserve().catch(() => undefined), 1).unref()
    for (let number = 0; number < 60; number += 1) {
      const record = `record ${number} `.padEnd(700, '.')
      await log.append([Buffer.from(record)])
      written.push(record)
    }
    clearInterval(reserving)
    assert.equal(log.failure, null)
    await log.close()
    const seen: string[] = []
    await (await open(seen)).close()
    assert.deepEqual(seen, written)
  } finally {
    await rm(directory, { recursive: true, force: true })
  }
})

test('RecordLog: running out of disk space at any write at worst fails appends with DiskFull; the log stays usable and intact', async () => {
  // The disk is full for a while, from every step on.
  for (let from = 1; from < 90; from += 1) {
    const disk = new MemoryDisk()
    const open = (seen: string[]) =>
      RecordLog.open({
        directory: '/log',
        segmentBytes: 2048,
        fileSystem: disk,
        onRecord: (_, record) => seen.push(Buffer.from(record).toString()),
      })
    const log = await open([])
    let writes = 0
    disk.fault = ({ name }) => {
      if (name === 'write') writes += 1
      return name === 'write' && writes >= from && writes < from + 8 ? 'ENOSPC' : undefined
    }
    const written: string[] = []
    for (let number = 0; number < 12; number += 1) {
      // Small ones too, which fit where a large one did not.
      const record = `record ${number} `.padEnd(number % 3 === 0 ? 900 : 100, '.')
      for (let isWritten = false; !isWritten; ) {
        isWritten = await log.append([Buffer.from(record)]).then(
          () => true,
          (error: unknown) => {
            assert(error instanceof DiskFull, `full from write ${from}: ${error}`)
            return false
          },
        )
        if (!isWritten && number % 2 === 0) break // the caller gives up
        if (isWritten) written.push(record)
      }
    }
    await log.close()
    disk.fault = () => undefined
    const seen: string[] = []
    await (await open(seen)).close()
    assert.deepEqual(seen, written, `full from write ${from}`)
  }
})
