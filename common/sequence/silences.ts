import { atOf, type Row, type Sequence } from './sequence.ts'

/** A longer silence is marked, and so is a message that takes longer. */
export const SILENCE_MS = 3000

/** The rows that come after a silence, each with its mark: `19 s later`. A counted row fills the time before it. */
export function silencesOf({
  rows,
  clock,
}: Pick<Sequence, 'rows' | 'clock'>): ReadonlyMap<Row, string> {
  const marks = new Map<Row, string>()
  let latest: number | undefined
  for (const row of clock === 'steps' ? [] : rows) {
    latest ??= atOf(row)
    const isCounted = row.count > 1 && row.mark !== 'arrival'
    if (atOf(row) - latest > SILENCE_MS && !isCounted)
      marks.set(row, `${durationOf(atOf(row) - latest)} later`)
    latest = Math.max(latest, atOf(row))
  }
  return marks
}

function durationOf(ms: number): string {
  const seconds = Math.round(ms / 1000)
  if (seconds < 120) return `${seconds} s`
  return seconds < 7200 ? `${Math.round(seconds / 60)} min` : `${Math.round(seconds / 3600)} h`
}
