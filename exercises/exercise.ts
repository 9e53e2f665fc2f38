// What the search needs to know about an exercise. raft/stages.ts and commit/stages.ts define the two that exist.
import type { Calm } from './simulation/calm.ts'
import type { Cluster, Judge } from './simulation/judge.ts'
import type { Handlers } from './solution/solution.ts'

export interface Exercise<J extends Judge = Judge> {
  readonly handlers: readonly (keyof Handlers)[]
  /** The paper whose sections the rules name. */
  readonly paper: string
  /** The nodes of the largest cluster. A smaller one has the first of them. */
  readonly ids: readonly string[]
  /** The runs of a stage take these sizes in turn. */
  readonly sizes: readonly number[]
  /** A step in which a node waits ends after this time, even if its timers have done nothing. */
  readonly longestWaitMs: number
  readonly stages: readonly Stage<J>[]
  createJudge(cluster: Cluster): J
}

export interface Stage<J extends Judge = Judge> {
  readonly name: string
  readonly runs: number
  /** How many random steps a run has before its calm end. */
  readonly steps: number
  /** In place of the sizes of the exercise. */
  readonly size?: number
  /** What the random steps include, besides timers, partitions and lost messages. */
  readonly features: readonly ('requests' | 'late messages' | 'crashes')[]
  /** A run takes one of these in place of the random values. */
  readonly mixtures?: readonly Partial<Mixture>[]
  /** The end is what this stage is about: every run has it, and shrinking keeps it. Otherwise every third run has it. */
  readonly isAboutEnd?: true
  end?(calm: Calm<J>): void
}

/** The faults of one run. A number is a probability for each step, unless its comment says otherwise. */
export interface Mixture {
  /** The network is partitioned anew. */
  readonly partition: number
  /** A node that has just reached a turning point is cut off. */
  readonly strike: number
  /** Before such a strike, the node gets its old messages again. */
  readonly echo: number
  /** A timer fires although messages are on their way. */
  readonly earlyTimer: number
  readonly request: number
  /** For each message: it is lost. */
  readonly lose: number
  /** A message overtakes others. */
  readonly reorder: number
  /** Any earlier message arrives. */
  readonly stale: number
  /** For each message: it arrives twice in a row. */
  readonly duplicate: number
  readonly crash: number
  /** How many nodes time out. With two, the same node leads again and again, and meets its own past. */
  readonly rivals: number
  /** Messages between the rivals are lost. */
  readonly keepsRivalsApart?: true
  /** The random steps end at the first turning point. */
  readonly endsAtTurningPoint?: true
}
