import type { Types } from '../world/process.ts'
import { Random } from '../world/random.ts'
import { isOff } from '../world/recording.ts'
import type { TimedAction } from '../world/world.ts'
import type { Course } from './course.ts'
import type { Lesson } from './lesson.ts'
import { Run } from './run.ts'

/** How long one trial lasts, and the longest time in it without a click. */
const LONGEST_MS = 25_000
const LONGEST_PAUSE_MS = 3_000
const MAX_TRIES = 1_000
/** What can happen to a message. */
const MESSAGE_FAULTS = ['drop', 'delay', 'copy'] as const
/** With fewer clicks, the violation may come later than before. This much later is still accepted. */
const SLACK_MS = 3_000

/** The state of a search. */
export interface SearchState<Request> {
  readonly tries: number
  /** The shortest list of actions so far that violates an invariant. Null if none was found yet. */
  readonly found: readonly TimedAction<Request>[] | null
  /** When they violate it. */
  readonly at: number
}

/**
 * Searches for clicks that violate an invariant. It fuzzes until one is violated, and then shrinks the list to the
 * clicks that are needed. It yields every few milliseconds, so that the page stays responsive.
 */
export function* search<T extends Types, L extends Lesson<T>>(
  course: Course<T, L>,
  lesson: L,
  bug: string | null,
  seed: number,
): Generator<SearchState<T['request']>, void> {
  const play = (actions: readonly TimedAction<T['request']>[]) =>
    new Run({ lesson, bug, actions }, course.protocol(lesson, bug))
  for (let tries = 1; tries <= MAX_TRIES; tries += 1) {
    const run = play([])
    fuzz(course, run, new Random(seed + tries, 'clicks').next, LONGEST_MS)
    yield { tries, found: null, at: 0 }
    const end = firstViolationAt(course, run)
    if (end === null) continue
    let at = end
    const isEnough = (actions: readonly TimedAction<T['request']>[]) => {
      const shorter = play(actions)
      shorter.advanceTo(end + SLACK_MS)
      if (course.showsHarm?.(shorter.seen) === false) return false
      const violatedAt = firstViolationAt(course, shorter)
      at = violatedAt ?? at
      return violatedAt !== null
    }
    let found: readonly TimedAction<T['request']>[] = run.actions.filter((each) => each.at <= end)
    // An empty disk can hide the harm. A crash silences the node too, and keeps its disk.
    if (!isEnough(found)) found = found.map(crashForWipe)
    if (!isEnough(found)) continue
    yield { tries, found, at }
    for (let length = Number.POSITIVE_INFINITY; found.length < length; ) {
      length = found.length
      for (let index = length - 1; index >= 0; index -= 1) {
        const fewer = found.toSpliced(index, 1)
        if (isEnough(fewer)) found = fewer
        yield { tries, found, at }
      }
    }
    return
  }
}

function crashForWipe<Request>(action: TimedAction<Request>): TimedAction<Request> {
  return action.kind === 'wipe' ? { ...action, kind: 'crash' } : action
}

/**
 * When the first invariant was violated, or the first node stopped on an assertion, which may keep it from a violation.
 * Null if neither has happened. An invariant with a limit does not count, because the viewer can exceed its limit.
 */
export function firstViolationAt<T extends Types, L extends Lesson<T>>(
  { lamps }: Course<T, L>,
  { world }: Run<T>,
): number | null {
  const [[violated], [failed]] = [world.recording.violations, world.recording.assertions]
  if (failed !== undefined && failed.at < (violated?.at ?? Number.POSITIVE_INFINITY))
    return failed.at
  const lamp = lamps.find(({ id }) => id === violated?.invariant)
  return violated === undefined || lamp?.hasLimit === true ? null : violated.at
}

/** Does random things that a viewer could do, at random times, until that time or until something breaks. */
export function fuzz<T extends Types, L extends Lesson<T>>(
  course: Course<T, L>,
  run: Run<T>,
  random: () => number,
  until: number,
): void {
  const { recording } = run.world
  const pick = <Item>(items: readonly Item[]) => items[Math.floor(random() * items.length)]
  while (run.now < until && recording.violations.length + recording.assertions.length === 0) {
    // Most waits are short, because many bugs appear only when things happen close together.
    run.advanceTo(run.now + Math.ceil(random() ** 3 * LONGEST_PAUSE_MS))
    const clientRequest = course.clientRequest(recording, run.now)
    const node = pick(run.world.names)
    if (node === undefined) return
    const health = recording.moment(node, run.now)?.health
    const flight = pick(recording.flightsAt(run.now))
    if (random() < 0.08 && flight !== undefined) {
      run.act({ kind: pick(MESSAGE_FAULTS) ?? 'drop', message: flight.id })
    } else if (random() < 0.3 && clientRequest.why === null) {
      for (const action of clientRequest.control.actions) run.act(action)
    } else if (isOff(health)) {
      run.act({ kind: 'start', node })
    } else {
      for (const action of pick(course.controls(node, recording, run.now))?.actions ?? [])
        run.act(action)
    }
  }
}
