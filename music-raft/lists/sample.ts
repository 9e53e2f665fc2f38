// The beginning of a table by columns, and what messages call them.
import { isMissing } from './content.ts'
import { type Column, type Field, short } from './decision.ts'
import type { CsvRecord } from './records.ts'

/** A message shows at most this many columns. */
const MAX_SHOWN = 12

/** The column of each field, from 0. */
export type Indexes = Partial<Record<Field, number>>

/** The beginning of a table. */
export interface Sample {
  /** '' for a column without a name. */
  readonly headings: readonly string[]
  /** The values of each column that are not missing. */
  readonly values: readonly (readonly string[])[]
}

export function sampleOf(headings: readonly string[], rows: readonly CsvRecord[]): Sample {
  const values = headings.map((): string[] => [])
  for (const { fields } of rows) {
    for (const [at, field] of fields.entries()) if (!isMissing(field)) values[at]?.push(field)
  }
  return { headings, values }
}

export function valuesAt({ values }: Sample, at = -1): readonly string[] {
  return values[at] ?? []
}

/** The columns that no field has, without those that have neither name nor values. */
export function unused({ headings, values }: Sample, indexes: Indexes): number[] {
  const used = Object.values(indexes)
  return [...headings.keys()].filter(
    (at) => !used.includes(at) && (headings[at] !== '' || values[at]?.length !== 0),
  )
}

/** The heading, if it names only this column and every shell leaves it alone between quotation marks. */
export function columnOption(at: number, { headings }: Sample): Column {
  const heading = headings[at] ?? ''
  const isPlain = /^\p{L}[\p{L}\p{M}\p{N} _.,:'’()（）/-]{0,60}$/u.test(heading)
  return isPlain && headings.indexOf(heading) === at ? heading : at + 1
}

export function columnName(at: number, { headings }: Sample): string {
  return headings[at] ? JSON.stringify(short(headings[at])) : `column ${at + 1}`
}

/** These columns, each with its number, its heading and its first values, so that a person can tell what it holds. */
export function columnsText(
  { headings, values }: Sample,
  columns: readonly number[] = [...headings.keys()],
): string {
  const quoted = (text: string) => JSON.stringify(short(text, 30))
  const shown = columns.slice(0, MAX_SHOWN).map((at) => {
    const heading = headings[at] ? ` ${quoted(headings[at])}` : ''
    return `column ${at + 1}${heading} (${values[at]?.slice(0, 2).map(quoted).join(', ') || 'empty'})`
  })
  const more = columns.length - shown.length
  return [...shown, ...(more > 0 ? [`and ${more} more`] : [])].join(', ')
}
