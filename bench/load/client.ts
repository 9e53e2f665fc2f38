/** `read` is a linearizable read of `READ_NAME`. Every `like` is for `LIKED_NAME`. */
export type Operation = 'write' | 'read' | 'delete' | 'like'

/** The connections of one load process to a system. */
export interface LoadClient {
  /**
   * Resolves when the call is acknowledged. Rejects otherwise, also if the outcome is unknown. `slot` is the index of
   * the caller, which sends its next call when the last one is answered. No other call writes something of this name.
   */
  call(operation: Operation, node: number, slot: number, name: string): Promise<void>
}

export type ClientKind = 'music-raft' | 'etcd' | 'picture-2pc' | 'postgres' | 'photos' | 'seaweedfs'

/** No call may take longer. */
export const DEADLINE_MS = 30_000

/** The beginning of the names of the first calls after a start. */
export const FIRST = 'first'
/** What all reads ask for: the first thing that was written. */
export const READ_NAME = `${FIRST}-0`
export const LIKED_NAME = 'liked'

/** The node at an index. */
export function nodeAt<T>(nodes: readonly T[], at: number): T {
  const node = nodes[at]
  if (node === undefined) throw new Error(`no node ${at}`)
  return node
}
