// What the search needs to know about an exercise. raft/stages.ts and commit/stages.ts define them.

import type { Cluster, Judge } from './simulation/judge.ts'
import type { LivenessPhase } from './simulation/liveness-phase.ts'
import type { Random } from './simulation/random.ts'
import type { Message, Step } from './simulation/step.ts'
import type { World } from './simulation/world.ts'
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
  /** How many random steps a run has before its liveness phase. */
  readonly steps: number
  /** In place of the sizes of the exercise. */
  readonly size?: number
  /** What the random steps include, besides timers, partitions and lost messages. */
  readonly features: readonly ('requests' | 'late messages' | 'crashes')[]
  /** A run takes one of these in place of the random values. */
  readonly faultProfiles?: readonly Partial<FaultProfile>[]
  /** The last `runs` of the stage follow a script, for a mistake that random steps hardly ever reach. */
  readonly scenario?: { readonly runs: number; play(run: ScriptedRun<J>, random: Random): void }
  /** Every run has a liveness phase, and shrinking keeps it. Otherwise every third run has it. */
  readonly alwaysChecksLiveness?: true
  checkLiveness?(phase: LivenessPhase<J>): void
}

/** What a scenario needs of its run. */
export interface ScriptedRun<J extends Judge = Judge> {
  readonly world: World<J>
  readonly steps: readonly Step[]
  take(step: Step, message: Message | null): void
}

/** The faults of one run. A probability is for each step, unless its comment says otherwise. */
export interface FaultProfile {
  /** The network is partitioned anew. */
  readonly partitionProbability: number
  /** A node that has just reached a turning point is cut off. */
  readonly isolationProbability: number
  /** Before it is cut off, the node gets its old messages again. */
  readonly redeliveryProbability: number
  /** A timer fires although messages are on their way. */
  readonly earlyTimeoutProbability: number
  readonly requestProbability: number
  /** For each message: it is lost. */
  readonly lossProbability: number
  /** A message overtakes others. */
  readonly reorderProbability: number
  /** Any earlier message arrives. */
  readonly staleMessageProbability: number
  /** For each message: it arrives twice in a row. */
  readonly duplicateProbability: number
  readonly crashProbability: number
  /** How many nodes time out. With two, the same node leads again and again, and meets its own past. */
  readonly rivals: number
  /** Messages between the rivals are lost. */
  readonly keepsRivalsApart?: true
  /** The random steps end at the first turning point. */
  readonly endsAtTurningPoint?: true
}
