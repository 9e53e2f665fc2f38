import type { Operation, Refusal, VoteReport } from './messages.ts'

/** What a transaction does, and to what. While it is prepared, it holds the lock of `filename`. */
export interface Change {
  readonly filename: string
  readonly operation: Operation
}

/** The bytes that a change needs. They are durable on this node before the vote. */
export interface Staged {
  readonly blob: string
  readonly size: number
  readonly sha256: string
  /** The likes that this node has told the coordinator for these bytes. */
  readonly likes?: number
}

/** A change that was promised. */
export interface Promised extends Change {
  /** The file with its bytes. Null: it needs none. */
  readonly blob: string | null
}

/**
 * What the transactions of a participant change. The participant has the log and the locks, and calls these in its
 * steps. `commit` and `abort` are called again when the log is replayed, and cannot fail.
 */
export interface Resource {
  /**
   * May the participant promise this change? Returns why not, or the file that the promise must keep. `staged` is why
   * there are no bytes, if there are none.
   */
  promise(change: Change, staged: Staged | Refusal): Refusal | Pick<Promised, 'blob'>
  /** What a yes tells the coordinator. */
  report(change: Change): VoteReport
  /** Both return the files that nothing needs any more. */
  commit(change: Promised): readonly string[]
  abort(change: Promised): readonly string[]
}
