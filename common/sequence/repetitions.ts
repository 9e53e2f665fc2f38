import { lanesOf, type Row } from './sequence.ts'

/**
 * Between two rows that are new, each row that was there before stands only once, at the place of its last time. So the
 * first round of a retry is whole, and the rows that remain keep their order. A fault is always new.
 */
export function countRepetitions(rows: readonly Row[]): readonly Row[] {
  const seen = new Set<string>()
  const counted: Row[] = []
  const repeated = new Map<string, Row>()
  /** The lanes that have had no row since their gap. */
  const inGap = new Set<string>()
  /** The lanes of which events are missing since the last new row. */
  let incomplete = new Set<string>()
  for (const row of rows) {
    const key = JSON.stringify({ ...row, time: 0, at: 0 })
    if (row.mark === 'gap') {
      inGap.add(witnessOf(row))
      incomplete.add(witnessOf(row))
    } else if (row.tone !== 'fault') inGap.delete(witnessOf(row))
    if ((seen.has(key) && row.tone !== 'fault') || row.isIdle || row.mark === 'gap') {
      const count = (repeated.get(key)?.count ?? 0) + 1
      repeated.delete(key)
      repeated.set(key, { ...row, count })
    } else {
      seen.add(key)
      counted.push(...withLowerBounds([...repeated.values()], incomplete), row)
      repeated.clear()
      incomplete = new Set(inGap)
    }
  }
  return [...counted, ...withLowerBounds([...repeated.values()], incomplete)]
}

/** The lane whose event this row is. */
function witnessOf(row: Row): string {
  if (row.kind === 'note') return row.lane
  return row.known === 'received' ? row.to : row.from
}

/** A count beside a gap says "at least". Then the gap needs no note of its own. */
function withLowerBounds(rows: readonly Row[], incomplete: ReadonlySet<string>): readonly Row[] {
  const bounded = rows.filter(
    (row) =>
      row.count > 1 && row.mark !== 'gap' && lanesOf(row).some((lane) => incomplete.has(lane)),
  )
  const told = bounded.flatMap(lanesOf)
  return rows
    .filter((row) => row.mark !== 'gap' || !told.includes(witnessOf(row)))
    .map((row) => (bounded.includes(row) ? { ...row, isLowerBound: true } : row))
}
