import { actionsOf } from '../run/click.ts'
import type { Course } from '../run/course.ts'
import type { Click, Lesson } from '../run/lesson.ts'
import type { Run } from '../run/run.ts'
import type { Types } from '../world/process.ts'

/** A click, a wait in milliseconds, or a fault of all messages in flight. */
export type Stray = readonly (Click | number | { readonly messages: 'drop' | 'delay' | 'copy' })[]

export function straysOf(nodes: readonly string[]): readonly Stray[] {
  const choices = ['crash', 'cut', 'join', 'pause', 'wipe', 'fill', 'timeout']
  const ofNode = (node: string, at: number): Stray[] => [
    [node],
    ...choices.map((choice) => [`${node} ${choice}`]),
    [`${node} crash`, 1000, node],
    [`${node} crash`, 'add', 3000, node],
    [`${node} fill`, 'add', 2000, `${node} empty`],
    ['add', 2000, `${node} wipe`],
    [`${node} fill`, 'add', 2000, `${node} empty`, 'add'],
    [`${node} empty`, 'n1 fill'],
    ...nodes.slice(at + 1).map((other) => [`${node}-${other}`]),
  ]
  const waits = [500, 1500, 5000].map((ms) => [ms])
  const faults = (['drop', 'delay', 'copy'] as const).map((messages) => [{ messages }])
  return [[], ['add'], ['add', 150, 'add'], ...waits, ...faults, ...nodes.flatMap(ofNode)]
}

/** False: it is not possible now. */
export function take<T extends Types, L extends Lesson<T>>(
  course: Course<T, L>,
  run: Run<T>,
  stray: Stray,
): boolean {
  const { recording } = run.world
  return stray.every((each) => {
    if (typeof each === 'number') run.advanceTo(run.now + each)
    else if (typeof each === 'object') {
      for (const { id } of recording.flightsAt(run.now))
        run.act({ kind: each.messages, message: id })
    } else {
      const actions = actionsOf(course, recording, run.now, each)
      for (const action of actions ?? []) run.act(action)
      return actions !== null
    }
    return true
  })
}
