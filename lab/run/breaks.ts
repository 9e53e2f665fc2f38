import type { Name, Types } from '../world/process.ts'
import type { FailedAssertion, Recording } from '../world/recording.ts'
import type { Course } from './course.ts'
import type { Lesson } from './lesson.ts'

/** Something that went wrong at a node, for the story and the diagram. */
export interface Break {
  readonly at: number
  readonly node: Name
  readonly text: string
  readonly why: string
}

export interface BrokenPromise extends Break {
  readonly invariant: string
}

/** The first violation of each invariant that has a lamp. */
export function brokenPromises<T extends Types, L extends Lesson<T>>(
  { lamps, withNames }: Course<T, L>,
  recording: Recording<T>,
): readonly BrokenPromise[] {
  const { violations } = recording
  return violations.flatMap(({ at, node, invariant, what }, place) => {
    const lamp = lamps.find(({ id }) => id === invariant)
    if (!lamp || violations.findIndex((each) => each.invariant === invariant) < place) return []
    return {
      at,
      node,
      invariant,
      text: `Broken promise: “${lamp.title}”.`,
      why: withNames(what, recording),
    }
  })
}

export function assertionWords<T extends Types, L extends Lesson<T>>(
  { lamps, nameOf, withNames }: Course<T, L>,
  recording: Recording<T>,
  { at, node, sentence }: FailedAssertion,
): Break {
  const lamp = lamps.find(({ guard }) => guard?.assertion.test(sentence))
  const text = lamp
    ? `${nameOf(node)} gives up rather than ${lamp.guard?.refused}, which would break the promise “${lamp.title}”.`
    : `${nameOf(node)} gives up, because a check in its own code has failed.`
  return { at, node, text, why: `The assertion says: ${withNames(sentence, recording)}` }
}
