// The history that Serato exports begins with a row that describes the whole session.
import { clockSeconds } from './content.ts'
import { plainName } from './headings.ts'
import type { CsvRecord } from './records.ts'
import { LINE_END } from './text.ts'

const DATE = /\d{1,4}([./-]) ?\d\d?\1 ?\d{2,4}/
const TIME = /^\d\d?[:.]\d\d[:.]\d\d\b/
const OF_HISTORY = /^(?:start time|end time|playtime|length|deck)$/

/** The first of the rows, if it is the session. `lines` are those of the file. */
export function sessionIn(
  headings: readonly string[],
  rows: readonly CsvRecord[],
  lines: readonly string[],
): CsvRecord | undefined {
  const [first, second, third] = rows
  if (first === undefined || second === undefined) return undefined
  const names = headings.map(plainName)
  const isRuled = (line: number) => /^-{3,}$/.test(lines[line - 1] ?? '')
  // As text, it stands between two ruled lines. Other tables have such a line below every row.
  const isSetOff =
    isRuled(lastLineOf(first) - 1) &&
    isRuled(lastLineOf(first) + 1) &&
    (third === undefined || !isRuled(lastLineOf(second) + 1))
  const isHistory =
    names.includes('name') &&
    (names.some((name) => /^(?:start time|playtime|deck)$/.test(name)) ||
      first.fields[names.indexOf('artist')] === '')
  const fields = rows.map((row) => row.fields)
  return (isSetOff && isHistory) || hasValuesOfSession(names, fields) ? first : undefined
}

function lastLineOf({ line, fields }: CsvRecord): number {
  return line + fields.join(' ').split(LINE_END).length - 1
}

function hasValuesOfSession(
  names: readonly string[],
  [first, ...songs]: readonly (readonly string[])[],
): boolean {
  if (first === undefined || songs.length === 0) return false
  const others = (at: number) => songs.map((song) => song[at] ?? '').filter(Boolean)
  const allAre = (at: number, test: (value: string) => boolean) =>
    others(at).length > 0 && others(at).every(test)
  // The session begins at a date and a time, and its songs only at a time.
  const hasDay = (value: string) => DATE.test(value) && /\d[:.]\d\d/.test(value.replace(DATE, ''))
  const isTime = (value: string) => TIME.test(value) && !hasDay(value)
  if (first.some((value, at) => hasDay(value) && allAre(at, isTime))) return true
  const column = (name: string) => names.indexOf(name)
  // However a date is spelled, it adds a day and a year to the numbers of the time.
  const numbersIn = (value = '') => value.match(/\p{Nd}+/gu)?.length ?? 0
  const start = numbersIn(first[column('start time')])
  const lacksDay = (value: string) => numbersIn(value) >= 2 && numbersIn(value) + 2 <= start
  const mayBeSession =
    names.includes('name') && (names.includes('playtime') || !first[column('artist')])
  if (mayBeSession && allAre(column('start time'), lacksDay)) return true
  const isTimed = names.includes('start time')
  if (!isTimed && !(names.includes('name') && names.some((name) => OF_HISTORY.test(name))))
    return false
  const cell = (name: string) => first[column(name)] ?? ''
  const time = names.includes('playtime') ? 'playtime' : 'length'
  const isOutlasted = (other: string) => clockSeconds(other) > clockSeconds(cell(time))
  if (!isTimed && cell(time) !== '' && others(column(time)).some(isOutlasted)) return false
  const lacks = (name: string) => cell(name) === '' && others(column(name)).length > 0
  const played = others(column('playtime')).reduce((sum, time) => sum + clockSeconds(time), 0)
  const lastsAsAll =
    songs.length > 1 && played > 0 && clockSeconds(cell('playtime')) >= played * 0.8
  // A song can have one of these signs. Without start times, they must be just as Serato writes them.
  const signs = [
    isTimed ? cell('artist') === '' : lacks('artist'),
    isTimed ? DATE.test(cell('name')) : cell('name').search(DATE) === 0,
    lacks('deck'),
    lastsAsAll && cell('deck') === '' && (isTimed || TIME.test(cell('playtime'))),
  ]
  return signs.filter(Boolean).length >= 2
}
