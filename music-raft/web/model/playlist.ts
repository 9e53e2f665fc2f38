import {
  type Advice,
  type Decision,
  type ListOptions,
  ListRefused,
  type ListSource,
  type Row,
} from '../../lists/decision.ts'
import { openList } from '../../lists/list.ts'
import { DEFAULT_LIMITS, type NewTrack } from '../../queue/validate.ts'

/** The page holds the whole list in memory. A queue takes no more than this unless its limit was raised. */
export const MAX_ROWS = DEFAULT_LIMITS.maxTracks
/** More rows with a problem are only counted. */
const MAX_NAMED = 20
/** After this many rows, the page gets time to draw and to take input. */
const ROWS_AT_ONCE = 2000

/** What the reader of `load` has understood. */
export interface Understood {
  readonly kind: 'understood'
  readonly decision: Decision
  readonly tracks: readonly NewTrack[]
  /** How many rows are no songs, and the first of them. */
  readonly skipped: number
  readonly problems: readonly Row[]
  /** The list has more than MAX_ROWS rows. The others were not read. */
  readonly isCut: boolean
}

export interface NotUnderstood extends Advice {
  readonly kind: 'refused'
  readonly headings: readonly string[]
}

export type Playlist = Understood | NotUnderstood

/** Never rejects. After an abort, the result is of no use. */
export async function readPlaylist(
  source: ListSource,
  options: ListOptions,
  signal: AbortSignal,
): Promise<Playlist> {
  try {
    const list = await openList(source, options)
    const rows = await collect(list.rows, signal).finally(list.close)
    return { kind: 'understood', decision: list.decision, ...rows }
  } catch (error) {
    const { reason, fixes, readings, headings } =
      error instanceof ListRefused
        ? error
        : new ListRefused('the file cannot be read. Choose it again')
    return { kind: 'refused', reason, fixes, readings, headings }
  }
}

async function collect(rows: AsyncIterable<Row>, signal: AbortSignal) {
  const tracks: NewTrack[] = []
  const problems: Row[] = []
  let skipped = 0
  for await (const row of rows) {
    signal.throwIfAborted()
    if (row.number > MAX_ROWS) return { tracks, skipped, problems, isCut: true }
    if (row.track === null) {
      skipped += 1
      if (skipped <= MAX_NAMED) problems.push(row)
    } else tracks.push(row.track)
    if (row.number % ROWS_AT_ONCE === 0) await new Promise((resolve) => setTimeout(resolve))
  }
  return { tracks, skipped, problems, isCut: false }
}
