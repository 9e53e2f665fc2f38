import type { Course } from '../run/course.ts'
import type { Lesson } from '../run/lesson.ts'
import { ended, follow } from '../run/reach.ts'
import { Run } from '../run/run.ts'
import type { Types } from '../world/process.ts'

/** A lesson with its rule on or off. */
export interface Variant<T extends Types, L extends Lesson<T>> {
  readonly course: Course<T, L>
  readonly lesson: L
  readonly bug: string | null
}

/** Plays a lesson with the clicks that its steps ask for, or with fewer of them. */
export function played<T extends Types, L extends Lesson<T>>(
  course: Course<T, L>,
  lesson: L,
  bug: string | null = null,
  maxClicks = 100,
): Run<T> {
  const run = new Run<T>({ lesson, bug, actions: [] }, course.protocol(lesson, bug))
  ended(follow(course, run, { maxClicks }))
  return run
}
