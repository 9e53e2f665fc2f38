import assert from 'node:assert/strict'
import { type Clock, sleep, systemClock } from '../../../common/clock.ts'
import { type FileSystem, nodeFileSystem } from '../../../common/disk/file-system.ts'
import { CorruptLog, DiskFull } from '../../../common/disk/storage-errors.ts'
import { RecordLog } from '../../../common/record-log/record-log.ts'
import type { SnapshotPoint } from '../../raft/compaction.ts'
import type {
  Entry,
  LogIndex,
  LogPosition,
  NodeId,
  SnapshotMetadata,
  Term,
} from '../../raft/messages.ts'
import type { HardState, Save } from '../../raft/ready.ts'
import type { EntryKinds } from '../entry-kinds.ts'
import { LogImage, type LogRecord } from './log-image.ts'
import { type ControlRecord, encodeControl } from './records.ts'
import { SnapshotFile } from './snapshot-file.ts'

const SEGMENT_BYTES = 8 * 1024 * 1024
/** While the disk is full, a write is tried again after this time. */
const SPACE_RETRY_MS = 250
/**
 * If the disk claims to have room and has none, retries back off exponentially, up to this delay.
 */
const MAX_SPACE_RETRY_MS = 30_000
/** Entries leave this much of a segment free. A full log needs this room to delete its old part. */
const RELEASE_BYTES = 512
/** The length before each record. */
const PREFIX_BYTES = 4

export interface StorageOptions {
  /** An existing directory that only this process uses. */
  readonly directory: string
  readonly segmentBytes?: number
  readonly fileSystem?: FileSystem
  /** See `RecordLogOptions`. */
  readonly keepsSpare?: boolean
  /**
   * `release` keeps one more segment than the snapshot needs. So the log reaches back by at least one segment, to a copy
   * of the disk from that time. The old segment is deleted as soon as a new segment or a snapshot needs its room.
   */
  readonly keepsOldSegment?: boolean | undefined
  readonly clock?: Clock
  /** If it is given, a log with another kind of entry is refused. */
  readonly kinds?: EntryKinds
}

/** What was on disk. */
export interface RecoveredState {
  hardState: HardState | null
  /** The caller may change this list. */
  readonly entries: Entry[]
  /** '': this disk belongs to no cluster yet. */
  readonly clusterId: string
}

/**
 * The disk of a node: one snapshot, and one write-ahead log. The log holds the hard state (term and vote) and the
 * entries after the snapshot.
 *
 * Saves are written one after the other. A save that finds the disk full waits. Meanwhile the old part of
 * the log can still be deleted, which may make room.
 */
export class RaftStorage {
  readonly snapshot: SnapshotFile
  readonly #log: RecordLog
  readonly #image: LogImage
  readonly #clock: Clock
  readonly #hasRoom: () => Promise<boolean>
  readonly #keepsOldSegment: boolean
  #clusterId: string
  /** These go before the next records. */
  #pendingControl: ControlRecord[] = []
  #saving: Promise<unknown> = Promise.resolve()
  #writing: Promise<unknown> = Promise.resolve()
  #closing = false
  #waitsForSpace = false
  #reserveFrom = 0
  #reserveRetryMs = SPACE_RETRY_MS

  private constructor(
    deps: { log: RecordLog; image: LogImage; snapshot: SnapshotFile; clock: Clock },
    hasRoom: () => Promise<boolean>,
    keepsOldSegment: boolean,
  ) {
    this.#log = deps.log
    this.#image = deps.image
    this.snapshot = deps.snapshot
    this.#clock = deps.clock
    this.#hasRoom = hasRoom
    this.#keepsOldSegment = keepsOldSegment
    if (keepsOldSegment) this.snapshot.makeRoom = () => this.#dropOldSegment()
    this.#clusterId = deps.image.clusterId
  }

  /** Rejects with ConfigError, CorruptLog, DiskFull or StorageFailure. */
  static async open(
    options: StorageOptions,
  ): Promise<{ storage: RaftStorage; found: RecoveredState }> {
    const { directory, segmentBytes = SEGMENT_BYTES, clock = systemClock } = options
    const { fileSystem = nodeFileSystem, keepsOldSegment = false } = options
    const snapshot = await SnapshotFile.open(directory, fileSystem)
    const image = new LogImage(`the Raft log in ${directory}`, options.kinds)
    const log = await RecordLog.open({
      directory,
      segmentBytes,
      onRecord: (sequence, record) => image.replay(sequence, record),
      fileSystem,
      keepsSpare: options.keepsSpare,
    })
    const hasRoom = async () => (await fileSystem.freeBytes(directory)) >= segmentBytes
    const storage = new RaftStorage({ log, image, snapshot, clock }, hasRoom, keepsOldSegment)
    try {
      const entries = storage.#entriesAfterSnapshot(directory)
      await snapshot.removeTemporaryFiles()
      const { hardState, clusterId } = image
      return { storage, found: { hardState, entries, clusterId } }
    } catch (error) {
      await log.close()
      throw error
    }
  }

  /** Throws CorruptLog if the log begins after the end of the snapshot. */
  #entriesAfterSnapshot(directory: string): Entry[] {
    const image = this.#image
    const entries = image.takeEntries()
    const snapshotIndex = this.snapshot.current?.lastIncludedIndex ?? 0
    const compactedIndex = Math.max(image.compactedIndex, (entries[0]?.index ?? 1) - 1)
    if (compactedIndex > snapshotIndex) {
      const held = snapshotIndex === 0 ? 'there is none' : `the one here ends at ${snapshotIndex}`
      throw new CorruptLog(
        `the data of this node in ${directory}`,
        null,
        `the log needs a snapshot up to entry ${compactedIndex}, and ${held}`,
      )
    }
    // The process died after it had taken a leader's snapshot and before it had dropped the old log. The log
    // ends before the snapshot, so it is dropped now.
    if (image.next === null || image.next > snapshotIndex) return entries
    const dropped = { kind: 'discard', snapshotIndex } as const
    image.note(0, dropped)
    this.#pendingControl.push(dropped)
    return []
  }

  /** '': this disk belongs to no cluster yet. */
  get clusterId(): string {
    return this.#clusterId
  }

  /**
   * The log position of this disk: the current term and the last index. null: it may lack what the node has
   * acknowledged, because an earlier disk was lost (raft/recovery.ts).
   */
  get position(): LogPosition | null {
    const { hardState, next } = this.#image
    if (hardState === null || hardState.recovering !== 0) return null
    const index = Math.max((next ?? 1) - 1, this.snapshot.current?.lastIncludedIndex ?? 0)
    return { term: hardState.currentTerm, index }
  }

  get forcedWrites(): number {
    return this.#log.forcedWrites
  }

  get sizeInBytes(): number {
    return this.#log.sizeInBytes
  }

  /** A write waits because the disk is full. */
  get waitsForSpace(): boolean {
    return this.#waitsForSpace
  }

  /** Whether this many bytes fit, with enough room left for the writes in flight. */
  hasReserve(bytes: number): boolean {
    return !this.#waitsForSpace && this.#log.hasReserve(bytes)
  }

  /** Tries to prepare another segment. false: the disk is full. */
  async tryReserve(): Promise<boolean> {
    if (await this.#reserve()) return true
    if (!this.#keepsOldSegment) return false
    await this.#dropOldSegment()
    return this.#reserve()
  }

  /**
   * A new segment is filled with zeros, which takes long. So the file system is first asked whether it has room. If its
   * answer was wrong, retries back off exponentially.
   */
  async #reserve(): Promise<boolean> {
    if (this.#closing || this.#log.hasReserve(Number.POSITIVE_INFINITY)) return true
    if (this.#clock.now() < this.#reserveFrom || !(await this.#hasRoom())) return false
    const isMade = this.#closing || (await this.#log.tryReserve())
    if (isMade) this.#reserveRetryMs = SPACE_RETRY_MS
    else {
      this.#reserveFrom = this.#clock.now() + this.#reserveRetryMs
      this.#reserveRetryMs = Math.min(this.#reserveRetryMs * 2, MAX_SPACE_RETRY_MS)
    }
    return isMade
  }

  /** Deletes the segment that `release` has kept, if it is still there. */
  #dropOldSegment(): Promise<void> {
    return this.#log.dropBefore(this.#image.firstNeeded)
  }

  /** From now on this disk belongs to the cluster. That is on disk before anything that is saved later. */
  adoptCluster(clusterId: string): void {
    this.#clusterId = clusterId
    this.#pendingControl.push({ kind: 'cluster', clusterId })
  }

  /**
   * Writes the first record of a new disk. From then on an empty log means that data were lost. Node `id` does not vote
   * in this term, because it may have done so before, on another disk.
   */
  async bootstrap(id: NodeId, currentTerm: Term): Promise<HardState> {
    const hardState = { currentTerm, votedFor: currentTerm === 0 ? null : id, recovering: 0 }
    await this.#serializeSave(() => this.#append([{ kind: 'hardState', hardState }]))
    return hardState
  }

  /**
   * Writes saves, in order, with one synchronous write if possible. Resolves when all of them are on disk. While
   * the disk is full, it waits. Any other failure is final.
   */
  save(saves: readonly Save[]): Promise<void> {
    return this.#serializeSave(async () => {
      let records: LogRecord[] = []
      let { next } = this.#image
      for (const { hardState, snapshot, discardLog, truncateFrom, entries } of saves) {
        if (hardState !== null) records.push({ kind: 'hardState', hardState })
        if (snapshot !== null) {
          // The snapshot may be of a newer term than the log. The term must be on disk before the snapshot.
          await this.#append(records)
          records = []
          await this.#retryWhileFull(() => this.snapshot.install(snapshot))
        }
        if (discardLog) {
          // After a restart the snapshot may be on disk already, and only this record is missing.
          const snapshotIndex = this.snapshot.current?.lastIncludedIndex ?? 0
          records.push({ kind: 'discard', snapshotIndex })
          next = snapshotIndex + 1
        }
        if (truncateFrom !== null) {
          records.push({ kind: 'truncate', from: truncateFrom })
          next = truncateFrom
        }
        for (const entry of entries) {
          assert(entry.index === (next ?? entry.index), `entry ${entry.index} stands for ${next}`)
          next = entry.index + 1
          records.push(entry)
        }
      }
      await this.#append(records)
    })
  }

  /**
   * Writes a snapshot of the state at `point` while saves go on, and makes it the node's snapshot. null: a
   * newer one came meanwhile. Rejects with DiskFull (nothing changed) or StorageFailure.
   */
  async takeSnapshot(
    point: SnapshotPoint,
    chunks: Iterable<Uint8Array> | AsyncIterable<Uint8Array>,
  ): Promise<SnapshotMetadata | null> {
    const taken = await this.snapshot.write(point, chunks)
    return this.#withWriteLock(async () => {
      try {
        if (taken.lastIncludedIndex < (this.snapshot.current?.lastIncludedIndex ?? 0)) return null
        // The cluster's id must be on disk first, because the entry that holds it may be deleted with the old log.
        await this.#write([])
        await this.snapshot.install(taken)
        return taken
      } finally {
        await this.snapshot.discard(taken)
      }
    })
  }

  /**
   * Deletes the segments that hold only entries up to `index`, which the snapshot covers. The hard state and
   * the cluster's id may be in one of them, so they are written again first.
   */
  release(index: LogIndex): Promise<void> {
    return this.#withWriteLock(async () => {
      // Without room for these records the log stays as it is until the next snapshot.
      if (!this.#log.hasReserve(RELEASE_BYTES)) return
      this.#image.released(index)
      const { hardState, clusterId } = this.#image
      const again: ControlRecord[] = [{ kind: 'release', upTo: index }]
      if (hardState !== null) again.push({ kind: 'hardState', hardState })
      if (clusterId !== '') again.push({ kind: 'cluster', clusterId })
      try {
        await this.#write(again)
      } catch (error) {
        if (error instanceof DiskFull) return // Btrfs and ZFS need space even to overwrite
        throw error
      }
      await this.#log.dropBefore(this.#image.firstNeeded, this.#keepsOldSegment ? 1 : 0)
    })
  }

  async close(): Promise<void> {
    this.#closing = true
    await this.#saving.catch(() => undefined)
    await this.#writing.catch(() => undefined)
    await this.#log.close()
  }

  /**
   * Writes the records in as few batches as possible. A crash between two batches leaves only the first ones.
   */
  async #append(records: readonly LogRecord[]): Promise<void> {
    const maxBytes = this.#log.maxBatchBytes - RELEASE_BYTES
    let batch: LogRecord[] = []
    let bytes = 0
    for (const record of records) {
      const needed = sizeOf(record)
      if (bytes + needed > maxBytes && batch.length > 0) {
        await this.#appendBatch(batch, bytes)
        batch = []
        bytes = 0
      }
      batch.push(record)
      bytes += needed
    }
    if (batch.length > 0 || this.#pendingControl.length > 0) await this.#appendBatch(batch, bytes)
  }

  #appendBatch(batch: readonly LogRecord[], bytes: number): Promise<void> {
    return this.#retryWhileFull(async () => {
      if (!this.#log.hasReserve(bytes + RELEASE_BYTES) && !(await this.tryReserve())) {
        throw new DiskFull('there is no room for another segment of the log')
      }
      await this.#write(batch)
    })
  }

  /** Does `work`. If the disk is full, tries again until there is room. */
  async #retryWhileFull(work: () => Promise<void>): Promise<void> {
    for (;;) {
      try {
        await this.#withWriteLock(work)
        this.#waitsForSpace = false
        return
      } catch (error) {
        if (!(error instanceof DiskFull) || this.#closing) throw error
        this.#waitsForSpace = true
        await sleep(this.#clock, SPACE_RETRY_MS)
      }
    }
  }

  async #write(records: readonly LogRecord[]): Promise<void> {
    const pendingCount = this.#pendingControl.length
    const all = pendingCount === 0 ? records : [...this.#pendingControl, ...records]
    if (all.length === 0) return
    const { first } = await this.#log.append(all.map(encoded))
    this.#pendingControl.splice(0, pendingCount)
    for (const [offset, record] of all.entries()) this.#image.note(first + offset, record)
  }

  /** Runs one save after the other. */
  #serializeSave<T>(work: () => Promise<T>): Promise<T> {
    const done = this.#saving.then(work)
    this.#saving = done.catch(() => undefined)
    return done
  }

  /** Runs one change of the disk at a time. */
  #withWriteLock<T>(work: () => Promise<T>): Promise<T> {
    const done = this.#writing.then(work)
    this.#writing = done.catch(() => undefined)
    return done
  }
}

function encoded(record: LogRecord): Uint8Array {
  return 'kind' in record ? encodeControl(record) : record.encoded
}

function sizeOf(record: LogRecord): number {
  return PREFIX_BYTES + encoded(record).length
}
