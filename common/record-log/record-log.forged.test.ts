import assert from 'node:assert/strict'
import { crc32c } from '@node-rs/crc32'
import fc from 'fast-check'
import { testDecoder } from '../../test/support/decoder.ts'
import { CorruptLog } from '../disk/storage-errors.ts'
import { frameEnd, MARKER_BYTES, readHeader } from './frame.ts'
import { decodeSegmentHeader, MAX_SEGMENT_BYTES, SEGMENT_HEADER_BYTES } from './segment.ts'
import { MemoryDisk } from './test/memory-disk.ts'
import { openLog, record, SEGMENT_BYTES, segmentPath } from './test/open-log.ts'

/** The segments of a log, one behind the other. */
async function written(): Promise<Buffer> {
  const disk = new MemoryDisk()
  const { log } = await openLog(disk)
  for (let number = 1; number <= 8; number += 1) await log.append([record(number, 60 * number)])
  await log.close()
  return Buffer.concat([1, 2].map((number) => disk.bytes(segmentPath(number))))
}

function diskOf(bytes: Buffer): MemoryDisk {
  const disk = new MemoryDisk()
  disk.put(segmentPath(1), bytes.subarray(0, SEGMENT_BYTES))
  if (bytes.length > SEGMENT_BYTES) disk.put(segmentPath(2), bytes.subarray(SEGMENT_BYTES))
  return disk
}

/** Gives each header and each frame a checksum that fits. */
function mend(damaged: Buffer): Buffer {
  const bytes = Buffer.from(damaged)
  for (let from = 0; from + SEGMENT_HEADER_BYTES <= bytes.length; from += SEGMENT_BYTES) {
    const segment = bytes.subarray(from, from + SEGMENT_BYTES)
    mendHeader(segment)
    const header = decodeSegmentHeader(segment, 'a segment')
    if (header === null) continue
    for (let at = MARKER_BYTES; at + MARKER_BYTES <= segment.length; ) {
      const body = segment.subarray(at + 32, at + 32 + segment.readUInt32LE(at))
      segment.writeUInt32LE(crc32c(body, header.key.salt), at + 20)
      segment.writeUInt32LE(crc32c(segment.subarray(at, at + 24), header.key.salt), at + 24)
      const frame = readHeader(segment, header.key, at)
      if (frame === null) break
      at = frameEnd(frame)
    }
  }
  return bytes
}

function mendHeader(segment: Buffer): void {
  segment.write('RECLOG\r\n', 0, 'latin1')
  segment.writeUInt32LE(1, 8)
  // A large segment is as good as a small one, and takes long to be filled up.
  const capacity = segment.readUInt32LE(12)
  if (capacity <= MAX_SEGMENT_BYTES) segment.writeUInt32LE(capacity % (1 << 20), 12)
  segment.writeUInt32LE(crc32c(segment.subarray(0, 60)), 60)
}

testDecoder('a record log, whatever its headers say', {
  valid: fc.constant(await written()),
  decode: async (bytes) => {
    const disk = diskOf(bytes)
    const { log, records } = await openLog(disk)
    const { first } = await log.append([record(99, 20)])
    await log.close()
    const again = await openLog(disk)
    await again.log.close()
    assert.deepEqual(again.records, new Map(records).set(first, record(99, 20)))
    return records
  },
  refusals: [CorruptLog],
  mend,
  once: [
    // 4 GiB were allocated, and written as zeros to the disk, because the header said so.
    Buffer.from(
      '5245434c4f470d0a01000000000800ffc311fc92f08405cd6fbd8b371b997c55010000000000000001000000000000000000000000000000000000008cdfd84e',
      'hex',
    ),
  ],
})
