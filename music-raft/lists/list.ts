// Reads lists of songs, for `load` and for the page. Nothing in this folder needs Node.js.
import { findHeading } from './columns.ts'
import {
  type Decision,
  FIELDS,
  type ListOptions,
  ListRefused,
  type ListSource,
  type Row,
} from './decision.ts'
import { filled, type Layout, layoutOf } from './layout.ts'
import { areNameLines, readLines } from './lines.ts'
import { isM3u, readPlaylist } from './m3u.ts'
import { readTable, type TableOptions } from './table.ts'
import { type ListText, openText, sampleLines } from './text.ts'
import { type Entry, type Reading, trackOf } from './track.ts'

/** A list of songs, and how it was understood. */
export interface SongList {
  readonly decision: Decision
  /** They can be read once. To read with other options, open the source again. */
  readonly rows: AsyncGenerator<Row>
  close(): void
}

const NO_COLUMNS = { headings: [], columns: {}, countsRows: false }

/** Decides how a list is read, from its beginning. Rejects with ListRefused, or with the error of the source. */
export async function openList(source: ListSource, options: ListOptions = {}): Promise<SongList> {
  const reader = source.stream().getReader()
  // A source that has failed has said so when it was read.
  const close = () => void reader.cancel().catch(() => {})
  try {
    const text = await openText(reader, options.encoding)
    const { decision, durations, entries } = await readAnyText(source.name, text, options)
    async function* rows(all: AsyncIterable<Entry>): AsyncGenerator<Row> {
      let number = 0
      for await (const { line, song } of all) {
        number += 1
        yield { number, line, bytes: text.bytes, ...trackOf(song, durations) }
      }
    }
    const read = { ...NO_COLUMNS, encoding: text.encoding, durations: durations.unit, ...decision }
    return { decision: read, rows: rows(entries), close }
  } catch (error) {
    close()
    throw error
  }
}

/** `Track Names` heads the titles only in a list that is refused otherwise. */
function readAnyText(name: string, text: ListText, options: ListOptions): Promise<Reading> {
  const title = 'Track Names'
  return readText(name, text, options).catch((first: unknown) => {
    if (!(first instanceof ListRefused) || options.title !== undefined) throw first
    return readText(name, text, { ...options, title, isTitleGuessed: true }).catch(
      (next: unknown) => {
        throw next instanceof ListRefused && findHeading(next.headings, title) < 0 ? first : next
      },
    )
  })
}

async function readText(name: string, text: ListText, options: TableOptions): Promise<Reading> {
  const namesColumns = FIELDS.some((field) => options[field])
  if (isM3u(name, text)) {
    if (!namesColumns) return readPlaylist(text, options)
    throw new ListRefused('an M3U playlist has no columns. Leave out the options that name them')
  }
  const layout = await layoutOf(text, options)
  const isLines = !namesColumns && hasNameLines(text, layout, options)
  return isLines ? readLines(text, options) : readTable(text, layout, options)
}

function hasNameLines(text: ListText, layout: Layout, { order }: ListOptions): boolean {
  const lines = sampleLines(text)
  if (layout.heading !== 'known') return areNameLines(lines)
  // Under the one heading `title`, a dash may be a part of the title.
  if (layout.headings.length === 1)
    return order !== undefined && areNameLines(lines.slice(layout.above.length))
  const rows = filled(layout.rows)
  const areUndivided = rows.filter(({ fields }) => fields.length === 1).length * 2 > rows.length
  return areUndivided && areNameLines(lines.slice(layout.above.length))
}
