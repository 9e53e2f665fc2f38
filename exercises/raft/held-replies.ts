// A leader must ignore replies to what it sent in an earlier term. Copies of old replies do not test that in a solution
// which takes one reply for each call. So this scenario delays the first copy:
//
// 1. n1 leads, and sends commands only to n5. The last replies of n5 are held back.
// 2. n2 wins the next term, and overwrites those entries on n1.
// 3. n1 leads again, and sends new commands only to n2.
// 4. The replies arrive. If n1 counts them, it commits an entry that two of five nodes have.
import type { ScriptedRun } from '../exercise.ts'
import type { Random } from '../simulation/random.ts'
import type { Action, Message } from '../simulation/step.ts'
import type { RaftJudge } from './judge.ts'

const VOTERS = ['n3', 'n4']
const MAX_TIMEOUTS = 4
/** In some solutions, every reply causes another request. */
const MAX_DELIVERIES = 40

export function holdRepliesAcrossElections(run: ScriptedRun<RaftJudge>, random: Random): void {
  const script = new Script(run)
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

/** Takes ordinary steps, so the run is shrunk and replayed like any other. It never reads what a message says. */
class Script {
  readonly #run: ScriptedRun<RaftJudge>
  readonly #judge: RaftJudge

  constructor(run: ScriptedRun<RaftJudge>) {
    this.#run = run
    this.#judge = run.world.judge
  }

  /** False: it did not win. The voters never hear of a win, so they do not refuse the next candidate for that reason. */
  elect(candidate: string): boolean {
    const isOfElection = between(candidate, VOTERS)
    for (let count = 0; count < MAX_TIMEOUTS && !this.#leads(candidate); count += 1) {
      this.#take(candidate, { kind: 'wait' })
      this.deliver((message) => isOfElection(message) && !this.#leads(candidate))
    }
    return this.#leads(candidate)
  }

  /** The wait is for a leader that sends entries only with its heartbeats. */
  propose(leader: string, commands: number): void {
    for (let count = 0; count < commands && this.#leads(leader); count += 1) {
      this.#take(leader, { kind: 'ask', request: this.#judge.newRequest() })
    }
    this.#take(leader, { kind: 'wait' })
  }

  replicate(leader: string, follower: string, commands: number): void {
    this.deliver(between(leader, [follower]))
    for (let count = 0; count < commands; count += 1) {
      this.propose(leader, 1)
      this.deliver(between(leader, [follower]))
    }
  }

  /** Delivers such messages, the oldest first, and also those that they cause. */
  deliver(isChosen: (message: Message) => boolean): void {
    for (let count = 0; count < MAX_DELIVERIES; count += 1) {
      const message = this.#run.world.messages.find((it) => it.arrivals === 0 && isChosen(it))
      if (message === undefined) return
      this.#take(message.to, { kind: 'deliver', message }, message)
    }
  }

  #leads(node: string): boolean {
    return this.#judge.stateOf(node).role === 'leader'
  }

  #take(node: string, action: Action, message: Message | null = null): void {
    this.#run.take({ id: this.#run.steps.length + 1, node, action, crashAfter: null }, message)
  }
}

function between(node: string, peers: readonly string[]): (message: Message) => boolean {
  return ({ from, to }) =>
    (from === node && peers.includes(to)) || (to === node && peers.includes(from))
}
