import { CorruptLog, newerBuildError } from '../../../common/disk/storage-errors.ts'
import type { Entry, LogIndex } from '../../raft/messages.ts'
import type { HardState } from '../../raft/ready.ts'
import { decodeEntry } from '../entry-codec.ts'
import type { EntryKinds } from '../entry-kinds.ts'
import { type ControlRecord, decodeControl, isEntry } from './records.ts'

/** A record of the log. */
export type LogRecord = Entry | ControlRecord

/** Replays the records of the write-ahead log into the hard state and the entries. */
export class LogImage {
  readonly #path: string
  readonly #kinds: EntryKinds | undefined
  hardState: HardState | null = null
  clusterId = ''
  /** Entries up to here may be missing: the snapshot covers them. */
  compactedIndex: LogIndex = 0
  /** The number of the first record that the last `release` has left needed. 0: nothing was released. */
  firstNeeded = 0
  #entries: Entry[] = []
  /** Record number of each entry, in the same order. */
  #sequences: number[] = []
  #next: LogIndex | null = null

  /** `path` is named in the error if the log is corrupt. */
  constructor(path: string, kinds?: EntryKinds) {
    this.#kinds = kinds
    this.#path = path
  }

  /** The index that the next entry must have. null: any. */
  get next(): LogIndex | null {
    return this.#next
  }

  /** Takes a record that is read at the start. Throws CorruptLog, or ConfigError if a newer build wrote it. */
  replay(sequence: number, bytes: Uint8Array): void {
    // Copied, because these bytes would keep the whole segment in memory.
    const record = isEntry(bytes) ? decodeEntry(Buffer.from(bytes)) : decodeControl(bytes)
    // The write-ahead log has checked the bytes. So they are as they were written, but this build does not know them.
    if (record === null) throw newerBuildError(`record ${sequence} of ${this.#path}`)
    if ('command' in record && this.#kinds?.has(record.command) === false) {
      throw newerBuildError(`log entries of the kind ${record.command}`)
    }
    this.note(sequence, record)
    if (!('kind' in record)) this.#entries.push(record)
  }

  /** Returns the entries and forgets them here. */
  takeEntries(): Entry[] {
    const taken = this.#entries
    this.#entries = []
    return taken
  }

  /** Takes a record that is now in the log. */
  note(sequence: number, record: LogRecord): void {
    if (!('kind' in record)) {
      this.#appended(sequence, record.index)
      return
    }
    switch (record.kind) {
      case 'hardState':
        this.hardState = record.hardState
        break
      case 'cluster':
        this.clusterId = record.clusterId
        break
      case 'truncate':
        this.#truncated(record.from)
        break
      case 'discard':
        this.#sequences = []
        this.#entries = []
        this.#next = record.snapshotIndex + 1
        this.compactedIndex = record.snapshotIndex
        break
      case 'release':
        this.compactedIndex = Math.max(this.compactedIndex, record.upTo)
        this.firstNeeded = this.#sequences[this.#countUpTo(record.upTo)] ?? sequence
    }
  }

  /** Forgets the entries up to `index`. */
  released(index: LogIndex): void {
    this.#sequences.splice(0, this.#countUpTo(index))
  }

  #countUpTo(index: LogIndex): number {
    return Math.max(0, index + 1 - this.#firstIndex)
  }

  #appended(sequence: number, index: LogIndex): void {
    const next = this.#next ?? index
    if (index !== next) this.#fail(`entry ${index} stands where entry ${next} belongs`)
    this.#sequences.push(sequence)
    this.#next = index + 1
  }

  #truncated(from: LogIndex): void {
    const kept = Math.max(0, from - this.#firstIndex)
    if (this.#next !== null && from > this.#next)
      this.#fail(`it drops entry ${from}, which it does not hold`)
    this.#sequences.length = Math.min(kept, this.#sequences.length)
    this.#entries.length = Math.min(kept, this.#entries.length)
    this.#next = from
  }

  get #firstIndex(): LogIndex {
    return (this.#next ?? 1) - this.#sequences.length
  }

  #fail(what: string): never {
    throw new CorruptLog(this.#path, null, what)
  }
}
