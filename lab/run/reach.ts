import type { Types } from '../world/process.ts'
import type { Action } from '../world/world.ts'
import { actionsOf } from './click.ts'
import type { Course } from './course.ts'
import { isOnlyWaiting, type Lesson } from './lesson.ts'
import { CHECK_MS, Run, type RunPlan } from './run.ts'

/** A step is done within this time, or never. In milliseconds of the run. */
const STEP_TIMEOUT_MS = 20_000

/** What the viewer must do before the steps lead to the goal again: these actions, and then wait. */
export interface Detour<Request> {
  readonly actions: readonly Action<Request>[]
  readonly waitMs: number
  /** These actions follow the wait. The card names them only when their time has come. */
  readonly later?: readonly Action<Request>[]
}

/** How the viewer follows the card. */
interface Pace {
  readonly maxClicks?: number
  /** How long a click takes while time passes. */
  readonly clickMs?: number
}

/** Plays a new run up to that time. Like `follow`, it yields every few milliseconds, so that the page stays responsive. */
export function* replayed<T extends Types, L extends Lesson<T>>(
  course: Course<T, L>,
  lesson: L,
  { bug, actions }: Pick<RunPlan<T>, 'bug' | 'actions'>,
  until: number,
): Generator<void, Run<T>> {
  const run = new Run<T>({ lesson, bug, actions: [] }, course.protocol(lesson, bug))
  for (const { at, ...action } of [...actions, { at: until }]) {
    while (run.now + CHECK_MS < at) {
      run.advanceTo(run.now + CHECK_MS)
      yield
    }
    run.advanceTo(at)
    if ('kind' in action) run.act(action)
  }
  return run
}

/** Does just what the card says: clicks where it asks for a click, and else lets time pass. Returns whether the goal is reached. */
export function* follow<T extends Types, L extends Lesson<T>>(
  course: Course<T, L>,
  run: Run<T>,
  { maxClicks = 100, clickMs = 0 }: Pace = {},
): Generator<void, boolean> {
  const start = run.now
  let [clicks, askedAt, isStopped] = [0, start, run.hasStopped]
  for (let step = run.step; step !== undefined; step = run.step) {
    const { seen, now } = run
    if (now > Math.max(start, seen.since) + STEP_TIMEOUT_MS + clicks * clickMs) return false
    const click = isOnlyWaiting(course, step, seen) ? null : (step.next?.(seen) ?? null)
    const actions = click === null ? null : actionsOf(course, seen.recording, now, click)
    if (actions !== null && clicks < maxClicks && (isStopped || now >= askedAt + clickMs)) {
      for (const action of actions) isStopped = !run.act(action) || isStopped
      clicks += 1
      askedAt = now
    } else {
      isStopped = !run.play(now + CHECK_MS)
      if (actions === null) askedAt = run.now
      yield
    }
  }
  return true
}

/** Returns what a generator returns at its end. */
export function ended<Result>(turns: Generator<unknown, Result>): Result {
  for (;;) {
    const { done, value } = turns.next()
    if (done === true) return value
  }
}
