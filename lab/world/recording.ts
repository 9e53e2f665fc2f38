import { type Flight, LONGEST_FLIGHT_MS, sentAt } from './flight.ts'
import type { Name, Stop, Types } from './process.ts'

/**
 * `stopped` means that an assertion of the core failed and ended its process. `unknown` means that a recording lacks
 * the part of this node.
 */
export type Health = 'up' | 'paused' | 'down' | 'stopped' | 'unknown'

/** Whether the lab runs no process for this node, so that a click starts one. */
export function isOff(health: Health | undefined): boolean {
  return health === 'down' || health === 'stopped' || health === 'unknown'
}

/** The state of a node from a certain time on. */
export interface Moment<View> {
  readonly at: number
  readonly health: Health
  /** For a dead node, this is its last known state and what is on its disk. */
  readonly view: View
}

export interface TimedEvent<Event> {
  readonly at: number
  readonly node: Name
  readonly event: Event
}

/** An invariant violation. */
export interface Violation {
  readonly at: number
  /** Where it showed. */
  readonly node: Name
  readonly invariant: string
  readonly what: string
}

/** A node has stopped, because a check in its core has failed. That alone violates no invariant. */
export interface FailedAssertion {
  readonly at: number
  readonly node: Name
  readonly sentence: string
}

export interface PowerChange {
  readonly at: number
  readonly node: Name
  readonly isOn: boolean
  /** What is known of the time at which it went off. */
  readonly stop?: Stop | undefined
}

/** Everything that happened in a run: every message, every event, and the state of every node at every time. */
export class Recording<T extends Types> {
  readonly flights: Flight<T['message']>[] = []
  readonly moments = new Map<Name, Moment<T['view']>[]>()
  readonly events: TimedEvent<T['event']>[] = []
  /** The requests of clients, also those that no node accepted. */
  readonly requests: T['request'][] = []
  readonly violations: Violation[] = []
  readonly assertions: FailedAssertion[] = []
  /** The links that were cut from a certain time on. Their names are those of `lineOf`. */
  readonly cuts: { readonly at: number; readonly lines: ReadonlySet<string> }[] = []
  /** When nodes of a real cluster ended, and when they started again. */
  readonly power: PowerChange[] = []
  /** The clock time of a real cluster, in milliseconds since 1970, wherever the replay has stretched time. */
  readonly clock: { readonly at: number; readonly time: number }[] = []
  /**
   * Up to this time, the run is a replay of a real cluster. `why` says why not longer; it is empty if the viewer did
   * something. Null if there was no real cluster, or if it did more.
   */
  real: { readonly until: number; readonly why: string } | null = null

  moment(node: Name, at: number): Moment<T['view']> | undefined {
    return latest(this.moments.get(node) ?? [], at)
  }

  /** What the clocks showed at this moment of the run. Without a real cluster, that is the moment itself. */
  clockAt(at: number): number {
    const count = countUntil(this.clock, at, (each) => each.at)
    const { at: since = 0, time = 0 } = this.clock[Math.max(0, count - 1)] ?? {}
    return Math.min(time + at - since, this.clock[count]?.time ?? Number.POSITIVE_INFINITY)
  }

  cutAt(at: number): ReadonlySet<string> {
    return latest(this.cuts, at)?.lines ?? NONE
  }

  /** The messages in flight at that time, and those that ended less than `linger` milliseconds before. */
  flightsAt(at: number, linger = 0): Flight<T['message']>[] {
    // No message takes longer than this, so messages that were sent earlier need not be checked.
    const from = countUntil(this.flights, at - LONGEST_FLIGHT_MS - linger, sentAt)
    const to = countUntil(this.flights, at, sentAt)
    return this.flights
      .slice(from, to)
      .filter(({ end }) => end === null || end.at + (end.arrived ? 0 : linger) > at)
  }
}

const NONE: ReadonlySet<string> = new Set()

/** The name of the link between two nodes. It is the same for both directions. */
export function lineOf(a: Name, b: Name): string {
  return a < b ? `${a}-${b}` : `${b}-${a}`
}

/** The last item that is not later than this time. */
export function latest<Item extends { readonly at: number }>(
  items: readonly Item[],
  at: number,
): Item | undefined {
  return items[countUntil(items, at, (item) => item.at) - 1]
}

/** How many items are not later than this time. The items must be in order of time. */
export function countUntil<Item>(
  items: readonly Item[],
  at: number,
  timeOf: (item: Item) => number,
): number {
  let [low, high] = [0, items.length]
  while (low < high) {
    const middle = (low + high) >> 1
    const item = items[middle]
    if (item !== undefined && timeOf(item) <= at) low = middle + 1
    else high = middle
  }
  return low
}
