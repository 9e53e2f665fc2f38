import {
  type Column,
  FIELDS,
  type Field,
  type ListOptions,
  type Order,
  short,
} from '../../lists/decision.ts'

export const FIELD_WORDS: Readonly<Record<Field, string>> = {
  title: 'Title',
  artist: 'Artist',
  duration: 'Length',
  id: 'Id',
}

export const ORDER_WORDS: Readonly<Record<Order, string>> = {
  'artist-title': 'Artist - Title',
  'title-artist': 'Title - Artist',
}

/** A fix that the reader offers, as the text of a button. */
export function fixWords(fix: ListOptions): string {
  const columns = FIELDS.flatMap((field) => {
    const column = fix[field]
    return column === undefined ? [] : [`${FIELD_WORDS[field]}: ${columnWords(column)}`]
  })
  const parts = [
    fix.heading === false && 'No heading',
    ...columns,
    fix.order && ORDER_WORDS[fix.order],
    fix.durations && `Lengths in ${fix.durations}`,
    fix.encoding,
  ]
  return parts.filter(Boolean).join(', ')
}

function columnWords(column: Column): string {
  if (column === 0) return 'none'
  return typeof column === 'number' ? `column ${column}` : short(column)
}

/** A remark of the reader as a sentence. The page has a field where `load` has an option. */
export function sentence(remark: string): string {
  const text = remark
    .replace('name it with --encoding', 'choose it under Encoding')
    .replace(/\. To keep it as it is, say --title-column \d+$/, '')
  return `${text.charAt(0).toUpperCase()}${text.slice(1)}${/[.?]$/.test(text) ? '' : '.'}`
}
