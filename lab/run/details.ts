import type { Name, Types } from '../world/process.ts'
import { countUntil, type Recording } from '../world/recording.ts'
import type { Words } from './line.ts'

/** A field of a message, or a part of the state of a node. */
export interface Fact {
  /** The name in the paper or in the protocol. */
  readonly name: string
  /** It may have several lines. */
  readonly value: string
  /** What it means, in a few plain words. May be empty. */
  readonly means: string
  /** In place of `value`: one value for each of several nodes, with its heading. */
  readonly columns?: readonly (readonly [heading: string, value: string])[]
}

export interface FactGroup {
  readonly title: string
  readonly facts: readonly Fact[]
}

/** What the menu of a node or of a message shows above its choices. */
export interface Details {
  readonly groups: readonly FactGroup[]
  /** The decision that explains these facts. Null if there is none. */
  readonly decision: Words | null
}

export function fact(name: string, value: string | number | boolean, means = ''): Fact {
  return { name, value: `${value}`, means }
}

/** The last matching event of a node, up to that time. */
export function lastEvent<T extends Types>(
  { events }: Recording<T>,
  node: Name,
  at: number,
  matches: (event: T['event']) => boolean,
): T['event'] | null {
  for (let index = countUntil(events, at, (each) => each.at) - 1; index >= 0; index -= 1) {
    const each = events[index]
    if (each?.node === node && matches(each.event)) return each.event
  }
  return null
}
