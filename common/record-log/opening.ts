import assert from 'node:assert/strict'
import type { FileSystem } from '../disk/file-system.ts'
import { type ReplayedSegment, repairLog, replayLog } from './replay.ts'
import {
  installSegment,
  preallocate,
  randomKey,
  SEGMENT_HEADER_BYTES,
  type SegmentHeader,
  SPARE_NAME,
  segmentName,
} from './segment.ts'

export interface Segment {
  readonly path: string
  readonly firstSequence: number
  /** The write offset of the next frame, which is also the number of bytes in use. */
  end: number
}

/** The segment that batches are appended to. */
export interface ActiveSegment extends Segment {
  /** Open for forced writes. */
  readonly fd: number
  readonly header: SegmentHeader
  /** Between `end` and this position there may be bytes of a write that failed with ENOSPC. */
  dirtyEnd: number
}

/** A log that was replayed and made ready for appending. */
export interface OpenedLog {
  readonly directory: { readonly path: string; readonly fd: number }
  readonly sealed: Segment[]
  readonly active: ActiveSegment
  readonly nextSequence: number
  /** The last frame is a `close` marker. */
  readonly isClosed: boolean
}

export interface OpeningOptions {
  readonly directory: string
  readonly capacity: number
  readonly firstSequence: number
  readonly onRecord: (sequence: number, record: Uint8Array) => void
}

/** Replays and repairs the log in a directory, or creates its first segment. */
export async function openSegments(fs: FileSystem, options: OpeningOptions): Promise<OpenedLog> {
  const path = options.directory
  const replayed = await replayLog(fs, path, options.onRecord)
  const directory = { path, fd: await fs.open(path, 'directory') }
  try {
    if ((await fs.list(path)).includes(SPARE_NAME)) await fs.remove(`${path}/${SPARE_NAME}`)
    const fd = await repairLog(fs, directory.fd, replayed)
    const last = replayed.at(-1)
    if (fd === null || last === undefined) return await createFirst(fs, directory, options)
    const active = activeSegment(path, fd, last.header, last.scan.end)
    const { nextSequence, isClosed } = last.scan
    return { directory, sealed: replayed.slice(0, -1).map(sealed), active, nextSequence, isClosed }
  } catch (error) {
    await fs.close(directory.fd).catch(() => undefined)
    throw error
  }
}

async function createFirst(
  fs: FileSystem,
  directory: { path: string; fd: number },
  { capacity, firstSequence }: OpeningOptions,
): Promise<OpenedLog> {
  const fd = await preallocate(fs, `${directory.path}/${SPARE_NAME}`, capacity)
  assert(fd !== null)
  const header = { key: randomKey(), number: 1, firstSequence, capacity }
  await installSegment(fs, directory, fd, header)
  const active = await activateSegment(fs, directory.path, fd, header)
  return { directory, sealed: [], active, nextSequence: firstSequence, isClosed: false }
}

/** For a spare that has just been installed. Takes over `fd`, and opens the file again if nobody could read it otherwise. */
export async function activateSegment(
  fs: FileSystem,
  directory: string,
  fd: number,
  header: SegmentHeader,
): Promise<ActiveSegment> {
  const active = activeSegment(directory, fd, header, SEGMENT_HEADER_BYTES)
  if (!(await fs.isHiddenByRename?.(fd))) return active
  await fs.close(fd)
  return { ...active, fd: await fs.open(active.path, 'forced') }
}

function activeSegment(
  directory: string,
  fd: number,
  header: SegmentHeader,
  end: number,
): ActiveSegment {
  const path = `${directory}/${segmentName(header.number)}`
  return { path, firstSequence: header.firstSequence, end, fd, header, dirtyEnd: end }
}

function sealed({ path, header, scan }: ReplayedSegment): Segment {
  return { path, firstSequence: header.firstSequence, end: scan.end }
}
