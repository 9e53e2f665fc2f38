export interface HeldRow<Row> {
  readonly row: Row
  /** It has left the list, and only keeps its place. */
  readonly isGone: boolean
}

/** The rows as they are now, in the places where they are shown. New rows come last. */
export function heldRows<Row>(
  shown: readonly HeldRow<Row>[],
  rows: readonly Row[],
  keyOf: (row: Row) => string,
): readonly HeldRow<Row>[] {
  const held = new Map(shown.map(({ row }) => [keyOf(row), { row, isGone: true }]))
  for (const row of rows) held.set(keyOf(row), { row, isGone: false })
  return [...held.values()]
}
