// Tells a slow solution from one that is stuck. In doubt it is slow, because a false accusation is worse than a miss.

import type { Rule } from './judge.ts'
import type { LivenessPhase } from './liveness-phase.ts'

const LIVENESS_TIMEOUT_MS = 10 * 60_000
/** A node that backs off may wait some times as long as it has waited so far. */
const BACKOFF_FACTOR = 4
/** The longer wait for such a node is given up after so much work, without a verdict. */
const MAX_EXTRA_WORK = 300_000
const RETRY_MS = 5_000

interface Goal {
  readonly rule: Rule
  readonly slowAfterMs: number
  /** What to change if it is slow. */
  readonly remedy: string
  isReached(): boolean
  /** What is still missing, to follow "After 15 s, ". */
  missing(): string
  /** Is called at the beginning and then from time to time, so that a client can try again. */
  retry?(): void
}

/** Lets time pass until the goal is reached. False: it was not, and the run should end. */
export function reach(phase: LivenessPhase, goal: Goal): boolean {
  const { world } = phase
  const began = phase.now
  const age = Math.max(...world.nodes.map((node) => Math.max(node.clock, ...node.timers.values())))
  const endsWithin = (ms: number, isDone = goal.isReached) => {
    while (phase.now < began + ms) {
      goal.retry?.()
      const slice = Math.max(RETRY_MS, Math.floor((phase.now - began) / 4))
      if (phase.runUntil(Math.min(slice, began + ms - phase.now), isDone)) return true
    }
    return false
  }
  const complaint = () => `After ${duration(phase.now - began)}, ${goal.missing()}.`

  let hasEnded = endsWithin(goal.slowAfterMs)
  if (!hasEnded && phase.options.hasFullTimeout) {
    phase.advice ??= `${complaint()} ${goal.remedy}`
    hasEnded = endsWithin(LIVENESS_TIMEOUT_MS)
    const maxWork = world.work + MAX_EXTRA_WORK
    hasEnded ||= endsWithin(BACKOFF_FACTOR * age, () => goal.isReached() || world.work > maxWork)
  }
  if (!hasEnded) world.fail(goal.rule, complaint())
  return world.failure === null && goal.isReached()
}

export function duration(ms: number): string {
  if (ms < 1000) return `${Math.round(ms)} ms`
  return ms < 120_000 ? `${Math.round(ms / 100) / 10} s` : `${Math.round(ms / 60_000)} minutes`
}
