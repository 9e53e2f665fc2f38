// The beginning of a table by columns, and what messages call them.
import { isMissing } from './content.ts'
import { type Column, type Field, short } from './decision.ts'
import type { CsvRecord } from './records.ts'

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

export function columnsText({ headings, values }: Sample): string {
  const names = headings.map(
    (name, at) => `${at + 1} ${JSON.stringify(name || (values[at]?.[0] ?? ''))}`,
  )
  return `The columns are ${short(names.join(', '), 300)}`
}
