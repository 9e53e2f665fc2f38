// What two-phase commit must achieve when the faults have ended.

import { reach } from '../simulation/goal.ts'
import type { LivenessPhase } from '../simulation/liveness-phase.ts'
import { COORDINATOR, type CommitJudge } from './judge.ts'
import { PROGRESS, TERMINATION } from './rules.ts'

type CommitPhase = LivenessPhase<CommitJudge>

const SLOW_AFTER_MS = 15_000
const REMEDY = 'Time out and retry at least every 3 s, also after many tries.'
/** After faults, a transaction may abort because an older one is still in its way. So the client tries again. */
const PAUSES_OF_CLIENT_MS = [0, 15_000, 600_000]

/** The old transactions end, and so does a new one, which only the `refuser` cannot prepare. */
export function finishes(phase: CommitPhase, refuser: string | null = null): void {
  const { world } = phase
  const wanted = refuser === null ? 'commit' : 'abort'
  phase.announce(COORDINATOR, 'from here on, the network works')
  if (!settles(phase)) return
  for (const pause of phase.options.followsFaults ? PAUSES_OF_CLIENT_MS : [0]) {
    if (pause > 0) phase.runUntil(pause, () => false)
    const request = world.judge.newRequest(refuser)
    phase.ask(world.node(COORDINATOR), request)
    const isAnswered = reach(phase, {
      rule: PROGRESS,
      slowAfterMs: SLOW_AFTER_MS,
      remedy: REMEDY,
      isReached: () => world.judge.answerTo(request) !== undefined,
      missing: () => `${COORDINATOR} has not called io.decide for ${request.name}`,
    })
    if (!isAnswered || !settles(phase) || world.judge.answerTo(request) === wanted) return
  }
  world.fail(PROGRESS, `The network works and all can prepare, but ${COORDINATOR} aborts.`)
}

/** While a node is cut off, nobody may time out and decide alone, give up, or forget the decision. */
export function outlastsPartition(phase: CommitPhase): void {
  const minutes = phase.options.seed % 4 === 3 ? 20 : 2
  phase.cutOff(minutes, () => phase.world.judge.undecided() === null)
  finishes(phase)
}

function settles(phase: CommitPhase): boolean {
  const { judge } = phase.world
  return reach(phase, {
    rule: TERMINATION,
    slowAfterMs: SLOW_AFTER_MS,
    remedy: REMEDY,
    isReached: () => judge.undecided() === null,
    missing: () => judge.undecided() ?? '',
  })
}
