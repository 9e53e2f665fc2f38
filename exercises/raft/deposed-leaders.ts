// What a node keeps from an earlier leadership, its own or another's, must not prevent the next. In every other run n1
// stays off after these steps, so n2 and n3 must elect a leader and keep it.
import type { ScriptedRun } from '../exercise.ts'
import type { Random } from '../simulation/random.ts'
import type { RaftJudge } from './judge.ts'
import { between, Script } from './script.ts'

const SURVIVORS = ['n2', 'n3']

export function deposeLeaders(run: ScriptedRun<RaftJudge>, random: Random): void {
  random.pick([followFirstLeader, deposeSurvivors, deposeSurvivors])(run, random)
}

/** n1 is the first leader that the others hear. */
function followFirstLeader(run: ScriptedRun<RaftJudge>): void {
  const script = new Script(run, SURVIVORS)
  if (!script.elect('n1')) return
  script.timeOut('n1')
  script.deliver(between('n1', SURVIVORS))
}

/** n2 and n3 each win a term. Then they learn of a later one from n1: by its requests, or only by its replies. */
function deposeSurvivors(run: ScriptedRun<RaftJudge>, random: Random): void {
  const script = new Script(run, ['n1'])
  for (const leader of SURVIVORS) {
    if (!script.elect(leader)) return
    script.outlastTimers(leader)
  }
  const { messages } = run.world
  const beforeCampaign = messages.length
  script.timeOut('n1')
  const unheard = random.chance(0.5) ? messages.length : beforeCampaign
  for (const leader of SURVIVORS) script.timeOut(leader)
  const isLate = (message: (typeof messages)[number]) => messages.indexOf(message) >= unheard
  script.deliver((message) => isLate(message) && between('n1', SURVIVORS)(message))
}
