import type { Exercise, Stage } from '../exercise.ts'
import { LivenessPhase } from '../simulation/liveness-phase.ts'
import { findMessage, type Message, type Step } from '../simulation/step.ts'
import { World } from '../simulation/world.ts'
import type { Solution } from '../solution/solution.ts'

/** Together with its steps, this decides everything that happens in a run. */
export interface Setup {
  readonly exercise: Exercise
  readonly solution: Solution
  readonly stage: Stage
  readonly size: number
  readonly seed: number
  /** Whether the liveness phase of the stage follows the steps, and with which timeout. */
  readonly liveness: 'none' | 'full' | 'short'
}

/** One run: first its steps, then its liveness phase. */
export class Run {
  readonly setup: Setup
  readonly world: World
  /** The steps that were possible. */
  readonly steps: Step[] = []
  /** The message that arrived in each of those steps. */
  readonly arrived: (Message | null)[] = []
  /** Null unless the run has come to its liveness phase. */
  livenessPhase: LivenessPhase | null = null

  constructor(setup: Setup, isTraced = false) {
    const { exercise, solution, size, seed } = setup
    const ids = exercise.ids.slice(0, size)
    this.setup = setup
    this.world = new World({ solution, ids, seed, isTraced, createJudge: exercise.createJudge })
  }

  /** A caller that has the message of a delivery at hand saves the search for it. */
  take(step: Step, message = this.#messageOf(step)): void {
    const { world } = this
    const { action, crashAfter } = step
    if (world.failure !== null || !world.ids.includes(step.node)) return
    if (action.kind === 'deliver' && message === null) return
    const node = world.node(step.node)
    this.steps.push(step)
    this.arrived.push(message)
    world.stepId = step.id
    if (message !== null) world.deliver(message, crashAfter)
    else if (action.kind === 'ask') world.ask(node, action.request, crashAfter)
    else if (action.kind === 'crash') world.restart(node)
    else world.fireTimers(node, this.setup.exercise.longestWaitMs, crashAfter)
  }

  finish(): this {
    const { stage, seed, liveness } = this.setup
    if (this.world.failure !== null || liveness === 'none' || stage.checkLiveness === undefined)
      return this
    const followsFaults = this.steps.length > 0
    this.livenessPhase = new LivenessPhase(this.world, {
      seed,
      followsFaults,
      hasFullTimeout: liveness === 'full',
    })
    stage.checkLiveness(this.livenessPhase)
    return this
  }

  #messageOf({ node, action }: Step): Message | null {
    if (action.kind !== 'deliver') return null
    const sent = this.world.messages.filter(({ to }) => to === node)
    const allowsCopies = this.setup.stage.features.includes('late messages')
    return findMessage(action.message, sent, allowsCopies) ?? null
  }
}

export function replay(setup: Setup, steps: readonly Step[], { isTraced = false } = {}): Run {
  const run = new Run(setup, isTraced)
  for (const step of steps) run.take(step)
  return run.finish()
}
