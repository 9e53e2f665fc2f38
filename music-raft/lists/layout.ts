// Finds out what divides the rows of a table, and which row is its heading.
import { findHeading } from './columns.ts'
import { isMissing, isNumeric, median, most } from './content.ts'
import { FIELDS, type Field, type ListOptions } from './decision.ts'
import { matchOf } from './headings.ts'
import { alignedRecords, type CsvRecord, recordsOf } from './records.ts'
import { type Chunks, LINE_END, type ListText } from './text.ts'

export interface Layout {
  /** For people, such as `commas`. */
  readonly separator: string
  readonly records: (chunks: Chunks) => AsyncIterable<CsvRecord>
  /** The line above the songs, with an empty name for each column if there is none. */
  readonly headings: readonly string[]
  /** The records that stand above the songs, with the heading. */
  readonly above: readonly CsvRecord[]
  /** The records of the sample below them. */
  readonly rows: readonly CsvRecord[]
  /** `known`: its names show that it is the heading. `likely`: it has words above numbers. `unsure`: it may be a song. */
  readonly heading: 'known' | 'likely' | 'unsure' | 'none'
}

/** The sample, divided in one of the possible ways. */
type Division = Pick<Layout, 'separator' | 'records' | 'rows'>

const SEPARATORS: ReadonlyMap<string, string> = new Map([
  [',', 'commas'],
  [';', 'semicolons'],
  ['\t', 'tabs'],
  ['|', 'vertical bars'],
])
/** A title and some remarks may stand above the heading. */
const ROWS_ABOVE_HEADING = 50
/** Far more than any program exports. */
const MAX_COLUMNS = 1000
/** Excel writes this as the first line, and reads it. */
const SEPARATOR_LINE = /^"?sep=(.)"?(?:\r\n|\n|\r|$)/i

/** The separator is the one with which a row near the top names most columns, or else the one that gives even rows. */
export async function layoutOf(text: ListText, options: ListOptions): Promise<Layout> {
  const divisions = await divisionsOf(text)
  let best: { division: Division; at: number; score: number } | null = null
  for (const division of options.heading === false ? [] : divisions) {
    for (const [at, { fields }] of division.rows.slice(0, ROWS_ABOVE_HEADING + 1).entries()) {
      const score = scoreOf(fields, options)
      if (score > (best?.score ?? 0)) best = { division, at, score }
      // A single word, such as `Title`, may stand above the real heading.
      if (score >= 2) break
    }
  }
  const [even = divisions[0]] = divisions
    .filter(({ rows }) => most(filled(rows), ({ fields }) => fields.length > 1))
    .sort((a, b) => usualWidth(b.rows) - usualWidth(a.rows))
  const byShape = withoutKnownHeading(even, options)
  // One word alone is the title of the list if a wider table follows.
  const isTitle = best !== null && best.score === 1 && usualWidth(best.division.rows) > 1
  if (best === null || (isTitle && byShape.above.length > best.at + 1)) return byShape
  return below(best.division, best.at, 'known')
}

async function divisionsOf({ sample, isWhole }: ListText): Promise<[Division, ...Division[]]> {
  const divide = async (separator: string, records: Layout['records']): Promise<Division> => {
    const rows: CsvRecord[] = []
    for await (const record of records([sample])) rows.push(record)
    // The last row of the sample may be cut.
    return { separator, records, rows: isWhole || rows.length < 2 ? rows : rows.slice(0, -1) }
  }
  const at = (separator: string) =>
    divide(SEPARATORS.get(separator) ?? separator, (chunks) => recordsOf(chunks, separator))
  const named = SEPARATOR_LINE.exec(sample)?.[1]
  if (named !== undefined) return [await at(named)]
  const others = [...SEPARATORS.keys()].slice(1).filter((each) => sample.includes(each))
  const divisions: [Division, ...Division[]] = [
    await at(','),
    ...(await Promise.all(others.map(at))),
  ]
  const aligned = sample
    .split(LINE_END, ROWS_ABOVE_HEADING)
    .find((line) => !/[,;\t|]/.test(line) && scoreOf(line.trim().split(/ {2,}/), {}) >= 2)
  if (aligned !== undefined) {
    divisions.push(await divide('spaces', (chunks) => alignedRecords(chunks, aligned)))
  }
  return divisions
}

/** How many fields the row names. Loose words count less, because remarks have them too. 0: it is no heading for sure. */
function scoreOf(row: readonly string[], options: ListOptions): number {
  if (row.length > MAX_COLUMNS) return 0
  const weightOf = (field: Field): number => {
    const said = options[field]
    if (typeof said === 'string' && findHeading(row, said) !== -1) return 1
    const kinds = row.flatMap((name) => matchOf(name, field)?.kind ?? [])
    if (kinds.some((kind) => kind !== 'words')) return 1
    return kinds.length > 0 && !row.some(isNumeric) ? 0.6 : 0
  }
  const found = FIELDS.filter((field) => weightOf(field) > 0)
  const score = found.reduce((sum, field) => sum + weightOf(field), 0)
  const isOfSongs = found.includes('id') || found.includes('title')
  const isAlone = score === 1 && row.filter((name) => name !== '').length === 1
  return isOfSongs && (found.length > 1 || isAlone) ? score : 0
}

/** The table begins with the first row that is about as full as the others. */
function withoutKnownHeading(division: Division, options: ListOptions): Layout {
  const width = usualWidth(division.rows)
  const enough = Math.min(2, width)
  const at = Math.max(
    0,
    division.rows.findIndex(
      ({ fields }) =>
        fields.length >= width &&
        fields.filter(Boolean).length >= enough &&
        !SEPARATOR_LINE.test(fields.join(';')),
    ),
  )
  const first = division.rows[at]?.fields ?? []
  const rest = filled(division.rows.slice(at + 1))
  const names = (name: string) =>
    FIELDS.some((field) => options[field] === name || matchOf(name, field)?.kind === 'name')
  const isAboveNumbers = (name: string, column: number) => {
    const values = rest.map(({ fields }) => fields[column] ?? '').filter((each) => !isMissing(each))
    return !isMissing(name) && !isNumeric(name) && most(values, isNumeric)
  }
  if (options.heading !== false && first.length <= MAX_COLUMNS && first.length > 0) {
    if (first.some(isAboveNumbers)) return below(division, at, 'likely')
    if (!first.some(isNumeric)) return below(division, at, first.some(names) ? 'likely' : 'unsure')
  }
  // Without a heading, every line counts. One that is no song is named.
  const skipped = at > 0 && /^sep=/i.test(division.rows[0]?.fields[0] ?? '') ? 1 : 0
  const headings = Array.from({ length: Math.min(width, MAX_COLUMNS) }, () => '')
  const [above, rows] = [division.rows.slice(0, skipped), division.rows.slice(skipped)]
  return { ...division, headings, above, rows, heading: 'none' }
}

function below(division: Division, at: number, heading: Layout['heading']): Layout {
  const { rows } = division
  const headings = rows[at]?.fields ?? []
  return { ...division, headings, above: rows.slice(0, at + 1), rows: rows.slice(at + 1), heading }
}

export function filled(rows: readonly CsvRecord[]): CsvRecord[] {
  return rows.filter(({ fields }) => fields.some((field) => field !== ''))
}

export function usualWidth(rows: readonly CsvRecord[]): number {
  const widths = filled(rows).map(({ fields }) => -fields.length)
  return Math.abs(median(widths))
}
