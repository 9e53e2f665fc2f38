import assert from 'node:assert/strict'
import { test } from 'node:test'
import { MemoryDisk } from './memory-disk.ts'

test('MemoryDisk: after a failed fsync, a crash can lose the bytes appended to the file', async () => {
  const disk = new MemoryDisk()
  disk.put('/log', Buffer.alloc(100, 1))
  const fd = await disk.open('/log', 'update')
  await disk.write(fd, Buffer.alloc(2_000, 2), 100)
  disk.fault = () => 'EIO'
  await assert.rejects(disk.sync(fd), /EIO/)

  const left = disk.kill(() => true).bytes('/log')
  assert.deepEqual(left, Buffer.concat([Buffer.alloc(100, 1), Buffer.alloc(2_000)]))
})
