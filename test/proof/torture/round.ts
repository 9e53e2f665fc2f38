import { setTimeout as sleep } from 'node:timers/promises'
import type { Fault, Faults } from './faults.ts'

/** The outcome of a request of a client. */
export type Outcome = 'acknowledged' | 'refused' | 'unknown'

/** One round of torture. */
export interface Torture {
  readonly seed: number
  /** Whether it is time to repair everything and to check, after this many kinds of faults. */
  readonly over: (kindsOfFaults: number) => boolean
  /** Is called for each request of a client. */
  readonly answered: (outcome: Outcome) => void
}

/** What happened in a round in which no invariant was violated. */
export interface Round {
  readonly faults: ReadonlyMap<Fault, number>
  /** Whether each process had a disk that can be filled. */
  readonly hasDisks: boolean
  /** The longest time in which no request was acknowledged. */
  readonly longestGapMs: number
}

/**
 * Lets everything fail while clients work, until the round is over. `work` resolves with the times of all acknowledgements when its
 * signal has come. Returns the longest time between two of them.
 */
export async function whileTortured(
  faults: Faults,
  over: Torture['over'],
  work: (signal: AbortSignal) => Promise<readonly number[]>,
): Promise<number> {
  const stop = new AbortController()
  const began = performance.now()
  const both = Promise.all([work(stop.signal), faults.strikeUntil(stop.signal)])
  while (!over(faults.counts.size)) await Promise.race([sleep(100), both])
  stop.abort()
  const [times] = await both
  const marks = [began, ...times.toSorted((a, b) => a - b), performance.now()]
  const gaps = marks.slice(1).map((time, place) => time - (marks[place] ?? time))
  return Math.round(Math.max(...gaps))
}
