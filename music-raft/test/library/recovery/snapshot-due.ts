// A node takes a snapshot by itself after 10,000 log entries. So many real writes would take minutes.
// So in a test that imports this file, the compactor counts one marked write as 10,000 entries.
import type { Entry } from '../../../raft/messages.ts'
import { Compactor } from '../../../shell/storage/compaction.ts'

/** A write with this text makes a snapshot due on every node that applies the write. */
export const SNAPSHOT_DUE = 'a snapshot is due'

const { applied } = Compactor.prototype

Compactor.prototype.applied = function (this: Compactor, entries: readonly Entry[]): void {
  const marked = entries.find(({ data }) => Buffer.from(data).includes(SNAPSHOT_DUE))
  applied.call(this, entries)
  if (marked !== undefined) applied.call(this, Array(10_000).fill(marked))
}
