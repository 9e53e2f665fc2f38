import type { Step } from '../../common/sequence/sequence.ts'
import { commonStep, type FaultEvent } from '../../common/sequence/trace.ts'
import type { Name, Types } from '../world/process.ts'
import { lineOf } from '../world/recording.ts'
import type { Course } from './course.ts'
import type { Lesson } from './lesson.ts'
import type { Run } from './run.ts'
import type { Stretch } from './stretch.ts'

/** What was done to the nodes, as notes of a diagram. Within one moment, a fault is `last` if the node does not run afterwards. */
export function faultSteps<T extends Types, L extends Lesson<T>>(
  { nameOf }: Course<T, L>,
  run: Run<T>,
  { recording, from, until }: Stretch<T>,
): { readonly first: readonly Step[]; readonly last: readonly Step[] } {
  const [first, last]: [Step[], Step[]] = [[], []]
  const add = (node: Name, time: number, fault: Omit<FaultEvent, 'kind'>) => {
    if (time < from || time > until) return
    const step = commonStep({ kind: 'fault', node: nameOf(node), time, ...fault }, nameOf)
    const steps = recording.moment(node, time)?.health === 'up' ? first : last
    steps.push(step)
  }
  const cutFrom = (node: Name, at: number) =>
    run.world.names.filter((other) => recording.cutAt(at).has(lineOf(node, other)))
  // What the script of a lesson has cut is still cut when the viewer takes over.
  const earlier = [...(run.lesson.script ?? []), ...run.actions].filter(({ at }) => at < from)
  for (const node of new Set(earlier.flatMap((each) => (each.kind === 'cut' ? each.a : [])))) {
    const others = cutFrom(node, from - 1)
    if (others.length > 0) add(node, from, { fault: 'cut', from: others })
  }
  for (const [node, moments] of recording.moments) {
    // The first moment of a node is before its start, and the start of a whole lesson is no event.
    const isOnAtFirst = moments[1]?.at === 0 && run.lesson.down?.includes(node) !== true
    const changes = moments.slice(isOnAtFirst ? 1 : 0)
    for (const [index, { at, health }] of changes.entries()) {
      const before = changes[index - 1]?.health ?? health
      // A node that gives up has the note of its assertion.
      if (health === before || health === 'unknown' || health === 'stopped') continue
      const back = before === 'paused' ? 'resume' : 'start'
      add(node, at, { fault: health === 'up' ? back : FAULTS[health] })
    }
  }
  for (const [index, action] of run.actions.entries()) {
    if (action.kind === 'wipe') add(action.node, action.at, { fault: 'wipe' })
    if (action.kind !== 'cut' && action.kind !== 'join') continue
    const next = run.actions[index + 1]
    const goesOn = next?.kind === action.kind && next.at === action.at && next.a === action.a
    if (!goesOn) add(action.a, action.at, { fault: 'cut', from: cutFrom(action.a, action.at) })
  }
  return { first, last }
}

const FAULTS = { down: 'kill', paused: 'pause' } as const
