import assert from 'node:assert/strict'
import { test } from 'node:test'
import { systemClock } from '../../../common/clock.ts'
import { StallDetector } from '../../../common/disk/stall-detector.ts'
import type { BlobStore } from './blob-store.ts'
import { readPicture } from './reading.ts'

test('if the client disconnects while a large picture’s checksum is being verified, reading stops and the file is closed', async () => {
  const seen = { reads: 0, closed: false }
  const file = {
    read: async (_buffer: Buffer, _offset: number, bytesRead: number) => {
      seen.reads += 1
      return { bytesRead }
    },
    close: async () => {
      seen.closed = true
    },
  }
  const blobs = {
    read: async () => file,
    disk: new StallDetector(systemClock),
  } as unknown as BlobStore
  const picture = { blob: 'b', size: 32 * 1024 * 1024, sha256: '', likes: 0, uploadTime: 0 }
  const find = async () => picture
  const chunks = readPicture(blobs, 'a.png', find, () => seen.reads >= 2)
  await assert.rejects(chunks.next(), { code: 'CALLER_GONE' })
  assert.deepEqual(seen, { reads: 2, closed: true })
})
