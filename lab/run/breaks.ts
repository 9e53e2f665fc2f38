import type { Name, Types } from '../world/process.ts'
import type { FailedAssertion, Recording } from '../world/recording.ts'
import type { InvariantLamp } from './course.ts'

/** Something that went wrong at a node, for the story and the diagram. */
export interface Break {
  readonly at: number
  readonly node: Name
  readonly text: string
  readonly why: string
}

/** The first violation of each invariant. */
export function brokenPromises<T extends Types>(
  lamps: readonly InvariantLamp[],
  { violations }: Recording<T>,
): readonly Break[] {
  return violations
    .filter((each) => each === violations.find(({ invariant }) => invariant === each.invariant))
    .map(({ at, node, invariant, what }) => {
      const title = lamps.find(({ id }) => id === invariant)?.title ?? invariant
      return { at, node, text: `Broken promise: “${title}”.`, why: what }
    })
}

export function assertionWords({ at, node, sentence }: FailedAssertion, who: string): Break {
  const text = `${who} gives up, because a check in its own code has failed.`
  return { at, node, text, why: `The assertion says: ${sentence}` }
}
