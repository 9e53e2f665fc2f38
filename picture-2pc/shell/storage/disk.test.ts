import assert from 'node:assert/strict'
import { test } from 'node:test'
import { MemoryDisk } from '../../../common/record-log/test/memory-disk.ts'
import { openDisk } from './disk.ts'
import { WriteAheadLog } from './write-ahead-log.ts'

type Note = { readonly type: 'start' | 'note' }

function open(disk: MemoryDisk, node = 'a') {
  const options = { fileSystem: disk, segmentBytes: 4096 }
  const kinds = { start: true, note: true } as const
  const wal = () => WriteAheadLog.open<Note, null>('/data', options)
  return openDisk<Note, null>('/data', node, kinds, wal, disk)
}

/** A first start, up to the moment when others can reach the node. */
async function begin(disk: MemoryDisk): Promise<void> {
  const { wal, markBootstrapped: begun } = await open(disk)
  await wal.append([{ type: 'start' }])
  await begun()
}

test('openDisk: a first start that is killed at any step can be repeated', async () => {
  const whole = new MemoryDisk()
  await begin(whole)
  assert(whole.operations > 10)
  for (let step = 1; step <= whole.operations; step += 1) {
    const disk = new MemoryDisk()
    disk.fault = ({ index }) => (index >= step ? 'crash' : undefined)
    await begin(disk).catch(() => undefined)
    for (const restarted of [disk.crash(), disk.kill(() => true)]) {
      await begin(restarted)
      const { records } = await open(restarted)
      assert.equal(records.at(-1)?.type, 'start', `killed at step ${step}`)
    }
  }
})

test('a 2PC node’s first start succeeds even if the disk fills up right after its write-ahead log is created', async () => {
  const disk = new MemoryDisk()
  const { wal, markBootstrapped: begun } = await open(disk)
  await wal.append([{ type: 'start' }])
  disk.fault = () => 'ENOSPC'
  await begun()
  disk.fault = () => undefined
  assert.equal((await open(disk)).records.length, 1)
})

test('openDisk: a data directory written by another node or by a newer build is refused with an error that says so', async () => {
  const disk = new MemoryDisk()
  await begin(disk)
  await assert.rejects(open(disk, 'b'), { name: 'ConfigError', message: /belongs to a/ })
  const { wal } = await open(disk)
  await wal.append([{ type: 'later' as 'note' }])
  const newer = { name: 'ConfigError', message: /written by a newer build.*the kind later/ }
  await assert.rejects(open(disk), newer)
})

test('openDisk: a disk that has lost its log is not taken for a new one', async () => {
  const disk = new MemoryDisk()
  await begin(disk)
  for (const path of disk.paths) if (path.endsWith('.log')) await disk.remove(path)
  await assert.rejects(open(disk), { name: 'CorruptLog', message: /its log is gone/ })
})

test('openDisk fails if the log has an operation that only a newer build knows', async () => {
  const disk = new MemoryDisk()
  const { wal } = await open(disk)
  await wal.append([{ type: 'note', transaction: { operation: { kind: 'future' } } } as Note])
  await assert.rejects(open(disk), { name: 'ConfigError', message: /newer build.*the kind future/ })
})

test('openDisk: a Raft node’s data directory is refused, not mistaken for an empty one', async () => {
  const disk = new MemoryDisk()
  disk.put('/data/current', Buffer.from('data-1\n'))
  await assert.rejects(open(disk), { name: 'ConfigError', message: /belongs to a music node/ })
})
