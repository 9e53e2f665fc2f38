import type { Node } from './node.ts'
import type { Random } from './random.ts'
import type { Request } from './step.ts'

export interface Rule {
  readonly name: string
  /** `safety`: something bad has happened. `progress`: something good does not happen. `advice` fails no solution. */
  readonly kind: 'safety' | 'progress' | 'advice' | 'usageError'
  /** One sentence, with its section of the paper. */
  readonly explanation: string
  /** The id of a lesson of the lab. */
  readonly lesson?: string
}

export interface Failure {
  readonly rule: Rule
  /** What has happened in this run. */
  readonly text: string
  /** What the learner's code has thrown. */
  readonly error?: unknown
}

/** What a judge sees of the simulation. */
export interface Cluster {
  readonly ids: readonly string[]
  node(id: string): Node
  /** Counts one thing that the running node does to the outside. False: the node has crashed just before. */
  effect(call: string): boolean
  fail(rule: Rule, text: string): void
}

/** Checks the rules of one protocol during one run, and plays its clients. It never reads a message. */
export interface Judge {
  /** A node that has just won, committed or decided. That is a good moment for a fault. */
  turningPoint: string | null
  /** Whether `describe` shows a log. */
  readonly hasLog?: boolean
  /** Is called at every start of a node. Returns what this protocol adds to `io`. */
  start(node: Node): object
  /** A request that one of these nodes could get now. */
  nextRequest(among: readonly string[], random: Random): { node: string; request: Request } | null
  ask(node: Node, request: Request): void
  leaderAmong?(ids: readonly string[]): string | undefined
  /** Is called after every handler that has run to its end. */
  inspect?(node: Node): void
  /** The state of a node in words, for the diagram. */
  describe?(node: Node): string
}
