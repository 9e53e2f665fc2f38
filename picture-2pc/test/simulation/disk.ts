import assert from 'node:assert/strict'
import { type Fault, MemoryDisk } from '../../../common/record-log/test/memory-disk.ts'
import type { Random } from '../../../lab/world/random.ts'
import { COORDINATOR_RECORDS } from '../../protocol/coordinator-io.ts'
import { PARTICIPANT_RECORDS } from '../../protocol/participant-records.ts'
import { openDisk } from '../../shell/storage/disk.ts'
import { WriteAheadLog } from '../../shell/storage/write-ahead-log.ts'

const FOLDER = '/data'
/** So small that the log often goes from one segment to the next. */
const SEGMENT_BYTES = 4096
/** A save takes at most so many operations of the disk, where it begins a segment. */
const SAVE_STEPS = 8
/** A first start takes at most so many. */
const START_STEPS = 40
const KINDS: { readonly [type: string]: true } = { ...COORDINATOR_RECORDS, ...PARTICIPANT_RECORDS }

/** How a process ends, as its disk sees it. */
export interface Ending {
  /** How many of the records that were not synced are on the disk all the same. */
  readonly keeps: (unsynced: number) => number
  /** It ends while the rest is being written. */
  readonly tears: boolean
  /** The machine loses power; else only the process dies. */
  readonly cutsPower: boolean
  readonly random: Random
}

/** What every process does with its disk, whatever it records. */
export type AnyDisk = Pick<
  Disk<never, never>,
  | 'unsynced'
  | 'failNext'
  | 'crash'
  | 'rot'
  | 'repair'
  | 'backUp'
  | 'restore'
  | 'keepCopy'
  | 'isCopy'
  | 'killFirstStart'
  | 'refuses'
>

/** The disk of one process: the shipped journal with its checkpoints, on the simulated disk. */
export class Disk<Record extends { readonly type: string }, Base> {
  #disk = new MemoryDisk()
  /** Damaged files, as they were before. */
  readonly #sound = new Map<string, Uint8Array>()
  #wal: WriteAheadLog<Record, Base> | null = null
  /** Records that are being written. */
  #unsynced: readonly Record[] = []
  /** The end of a save, which takes no virtual time. */
  #syncing: Promise<void> | null = null
  /** Whether the loop shall write a checkpoint. */
  checkpointDue = false
  /** Records behind the last checkpoint that are known to be on the disk. */
  #known = 0
  #failsNext = false
  #backup: MemoryDisk | null = null
  /** The disk that an older copy of it has replaced. */
  #replaced: { readonly disk: MemoryDisk; readonly known: number } | null = null
  readonly #owner: string
  readonly #onDurable: (record: Record) => void

  constructor(owner: string, onDurable: (record: Record) => void) {
    this.#owner = owner
    this.#onDurable = onDurable
  }

  /** Records that a crash could take. */
  get unsynced(): number {
    return this.#unsynced.length
  }

  /** Reads what is there. Rejects with CorruptLog, or StorageFailure. */
  async open(): Promise<{ readonly base: Base | null; readonly records: readonly Record[] }> {
    const { wal, snapshot, records } = await this.#openAs(this.#owner, this.#disk)
    this.#sound.clear() // the damage was in a part that nobody needs any more
    this.#wal = wal
    for (const record of records.slice(this.#known)) this.#onDurable(record)
    this.#known = records.length
    return { base: snapshot, records }
  }

  #openAs(node: string, fileSystem: MemoryDisk) {
    const options = { fileSystem, segmentBytes: SEGMENT_BYTES }
    const wal = () => WriteAheadLog.open<Record, Base>(FOLDER, options)
    return openDisk<Record, Base>(FOLDER, node, KINDS as never, wal, fileSystem)
  }

  /** If the disk is empty: a start on it dies at some step. False: that did not happen. */
  async killFirstStart(random: Random): Promise<boolean> {
    if (this.#disk.paths.length > 0) return false
    this.#disk.fault = dieAtStep(random.below(START_STEPS))
    const opened = await this.#openAs(this.#owner, this.#disk).catch(() => null)
    await opened?.wal.close().catch(() => undefined)
    const some = () => random.chance(0.5)
    this.#disk = some() ? this.#disk.crash(some) : this.#disk.kill(some)
    return opened === null
  }

  /** Another process is started on a copy of this disk. Rejects if it takes it. */
  async refuses(node: string): Promise<void> {
    await assert.rejects(this.#openAs(node, this.#disk.crash()), /DATA_DIR belongs to/)
  }

  /** A save of these records begins. */
  append(records: readonly Record[]): void {
    this.#unsynced = records
  }

  /** Whether the disk refuses the next save. */
  failNext(fails: boolean): void {
    this.#failsNext = fails
  }

  /** The save ends. Rejects with StorageFailure. */
  sync(): Promise<void> {
    this.#syncing = this.#sync().finally(() => {
      this.#syncing = null
    })
    return this.#syncing
  }

  async #sync(): Promise<void> {
    const records = this.#unsynced
    if (this.#wal === null || records.length === 0) return
    const first = this.#disk.operations + 1
    if (this.#failsNext) this.#disk.fault = ({ index }) => (index === first ? 'EIO' : undefined)
    this.#failsNext = false
    await this.#wal.append(records)
    this.#unsynced = []
    this.#known += records.length
    for (const record of records) this.#onDurable(record)
  }

  /** Replaces all records so far by the state that they lead to. */
  async checkpoint(base: Base): Promise<void> {
    this.checkpointDue = false
    await this.#wal?.checkpoint(base)
    this.#known = 0
  }

  /** The process ends. Says whether it left a save half done. */
  async crash({ keeps, tears, cutsPower, random }: Ending): Promise<boolean> {
    const wal = this.#wal
    this.#wal = null
    // A save that ends at this very moment is on the disk, and must not be written a second time.
    if (this.#syncing !== null) await this.#syncing.catch(() => undefined)
    const kept = keeps(this.#unsynced.length)
    const rest = this.#unsynced.slice(kept)
    const writes = async (records: readonly Record[]) => {
      // Rejects where the disk has failed or fails now.
      if (records.length > 0) await wal?.append(records).catch(() => undefined)
    }
    await writes(this.#unsynced.slice(0, kept))
    if (tears) {
      this.#disk.fault = dieAtStep(random.below(SAVE_STEPS))
      await writes(rest)
    }
    this.#unsynced = []
    this.checkpointDue = false
    this.#failsNext = false
    const some = () => random.chance(0.5)
    // A file system that takes no more changes needs a restart of the machine.
    const isRestarted = cutsPower || tears || this.#disk.isReadOnly
    this.#disk = isRestarted ? this.#disk.crash(some) : this.#disk.kill(some)
    return tears && rest.length > 0
  }

  /** Changes a byte of what is on the disk. False: there is nothing. */
  rot(random: Random): boolean {
    const paths = this.#disk.paths.filter((path) => /(\.log|checkpoint\.json)$/.test(path))
    const path = paths[random.below(paths.length)]
    if (path === undefined) return false
    const bytes = Buffer.from(this.#disk.bytes(path))
    // Only bytes that are not zero are changed: zeros may be padding, whose damage would not matter.
    const used = bytes.findLastIndex((byte) => byte !== 0) + 1
    let at = random.below(used)
    while (bytes[at] === 0) at -= 1
    if (!this.#sound.has(path)) this.#sound.set(path, this.#disk.bytes(path))
    bytes[at] = bytes[at] === 0xff ? 0x7f : (bytes[at] ?? 0) + 1
    this.#disk.put(path, bytes)
    return true
  }

  /** Copies what is on the disk, as a backup of a running process does. */
  backUp(): void {
    if (!this.isCopy && this.#sound.size === 0) this.#backup = this.#disk.crash()
  }

  /** Whether an older copy is in place of the disk. */
  get isCopy(): boolean {
    return this.#replaced !== null
  }

  /** While the process is down: puts the backup, or an empty disk, in place of the disk. False: there is no backup. */
  restore(isEmpty: boolean): boolean {
    const other = isEmpty ? new MemoryDisk() : this.#backup?.clone()
    if (other === undefined || this.isCopy || this.#sound.size > 0) return false
    this.#replaced = { disk: this.#disk, known: this.#known }
    this.#disk = other
    this.#known = isEmpty ? 0 : Number.POSITIVE_INFINITY
    return true
  }

  /** While the process is down: the copy is the disk from now on, or the one that it replaced is back. */
  keepCopy(keeps: boolean): void {
    if (!keeps && this.#replaced !== null) {
      this.#disk = this.#replaced.disk
      this.#known = this.#replaced.known
      this.#sound.clear()
    }
    this.#replaced = null
  }

  /** Undoes the damage. */
  repair(): void {
    for (const [path, bytes] of this.#sound) this.#disk.put(path, bytes)
    this.#sound.clear()
  }
}

function dieAtStep(step: number): () => Fault {
  let steps = 0
  return () => {
    steps += 1
    return steps > step ? 'crash' : undefined
  }
}
