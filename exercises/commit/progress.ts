// What two-phase commit must achieve when the faults have ended.
import type { Calm } from '../simulation/calm.ts'
import { reach } from '../simulation/patience.ts'
import { COORDINATOR, type CommitJudge } from './judge.ts'
import { PROGRESS, TERMINATION } from './rules.ts'

type CommitCalm = Calm<CommitJudge>

const SLOW_AFTER_MS = 15_000
const REMEDY = 'Time out and retry at least every 3 s, also after many tries.'
/** After faults, a transaction may abort because an older one is still in its way. So the client tries again. */
const PAUSES_OF_CLIENT_MS = [0, 15_000, 600_000]

/** The old transactions end, and so does a new one, which only the `refuser` cannot prepare. */
export function finishes(calm: CommitCalm, refuser: string | null = null): void {
  const { world } = calm
  const wanted = refuser === null ? 'commit' : 'abort'
  calm.announce(COORDINATOR, 'from here on, the network works')
  if (!settles(calm)) return
  for (const pause of calm.options.followsFaults ? PAUSES_OF_CLIENT_MS : [0]) {
    if (pause > 0) calm.runUntil(pause, () => false)
    const request = world.judge.newRequest(refuser)
    calm.ask(world.node(COORDINATOR), request)
    const isAnswered = reach(calm, {
      rule: PROGRESS,
      slowAfterMs: SLOW_AFTER_MS,
      remedy: REMEDY,
      isReached: () => world.judge.answerTo(request) !== undefined,
      missing: () => `${COORDINATOR} has not called io.decide for ${request.name}`,
    })
    if (!isAnswered || !settles(calm) || world.judge.answerTo(request) === wanted) return
  }
  world.fail(PROGRESS, `The network works and all can prepare, but ${COORDINATOR} aborts.`)
}

/** While a node is cut off, nobody may lose patience and decide alone, give up, or forget the decision. */
export function outlastsPartition(calm: CommitCalm): void {
  const minutes = calm.options.seed % 4 === 3 ? 20 : 2
  calm.cutOff(minutes, () => calm.world.judge.undecided() === null)
  finishes(calm)
}

function settles(calm: CommitCalm): boolean {
  const { judge } = calm.world
  return reach(calm, {
    rule: TERMINATION,
    slowAfterMs: SLOW_AFTER_MS,
    remedy: REMEDY,
    isReached: () => judge.undecided() === null,
    missing: () => judge.undecided() ?? '',
  })
}
