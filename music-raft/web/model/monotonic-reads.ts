import type { Listed } from './whole-queue.ts'

/** Which state a node has read. These are '' and 0 if its answer does not say. */
export interface Version {
  readonly clusterId: string
  readonly appliedIndex: number
}

/**
 * Monotonic reads: the page never goes back to an older state of a cluster. A node that restarts has only its snapshot,
 * or nothing, until a leader tells it which entries are committed.
 */
export class MonotonicReads {
  #newest: Version | null = null

  /** Whether the page may use this answer. If so, later answers are compared with it. */
  accept(version: Version, { confirmed, total }: Omit<Listed, 'items'>): boolean {
    if (!confirmed && !this.#isRecent(version, total)) return false
    const known = this.#newest?.clusterId === version.clusterId ? this.#newest.appliedIndex : 0
    this.#newest = { ...version, appliedIndex: Math.max(known, version.appliedIndex) }
    return true
  }

  #isRecent({ clusterId, appliedIndex }: Version, total: number): boolean {
    const newest = this.#newest
    if (newest !== null && (clusterId === '' || newest.clusterId === '')) return false
    if (clusterId === newest?.clusterId) return appliedIndex >= newest.appliedIndex
    // There is nothing to compare with. An empty list may only mean that the node has applied nothing yet.
    return total > 0
  }
}
