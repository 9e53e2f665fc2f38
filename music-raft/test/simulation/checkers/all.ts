import type { Fail } from '../../../invariants/checker.ts'
import { FiveProperties, type TermAt } from '../../../invariants/five-properties.ts'
import type { Entry, Message, NodeId, SnapshotMetadata, Term } from '../../../raft/messages.ts'
import type { RaftEvent, Save } from '../../../raft/ready.ts'
import type { RecoveredState } from '../../../shell/storage/raft-storage.ts'
import { DiskMemory } from './disk-memory.ts'
import { Durability } from './durability.ts'
import { ExactlyOnce } from './exactly-once.ts'
import { Monotonic } from './monotonic.ts'
import { StateHash } from './state-hash.ts'

/** All checkers of a running cluster. */
export class Checks {
  readonly raft: FiveProperties
  readonly hashes: StateHash
  readonly monotonic: Monotonic
  readonly disk: DiskMemory
  readonly exactlyOnce: ExactlyOnce
  readonly durability: Durability

  constructor(fail: Fail) {
    this.raft = new FiveProperties(fail)
    this.hashes = new StateHash(fail)
    this.monotonic = new Monotonic(fail)
    this.disk = new DiskMemory(fail)
    this.exactlyOnce = new ExactlyOnce(fail)
    this.durability = new Durability(fail, this.exactlyOnce)
  }

  sends(message: Message): void {
    this.raft.sends(message)
  }

  /** `term`: the node's own. */
  observe(id: NodeId, event: RaftEvent, term: Term): void {
    this.monotonic.observe(id, event)
    this.raft.observe(id, event, term, this.#logOf(id))
    if (event.kind === 'compacted') this.disk.compacted(id, event.index)
  }

  saves(id: NodeId, saves: readonly Save[]): void {
    this.raft.saves(id, saves, this.#logOf(id))
    this.disk.begins(id, saves)
  }

  /** `hash`: of the state after it. Returns whether this node is the first that applies the entry. */
  applies(id: NodeId, entry: Entry, hash: string): boolean {
    const isFirst = this.raft.applies(id, entry)
    this.hashes.holds(id, entry.index, hash)
    return isFirst
  }

  /** The state machine now holds what a snapshot says. */
  restores(id: NodeId): void {
    this.raft.restores(id)
  }

  restarts(id: NodeId, found: RecoveredState, snapshot: SnapshotMetadata | null): void {
    this.disk.restarts(id, found, snapshot)
    this.monotonic.restarts(id, found.hardState?.currentTerm ?? 0)
    this.raft.holds(id, found.entries, () => null)
  }

  stopped(id: NodeId): void {
    this.raft.stopped(id)
  }

  wiped(id: NodeId): void {
    this.raft.wiped(id)
    this.disk.wiped(id)
  }

  #logOf(id: NodeId): TermAt {
    return (index) => this.disk.termAt(id, index)
  }
}
