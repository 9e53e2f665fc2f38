import { randomUUID } from 'node:crypto'
import { types } from 'node:util'
import { JsonCheck } from './json-check.ts'

// A row as JSON text that keeps three values which `JSON.stringify` turns into null. Any parser of JSON can read it.

/** JSON has no word for NaN. A tab is white space to other parsers, and `JSON.stringify` never writes one. */
const NAN = 'null\t'
/** Begins a string that stands for such a number for a moment. No row has it by chance. */
const MARK = randomUUID()
const MARKED = new RegExp(`"${MARK}(.*?)"`, 'g')

/** An infinity becomes 1e999, which is too large for a number. An invalid Date becomes a string from which `new Date` makes one. */
export function jsonOf(row: unknown): string {
  const text = JSON.stringify(row) ?? 'null'
  if (!text.includes('null') || new JsonCheck('row').check(row).nulled === null) return text
  const marked = JSON.stringify(row, function (this: Record<string, unknown>, key, value: unknown) {
    if (value === null && types.isDate(this[key])) return 'Invalid Date'
    return typeof value === 'number' && !Number.isFinite(value) ? MARK + Math.sign(value) : value
  })
  return marked.replace(MARKED, (_, sign: string) => (sign === 'NaN' ? NAN : `${sign}e999`))
}

export function parseRow(text: string): unknown {
  if (!text.includes(NAN)) return JSON.parse(text)
  const revive = (_key: string, value: unknown): unknown => (value === MARK ? Number.NaN : value)
  return JSON.parse(text.replaceAll(NAN, `"${MARK}"`), revive)
}
