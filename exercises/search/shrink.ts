// Removes steps as long as the same rule is broken. The result is short, but not always the shortest.
// The budgets are counts and not times, so every machine finds the same run.
import type { Step } from '../simulation/step.ts'
import { type Run, replay, type Setup } from './run.ts'

const MAX_REPLAYS = 3_000
const MAX_WORK = 250_000
const SMALLEST_CLUSTER = 3

export function shrink(found: Run): Run {
  const { setup, steps, livenessPhase, world } = found
  const rule = world.failure?.rule
  const breaksRule = (run: Run) => run.world.failure?.rule === rule
  if (rule?.kind === 'progress') {
    // The full timeout is costly, so it is used only to confirm that the shorter run is stuck, and not just slow.
    const shorter = new Shrinker(found, { ...setup, liveness: 'short' }).shrink()
    const confirmed = replay({ ...shorter.setup, liveness: 'full' }, shorter.steps)
    if (breaksRule(confirmed)) return confirmed
  } else if (livenessPhase === null || !setup.stage.alwaysChecksLiveness) {
    const inSteps = replay({ ...setup, liveness: 'none' }, [
      ...steps,
      ...(livenessPhase?.steps ?? []),
    ])
    if (breaksRule(inSteps)) return new Shrinker(inSteps).shrink()
  }
  return new Shrinker(found).shrink()
}

class Shrinker {
  #best: Run
  #setup: Setup
  #replaysLeft = MAX_REPLAYS
  #workLeft = MAX_WORK

  constructor(found: Run, setup = found.setup) {
    this.#best = found
    this.#setup = setup
  }

  get #steps(): readonly Step[] {
    return this.#best.steps
  }

  shrink(): Run {
    let before: number
    do {
      before = this.#steps.length
      this.#removeStretches()
      this.#removeNodes()
      this.#removeCrashes()
      if (this.#steps.length === before) this.#removePairs()
    } while (this.#steps.length < before)
    return this.#best
  }

  /** Long stretches are halved. Those of up to four steps are tried at every place. */
  #removeStretches(): void {
    let length = this.#steps.length
    while (length >= 1) {
      const isLong = length > 4
      for (let at = this.#steps.length - length; at >= 0; at -= isLong ? length : 1) {
        if (at < this.#steps.length) this.#attempt(this.#steps.toSpliced(at, length))
      }
      length = isLong ? Math.floor(length / 2) : length - 1
    }
  }

  #removeNodes(): void {
    if (this.#setup.size === SMALLEST_CLUSTER) return
    this.#attempt(this.#steps, { ...this.#setup, size: SMALLEST_CLUSTER })
  }

  #removeCrashes(): void {
    for (let at = 0; at < this.#steps.length; at += 1) {
      const step = this.#steps[at]
      if (step === undefined || step.crashAfter === null) continue
      this.#attempt(this.#steps.with(at, { ...step, crashAfter: null }))
    }
  }

  #removePairs(): void {
    for (let first = 0; first < this.#steps.length; first += 1) {
      for (let second = first + 2; second < this.#steps.length; second += 1) {
        this.#attempt(this.#steps.toSpliced(second, 1).toSpliced(first, 1))
      }
    }
  }

  #attempt(steps: readonly Step[], setup = this.#setup): void {
    if (this.#replaysLeft <= 0 || this.#workLeft <= 0) return
    const run = replay(setup, steps)
    const rule = run.world.failure?.rule
    this.#replaysLeft -= 1
    this.#workLeft -= run.world.work
    // An endless loop can take seconds each time.
    if (rule?.kind === 'usageError') this.#replaysLeft = 0
    if (rule !== this.#best.world.failure?.rule) return
    this.#best = run
    this.#setup = setup
  }
}
