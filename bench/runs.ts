import { nodeAt } from './load/client.ts'
import type { Fact, Measured } from './raft.ts'
import { type Figures, type Row, spreadOf } from './rows.ts'

/**
 * Repeats a whole bench on new clusters, every second time with the systems in the opposite order. Two clusters of one
 * build can differ for as long as they live, which the rounds of one run cannot show. So each run counts as one sample.
 */
export async function repeat(
  runs: number,
  bench: (reversed: boolean) => Promise<Measured>,
): Promise<Measured> {
  const first = await bench(false)
  if (runs === 1) return first
  const all = [first]
  while (all.length < runs) all.push(await bench(all.length % 2 === 1))
  return {
    ...first,
    runs,
    rows: columnsOf(all.map(({ rows }) => rows)).map(meanRow),
    facts: columnsOf(all.map(({ facts }) => facts)).map(meanFact),
  }
}

function meanRow(rows: readonly Row[]): Row {
  const [ratio = null, secondRatio] = (['ratio', 'secondRatio'] as const).map((which) => {
    const means = rows.flatMap((row) => row[which]?.mean ?? [])
    return means.length === 0 ? null : spreadOf(means)
  })
  const figures = byKey(
    rows.map((row) => row.figures),
    (ofSystem): Figures => byKey(ofSystem, meanOf),
  )
  return { what: nodeAt(rows, 0).what, figures, ratio, ...(secondRatio && { secondRatio }) }
}

function meanFact(facts: readonly Fact[]): Fact {
  const figures = facts.map((fact) => fact.figures)
  return { ...nodeAt(facts, 0), figures: byKey(figures, meanOf) }
}

function meanOf(values: readonly number[]): number {
  return spreadOf(values).mean
}

/** The first items of all lists, then the second ones, and so on. */
function columnsOf<T>(lists: readonly (readonly T[])[]): T[][] {
  return nodeAt(lists, 0).map((_, at) => lists.map((list) => nodeAt(list, at)))
}

/** Joins the values that records have under the same key. */
function byKey<K extends string, V>(
  records: readonly Readonly<Record<K, V>>[],
  join: (values: V[]) => V,
): Record<K, V> {
  const keys = Object.keys(nodeAt(records, 0)) as K[]
  const entries = keys.map((key) => [key, join(records.map((record) => record[key]))])
  return Object.fromEntries(entries)
}
