// A participant may tell a peer "abort" before it has voted. Then it must never vote yes, not even after a crash.
// Random steps find a breach only once in thousands of runs.
//
// 1. The request for the vote of one participant is held back. The other participants vote.
// 2. One of those hears no decision, and its timers fire. Only the other participants get its messages.
// 3. The participant that has not voted crashes, while it answers or afterwards. Then it gets the request.
import type { ScriptedRun } from '../exercise.ts'
import type { Random } from '../simulation/random.ts'
import type { Action, Message } from '../simulation/step.ts'
import { COORDINATOR, type CommitJudge } from './judge.ts'

/** A participant may ask the coordinator several times before it asks its peers. */
const TIMEOUTS = [1, 2, 3, 5, 12, 25]
/** After so many effects of its answer. So a participant can crash between `send` and `persist`. */
const CRASHES = [null, 1, 2]
/** In some solutions, every reply causes another request. */
const MAX_DELIVERIES = 80

export function overtakeRequest(run: ScriptedRun<CommitJudge>, random: Random): void {
  const { ids, judge, messages } = run.world
  const participants = ids.filter((id) => id !== COORDINATOR)
  const late = random.pick(participants)
  const asker = random.pick(participants.filter((id) => id !== late))
  const take = (node: string, action: Action): void =>
    run.take({ id: run.steps.length + 1, node, action, crashAfter: null }, null)
  const deliver = (isChosen: (message: Message) => boolean, lateCrash: number | null = null) => {
    for (let count = 0; count < MAX_DELIVERIES; count += 1) {
      const message = messages.find((it) => it.arrivals === 0 && isChosen(it))
      if (message === undefined) return
      const action = { kind: 'deliver', message } as const
      const crashAfter = message.to === late ? lateCrash : null
      run.take({ id: run.steps.length + 1, node: message.to, action, crashAfter }, message)
    }
  }

  take(COORDINATOR, { kind: 'ask', request: judge.newRequest(null) })
  deliver(({ to }) => to !== late)
  for (let left = random.pick(TIMEOUTS); left > 0; left -= 1) take(asker, { kind: 'wait' })
  deliver(({ from, to }) => from !== COORDINATOR && to !== COORDINATOR, random.pick(CRASHES))
  take(late, { kind: 'crash' })
  deliver(({ from, to }) => from === late || to === late)
}
