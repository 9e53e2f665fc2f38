// Plays a lesson with and without a stray, and checks the claims of the card's step at every event.
import { cardAt } from '../run/card.ts'
import type { Lesson, Step } from '../run/lesson.ts'
import { follow } from '../run/reach.ts'
import { CHECK_MS, Run } from '../run/run.ts'
import type { Types } from '../world/process.ts'
import { played, type Variant } from './follow.ts'
import type { StepFacts } from './step-facts.ts'
import { type Stray, take } from './strays.ts'

export interface Strays {
  /** The strays after which the claims of the steps are checked. */
  strays(nodes: readonly string[]): readonly Stray[]
  /** How long after the beginning of a step they come. */
  readonly strayAfterMs: readonly number[]
}

/** A slow student lets so much time pass before the next click. It is enough for an election, or for a timeout. */
const SLOW_MS = 6_000

/** All that the card shows of a step. */
export function wordsOf<T extends Types>({ text, aside }: Step<T>): string {
  return [text, ...(aside === undefined ? [] : [aside.question, ...aside.answers])].join(' ')
}

/** A run that calls `check` after every click, after every event, and when a step begins. */
class CheckedRun<T extends Types> extends Run<T> {
  check = (): void => undefined

  override act(...action: Parameters<Run<T>['act']>): boolean {
    const goesOn = super.act(...action)
    this.check()
    return goesOn
  }

  override play(until: number): boolean {
    while (this.now < until) {
      const eventAt = Math.ceil(this.world.scheduler.nextAt)
      const stepCheckAt = this.now - (this.now % CHECK_MS) + CHECK_MS
      const { length } = this.ends
      const goesOn = super.play(Math.min(until, eventAt, stepCheckAt))
      if (this.now >= eventAt || this.ends.length > length) this.check()
      if (!goesOn) return false
    }
    return true
  }

  override advanceTo(until: number): void {
    while (this.now < until) this.play(until)
  }
}

function fails(check: () => void): boolean {
  try {
    check()
    return false
  } catch {
    return true
  }
}

/** Returns each false claim, with the first play in which it was false. */
export function falseClaims<T extends Types, L extends Lesson<T>>(
  { course, lesson, bug }: Variant<T, L>,
  facts: StepFacts<Run<T>>,
  { strays, strayAfterMs }: Strays,
): readonly string[] {
  const plain = played(course, lesson, bug)
  const claims = plain.steps.map((step) =>
    Object.entries(facts).filter(([words]) => wordsOf(step).includes(words)),
  )
  const lastClaim = claims.findLastIndex((each) => each.length > 0)
  const wrong = new Map<string, string>()
  const playWith = (stray: Stray, step: number, afterMs: number, isSlow: boolean) => {
    const run = new CheckedRun<T>({ lesson, bug, actions: [] }, course.protocol(lesson, bug))
    const play = `${JSON.stringify(stray)}, ${afterMs} ms into step ${step + 1}`
    let shown = 0
    run.check = () => {
      const { done, now, seen } = run
      for (const [words, { always, atFirst }] of claims[done.length] ?? []) {
        const isFalse =
          (done.length > shown && fails(() => atFirst?.(run))) ||
          (fails(() => always(run, seen.since)) && !cardAt(course, run, now).isWaiting)
        if (isFalse && !wrong.has(words)) wrong.set(words, `“${words}” at ${now} ms, after ${play}`)
      }
      shown = done.length
    }
    const followUntil = (isThere: () => boolean) => {
      const turns = follow(course, run)
      while (!isThere() && turns.next().done !== true);
    }
    // Without a wait, the stray comes before the clicks of its step. With one, it comes after them.
    for (const { at, ...action } of plain.actions) {
      while (run.now < at && run.done.length < step) run.advanceTo(Math.min(at, run.now + CHECK_MS))
      if (run.done.length < step) run.act(action)
    }
    followUntil(() => run.done.length >= step)
    const strayAt = run.now + afterMs
    followUntil(() => run.now >= strayAt)
    if (!take(course, run, stray)) return
    if (isSlow) run.advanceTo(run.now + SLOW_MS)
    followUntil(() => run.done.length > lastClaim)
  }
  for (let step = 0; step <= lastClaim; step += 1) {
    // A slow student sees the claims of a step for longer, if the step waits for a click.
    const paces =
      plain.steps[step]?.next !== undefined && claims[step]?.length ? [false, true] : [false]
    for (const stray of [[], ...strays(plain.world.names)]) {
      for (const afterMs of strayAfterMs)
        for (const isSlow of paces) playWith(stray, step, afterMs, isSlow)
    }
  }
  return [...wrong.values()]
}
