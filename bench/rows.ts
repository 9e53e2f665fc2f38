import { latencies } from './load/closed-loop.ts'
import type { Run } from './load/load.ts'

/** Fewer rounds do not tell how exact their mean is. */
export const MIN_ROUNDS = 5

/** What one system did in all rounds of a task. */
export interface Figures extends Omit<Run, 'latencies'> {
  readonly p50Ms: number
  readonly p99Ms: number
}

/** What several rounds say about one figure. The table shows the mean and its error; the rest is for scripts. */
export interface Spread {
  /** The geometric mean, without the highest and the lowest fifth of the rounds. */
  readonly mean: number
  /** Two standard errors of that mean. Null: there are too few rounds to tell. */
  readonly error: number | null
  readonly median: number
  readonly least: number
  readonly most: number
}

/** A line of the table. */
export interface Row {
  readonly what: string
  /** By the name of the system. */
  readonly figures: Readonly<Record<string, Figures>>
  /** Our calls a second, divided by those of the other system in the same round. Null: there is no other. */
  readonly ratio: Spread | null
  /** The same for the third system, if there is one. */
  readonly secondRatio?: Spread
}

/** `rounds`: the run of every system, by index. */
export function rowOf(
  what: string,
  systems: readonly { readonly name: string }[],
  rounds: readonly (readonly Run[])[],
): Row {
  const figures = systems.map(
    ({ name }, at) => [name, figuresOf(rounds.flatMap((round) => round[at] ?? []))] as const,
  )
  const [ratio = null, secondRatio] = [1, 2].map((at) => {
    const ratios = rounds.flatMap(({ 0: ours, [at]: theirs }) =>
      ours === undefined || theirs === undefined ? [] : [ours.perSecond / theirs.perSecond],
    )
    return ratios.length === 0 ? null : spreadOf(ratios)
  })
  return {
    what,
    figures: Object.fromEntries(figures),
    ratio,
    ...(secondRatio ? { secondRatio } : {}),
  }
}

function figuresOf(runs: readonly Run[]): Figures {
  const times = latencies()
  for (const run of runs) times.add(run.latencies)
  const of = (figure: keyof Run & keyof Figures) => spreadOf(runs.map((run) => run[figure])).mean
  return {
    perSecond: of('perSecond'),
    p50Ms: rounded(times.getValueAtPercentile(50) / 1000),
    p99Ms: rounded(times.getValueAtPercentile(99) / 1000),
    serverMicros: of('serverMicros'),
    loadMicros: of('loadMicros'),
  }
}

export function spreadOf(values: readonly number[]): Spread {
  const sorted = values.toSorted((a, b) => a - b)
  const count = sorted.length
  const cut = Math.floor(count / 5)
  const at = (index: number) => sorted[index] ?? Number.NaN
  const kept = sorted.slice(cut, count - cut).map(Math.log)
  const mean = Math.exp(sum(kept) / kept.length)
  // For the error, each round that is left out counts like the nearest one that is kept.
  const winsorized = sorted.map((_, index) =>
    Math.log(at(Math.min(Math.max(index, cut), count - cut - 1))),
  )
  const middle = sum(winsorized) / count
  const squares = sum(winsorized.map((value) => (value - middle) ** 2))
  const error = 2 * mean * Math.sqrt(squares / (kept.length * (kept.length - 1)))
  return {
    mean: rounded(mean),
    error: count < MIN_ROUNDS ? null : rounded(error),
    median: rounded(at((count - 1) >> 1)),
    least: rounded(at(0)),
    most: rounded(at(count - 1)),
  }
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0)
}

/** Three digits are more than these figures are exact to. */
function rounded(value: number): number {
  return Number(value.toPrecision(3))
}
