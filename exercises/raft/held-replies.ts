// A leader must ignore replies to what it sent in an earlier term. Copies of old replies do not test that in a solution
// which takes one reply for each call. So this scenario delays the first copy:
//
// 1. n1 leads, and sends commands only to n5. The last replies of n5 are held back.
// 2. n2 wins the next term, and overwrites those entries on n1.
// 3. n1 leads again, and sends new commands only to n2.
// 4. The replies arrive. If n1 counts them, it commits an entry that two of five nodes have.
import type { ScriptedRun } from '../exercise.ts'
import type { Random } from '../simulation/random.ts'
import type { RaftJudge } from './judge.ts'
import { Script } from './script.ts'

const VOTERS = ['n3', 'n4']

export function holdRepliesAcrossElections(run: ScriptedRun<RaftJudge>, random: Random): void {
  const script = new Script(run, VOTERS)
  if (!script.elect('n1')) return
  script.replicate('n1', 'n5', random.pick([0, 1, 2, 3]))
  script.propose('n1', random.pick([1, 2, 3]))
  script.deliver(({ to }) => to === 'n5')

  if (!script.elect('n2')) return
  script.replicate('n2', 'n1', random.pick([0, 1, 1]))

  if (!script.elect('n1')) return
  script.replicate('n1', 'n2', random.pick([0, 1, 2]))
  script.deliver(({ from, to }) => from === 'n5' && to === 'n1')
  script.replicate('n1', 'n2', 2)
}
