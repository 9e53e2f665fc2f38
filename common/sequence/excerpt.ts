// A range of the rows of a diagram, as for a slide. Rows are counted as the SVG draws them, so that a range means the
// same steps in every format.
import type { Sequence } from './sequence.ts'
import { shareRows } from './share.ts'

/** Rows are counted from 1, and both ends belong to the range. */
export interface RowRange {
  readonly first: number
  readonly last: number
}

/** Reads `1-10`. Null: the text is no range. */
export function readRowRange(text: string): RowRange | null {
  const [, first = 0, last = 0] = /^(\d+)-(\d+)$/.exec(text)?.map(Number) ?? []
  return first >= 1 && first <= last ? { first, last } : null
}

export function countRows(sequence: Sequence): number {
  return shareRows(sequence).length
}

/** Keeps all lanes. A range that ends too late is cut to the last row. Null: the range begins after the last row. */
export function excerptOf(sequence: Sequence, range: RowRange): Sequence | null {
  const all = shareRows(sequence)
  const [first, last] = [range.first, Math.min(range.last, all.length)]
  if (first > last) return null
  const shared = all.slice(first - 1, last)
  const kept = new Set(shared.flat())
  const which = first === last ? `Row ${first}` : `Rows ${first} to ${last}`
  return {
    ...sequence,
    rows: sequence.rows.filter((row) => kept.has(row)),
    remarks: [`${which} of ${all.length}.`, ...sequence.remarks],
    excerpt: { shared, later: all.slice(last).flat() },
  }
}
