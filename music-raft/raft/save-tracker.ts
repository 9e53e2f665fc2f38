import assert from 'node:assert/strict'
import type { LogIndex } from './messages.ts'
import type { HardState } from './ready.ts'

interface PendingSave {
  readonly id: number
  readonly hardState: HardState
  /** When this save is on disk, so are all entries of the current log up to here. */
  upTo: LogIndex
}

/**
 * What has been submitted to the disk and what is durable. Saves are acknowledged in order.
 *
 * An acknowledgement must not count for entries that were replaced after the save (etcd had this bug):
 * 1. Entry A at index 5 is in save 1.
 * 2. A new leader replaces A by B, which is in save 2. The next leader replaces B by A again, in save 3.
 * 3. Save 1 is acknowledged. But the disk will hold B before it holds A again, so A is not durable yet.
 * So when entries are replaced, an unacknowledged save stops counting for them. Here only save 3 counts for A.
 */
export class SaveTracker {
  #nextId = 1
  #pending: PendingSave[] = []
  /** Entries up to here have been part of a save. */
  #submittedIndex: LogIndex
  #savedIndex: LogIndex
  #submittedHardState: HardState
  #savedHardState: HardState
  #truncateFrom: LogIndex | null = null
  #discardLog = false

  constructor(savedIndex: LogIndex, hardState: HardState) {
    this.#submittedIndex = savedIndex
    this.#savedIndex = savedIndex
    this.#submittedHardState = hardState
    this.#savedHardState = hardState
  }

  /** Every entry of the current log up to here is on disk, in the log or as part of the snapshot. */
  get savedIndex(): LogIndex {
    return this.#savedIndex
  }

  get savedHardState(): HardState {
    return this.#savedHardState
  }

  truncated(from: LogIndex): void {
    if (from > this.#submittedIndex) return
    this.#truncateFrom = Math.min(from, this.#truncateFrom ?? from)
    this.#lower(from - 1)
  }

  /**
   * A snapshot replaced the log. Of the old log, only the entries up to `common` are the same in the new one.
   */
  discarded(common: LogIndex, snapshotIndex: LogIndex): void {
    this.#lower(common)
    this.#truncateFrom = null
    this.#discardLog = true
    this.#submittedIndex = snapshotIndex
  }

  #lower(index: LogIndex): void {
    this.#submittedIndex = Math.min(this.#submittedIndex, index)
    this.#savedIndex = Math.min(this.#savedIndex, index)
    for (const save of this.#pending) save.upTo = Math.min(save.upTo, index)
  }

  /** What the next save must hold besides a snapshot. null: nothing. */
  take(hardState: HardState, lastIndex: LogIndex, forced: boolean) {
    const hardStateChanged = !sameHardState(hardState, this.#submittedHardState)
    const from = this.#submittedIndex + 1
    const anything =
      forced ||
      hardStateChanged ||
      this.#truncateFrom !== null ||
      this.#discardLog ||
      from <= lastIndex
    if (!anything) return null
    const id = this.#nextId
    const taken = {
      id,
      hardState: hardStateChanged ? hardState : null,
      truncateFrom: this.#truncateFrom,
      discardLog: this.#discardLog,
      entriesFrom: from,
    }
    this.#nextId += 1
    this.#pending.push({ id, hardState, upTo: lastIndex })
    this.#submittedHardState = hardState
    this.#submittedIndex = lastIndex
    this.#truncateFrom = null
    this.#discardLog = false
    return taken
  }

  confirm(id: number): void {
    assert(id < this.#nextId, `save ${id} was never handed out`)
    let save = this.#pending[0]
    while (save !== undefined && save.id <= id) {
      this.#pending.shift()
      this.#savedIndex = Math.max(this.#savedIndex, save.upTo)
      this.#savedHardState = save.hardState
      save = this.#pending[0]
    }
  }
}

export function sameHardState(a: HardState, b: HardState): boolean {
  return (
    a.currentTerm === b.currentTerm && a.votedFor === b.votedFor && a.recovering === b.recovering
  )
}
