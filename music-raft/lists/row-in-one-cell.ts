// A spreadsheet that could not split a row saves all of it in the first cell. Readings are frozen, so this only explains.
import { type Advice, warningAt } from './decision.ts'
import type { CsvRecord } from './records.ts'

export const ROW_IN_ONE_CELL = 'the whole row stands in its first cell'

/** A comma or semicolon before a space is punctuation, as in `Wait, Wait`. */
const SEPARATORS: readonly RegExp[] = [/,(?! )/, /;(?! )/, /\t/, /\|/]

/** Whether only the first cell is filled, and it holds a field for every named column. */
export function isRowInOneCell(fields: readonly string[], headings: readonly string[]): boolean {
  const [first = '', ...others] = fields
  const named = headings.findLastIndex((name) => name !== '') + 1 || headings.length
  if (named < 2 || others.some((field) => field !== '')) return false
  return SEPARATORS.some((separator) => first.split(separator).length >= named)
}

/** One warning for all such rows. */
export function rowsInOneCell(rows: readonly CsvRecord[], headings: readonly string[]): Advice[] {
  return warningAt(
    rows.filter(({ fields }) => isRowInOneCell(fields, headings)),
    `it seems that ${ROW_IN_ONE_CELL}. Split that cell into columns in the spreadsheet`,
  )
}
