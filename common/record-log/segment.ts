import { randomBytes } from 'node:crypto'
import { crc32c } from '@node-rs/crc32'
import { type FileSystem, writeAll } from '../disk/file-system.ts'
import { newerBuildError, StorageFailure } from '../disk/storage-errors.ts'
import { MARKER_BYTES, SECTOR_BYTES, type SegmentKey, segmentKey } from './frame.ts'

/**
 * A segment is a file of fixed size: a header of 64 bytes, then frames, then zeros to the end. Its name is the number
 * of the segment with 20 digits, and `.log`. The numbers begin with 1 and have no gaps. A file gets this name only when
 * its zeros and its header are durable.
 */
export const SEGMENT_HEADER_BYTES = 64
/** This many bytes are kept free after the last batch, for the `close` and `seal` markers. */
export const MARKERS_RESERVE_BYTES = 2 * MARKER_BYTES
/** The file that becomes the next segment. It can also be left over from an interrupted preallocation. */
export const SPARE_NAME = 'spare.tmp'
const MAGIC = Buffer.from('RECLOG\r\n')
const VERSION = 1
/** No log has larger segments. A header that says so is not valid, even if its checksum is right. */
export const MAX_SEGMENT_BYTES = 64 << 20
/** Zeros are fsynced in chunks of this size, so that an append never waits for a whole segment. */
export const WRITE_STEP_BYTES = 1 << 20
/**
 * Zeros are written in pieces of this size. Linux may cache a write as one large folio, and ext4 then visits all blocks
 * of that folio for each small append into it.
 */
const ZEROS_BYTES = 64 << 10

export interface SegmentHeader {
  readonly key: SegmentKey
  readonly number: number
  /** Sequence number of the first record the segment holds or will hold. */
  readonly firstSequence: number
  /** Size of the file in bytes, header included. */
  readonly capacity: number
}

export function segmentName(number: number): string {
  return `${String(number).padStart(20, '0')}.log`
}

/** The number in a segment's file name, or null if this is not the name of one. */
export function segmentNumber(name: string): number | null {
  return /^\d{20}\.log$/.test(name) ? Number.parseInt(name, 10) : null
}

/** The largest batch, framing included, that fits a segment of this many bytes. */
export function largestFrame(capacity: number): number {
  return capacity - SEGMENT_HEADER_BYTES - MARKERS_RESERVE_BYTES
}

/** A new random key. None of its bytes is zero, so that no masked sector is all zeros. */
export function randomKey(): SegmentKey {
  return segmentKey(randomBytes(16).map((byte) => byte || 0xff))
}

export function encodeSegmentHeader(header: SegmentHeader): Buffer {
  const bytes = Buffer.alloc(SEGMENT_HEADER_BYTES)
  MAGIC.copy(bytes, 0)
  bytes.writeUInt32LE(VERSION, 8)
  bytes.writeUInt32LE(header.capacity, 12)
  bytes.set(header.key.id, 16)
  bytes.writeBigUInt64LE(BigInt(header.number), 32)
  bytes.writeBigUInt64LE(BigInt(header.firstSequence), 40)
  bytes.writeUInt32LE(crc32c(bytes.subarray(0, SEGMENT_HEADER_BYTES - 4)), SEGMENT_HEADER_BYTES - 4)
  return bytes
}

/**
 * The header at the start of the segment in `file`, or null if it is corrupt. Throws ConfigError if a newer build wrote
 * it.
 */
export function decodeSegmentHeader(bytes: Buffer, file: string): SegmentHeader | null {
  if (bytes.byteLength < SEGMENT_HEADER_BYTES) return null
  const checksum = crc32c(bytes.subarray(0, SEGMENT_HEADER_BYTES - 4))
  if (bytes.readUInt32LE(SEGMENT_HEADER_BYTES - 4) !== checksum) return null
  if (!bytes.subarray(0, 8).equals(MAGIC)) return null
  if (bytes.readUInt32LE(8) > VERSION) throw newerBuildError(file)
  const capacity = bytes.readUInt32LE(12)
  if (capacity > MAX_SEGMENT_BYTES || largestFrame(capacity) <= 0) return null
  return {
    capacity,
    key: segmentKey(bytes.subarray(16, 32)),
    number: Number(bytes.readBigUInt64LE(32)),
    firstSequence: Number(bytes.readBigUInt64LE(40)),
  }
}

/** Rounds a size in bytes up to a whole number of sectors. */
export function roundCapacity(segmentBytes: number): number {
  return Math.ceil(segmentBytes / SECTOR_BYTES) * SECTOR_BYTES
}

async function writeZeros(
  fs: FileSystem,
  fd: number,
  capacity: number,
  isWanted: () => boolean,
): Promise<void> {
  const zeros = Buffer.alloc(Math.min(ZEROS_BYTES, capacity))
  for (let at = 0; at < capacity && isWanted(); at += zeros.byteLength) {
    await writeAll(fs, fd, zeros.subarray(0, capacity - at), at)
    const end = at + zeros.byteLength
    if (end % WRITE_STEP_BYTES === 0 || end >= capacity) await fs.sync(fd)
  }
}

/**
 * Creates a file of zeros, fsyncs it and opens it for forced writes. Returns null if `isWanted` becomes false
 * meanwhile. Throws the error of the operating system, for example ENOSPC. The file is removed then.
 */
export async function preallocate(
  fs: FileSystem,
  path: string,
  capacity: number,
  isWanted: () => boolean = () => true,
): Promise<number | null> {
  let fd: number | null = null
  try {
    fd = await fs.open(path, 'createNew')
    await writeZeros(fs, fd, capacity, isWanted)
    await fs.close(fd)
    fd = null
    if (isWanted()) return await fs.open(path, 'forced')
    await fs.remove(path)
    return null
  } catch (error) {
    if (fd !== null) await fs.close(fd).catch(() => undefined)
    await fs.remove(path).catch(() => undefined)
    throw error
  }
}

/**
 * Installs the spare file as a segment: writes its header, renames it, and fsyncs the directory. Nothing uses the
 * segment before all this is done, so a crash at any step does no harm.
 */
export async function installSegment(
  fs: FileSystem,
  directory: { path: string; fd: number },
  spare: number,
  header: SegmentHeader,
): Promise<void> {
  await writeAll(fs, spare, encodeSegmentHeader(header), 0)
  const from = `${directory.path}/${SPARE_NAME}`
  await fs.rename(from, `${directory.path}/${segmentName(header.number)}`)
  await fs.sync(directory.fd).catch((cause: unknown) => {
    // Even if there was no space, because the file has its new name already.
    throw new StorageFailure('forcing the name of a log segment to the disk failed', { cause })
  })
}
