import type { Entry, LogIndex, SnapshotMetadata, Term } from '../../music-raft/raft/messages.ts'
import type { HardState, Save } from '../../music-raft/raft/ready.ts'

/**
 * The data of a node that survives a crash. Only recorded nodes have snapshots: the logs of the others stay short. What a
 * snapshot covers may stay in the log.
 */
export class Disk {
  hardState: HardState | null = null
  snapshot: SnapshotMetadata | null = null
  entries: readonly Entry[] = []
  #wasWiped = false

  write(save: Save): void {
    if (save.hardState !== null) this.hardState = save.hardState
    const { truncateFrom, entries } = save
    if (save.snapshot !== null) this.snapshot = save.snapshot
    if (save.discardLog) this.entries = []
    if (truncateFrom === null && entries.length === 0) return
    const kept =
      truncateFrom === null
        ? this.entries
        : this.entries.filter(({ index }) => index < truncateFrom)
    this.entries = [...kept, ...entries]
  }

  /** Returns what the disk will hold after this write. */
  with(save: Save): Disk {
    const disk = new Disk()
    disk.hardState = this.hardState
    disk.snapshot = this.snapshot
    disk.entries = this.entries
    disk.write(save)
    return disk
  }

  /** Null if a snapshot covers this entry. Undefined if there is no such entry. */
  termAt(index: LogIndex): Term | null | undefined {
    if (index === 0) return 0
    const first = this.entries[0]?.index ?? 1
    const covered = index <= (this.snapshot?.lastIncludedIndex ?? 0) ? null : undefined
    return this.entries[index - first]?.term ?? covered
  }

  wipe(): void {
    this.#wasWiped = true
    this.hardState = null
    this.snapshot = null
    this.entries = []
  }

  /** Whether the disk still holds all votes and entries that the node has acknowledged. A new one does, and a wiped one does not. */
  get remembers(): boolean {
    return this.hardState === null ? !this.#wasWiped : this.hardState.recovering === 0
  }
}
