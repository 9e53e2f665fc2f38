import type { Types } from '../world/process.ts'
import type { TimedAction } from '../world/world.ts'
import type { Course } from './course.ts'
import { detoursOf } from './detours.ts'
import type { Lesson } from './lesson.ts'
import { describeActions } from './lines.ts'
import { type Detour, ended, reaches } from './reach.ts'
import type { Run } from './run.ts'

/** Reachability is checked after every click, and again after this much time of the run. */
const AGAIN_MS = 2_000

/** How long quick and slow viewers take for a click. */
const CLICK_MS = [700, 3_000, 10_000]

/** A moment of a run, and what the viewer did before. */
interface State<T extends Types> {
  readonly actions: readonly TimedAction<T['request']>[]
  readonly at: number
}

/** Knows whether a run can still reach the goal of its lesson. */
export class Outlook<T extends Types, L extends Lesson<T>> {
  readonly run: Run<T>
  /** Neither the steps alone nor any detour before them reaches the goal. */
  isLost = false
  /** What the viewer must do before the steps lead to the goal again. Null if nothing is needed, or nothing helps. */
  detour: Detour<T['request']> | null = null
  /** For each number of actions, the last known state from which the steps alone reached the goal. */
  #reachable: readonly State<T>[] = []
  readonly #course: Course<T, L>
  readonly #lesson: L
  #asked: State<T> | null = null
  #answer: Generator<void, void> | null = null

  constructor(course: Course<T, L>, lesson: L, run: Run<T>) {
    this.#course = course
    this.#lesson = lesson
    this.run = run
  }

  get lastReachable(): State<T> {
    return this.#reachable.at(-1) ?? { actions: [], at: this.#lesson.begin }
  }

  /** Where Back leads. After a stray click, the goal may have been in reach only for a viewer who clicks at once. */
  wayBack(): State<T> {
    const isSafe = ({ actions, at }: State<T>) =>
      CLICK_MS.every((clickMs) => {
        const plan = { actions, bug: this.run.bug }
        return ended(reaches(this.#course, this.#lesson, plan, at, undefined, { clickMs }))
      })
    return this.#reachable.findLast(isSafe) ?? { actions: [], at: this.#lesson.begin }
  }

  /** Computes for a few milliseconds. Returns false if there is nothing to compute. */
  think(): boolean {
    const { actions, now, step } = this.run
    if (step === undefined) return false
    const { actions: before = null, at = 0 } = this.#asked ?? {}
    const hasClicked = before?.length !== actions.length
    if (hasClicked) this.detour = null
    if (hasClicked || (this.#answer === null && now > at + AGAIN_MS)) {
      this.#asked = { actions: [...actions], at: now }
      this.#answer = this.#check(this.#asked, detoursOf(this.run))
    }
    if (this.#answer?.next().done === false) return true
    this.#answer = null
    return false
  }

  *#check(state: State<T>, detours: readonly Detour<T['request']>[]): Generator<void, void> {
    const plan = { actions: state.actions, bug: this.run.bug }
    for (const detour of [undefined, ...detours]) {
      if (!(yield* reaches(this.#course, this.#lesson, plan, state.at, detour))) continue
      const earlier = this.#reachable.filter(({ actions }) => actions.length < state.actions.length)
      if (detour === undefined) this.#reachable = [...earlier, state]
      this.isLost = false
      this.detour = detour ?? null
      return
    }
    this.isLost = true
    this.detour = null
  }

  /** Whether the viewer has clicked since the goal was last in reach. If not, only time has passed. */
  get hasClicked(): boolean {
    return this.run.actions.length > this.lastReachable.actions.length
  }

  /** Why the goal is out of reach: what the viewer did since it was in reach, and what the goal needs. */
  why(): string {
    const { goal, actions } = this.run
    const since = actions.slice(this.lastReachable.actions.length)
    const deeds = describeActions(this.#course, since, this.run.world.names.length)
    const [deed] = deeds.map(({ text }) => text.replace(/\. .*/, '.'))
    const cause =
      deed ?? (this.hasClicked ? 'Your request came in between.' : 'Too much time has passed.')
    return `${cause} ${goal.needs ?? ''}`
  }
}
