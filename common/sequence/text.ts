import type { Row, Sequence, Tone } from './sequence.ts'
import { silencesOf } from './silences.ts'
import { labelOf, printable, remarksOf, timeOf, wrap } from './words.ts'

/** A label is not wrapped to fewer columns than this, however narrow the terminal is. */
const MIN_LABEL_COLUMNS = 24
const MIN_LANE_COLUMNS = 6

const NOTE_SIGNS: Readonly<Record<Tone, string>> = {
  plain: '●',
  good: '●',
  bad: '●',
  main: '◆',
  fault: '×',
  unknown: '?',
}

/** The diagram for a terminal of so many columns. The labels stand to the right of the lanes. */
export function toText(sequence: Sequence, columns = Number.POSITIVE_INFINITY): string {
  const { title, lanes, rows } = sequence
  const names = lanes.map(({ name }) => printable(name))
  const longest = Math.max(0, ...names.map(({ length }) => length))
  // The names stand in two rows in turn, so each has the room of two lanes.
  const step = Math.max(MIN_LANE_COLUMNS, Math.ceil((longest + 2) / 2))
  const margin = Math.max(longest / 2, ...rows.map((row) => timeOf(row, sequence).length)) + 2
  const left = Math.ceil(margin)
  const lifelines = lanes.map(({ isUnknown }) => (isUnknown ? '┆' : '│')).join(' '.repeat(step - 1))
  const columnOf = (id: string) => step * lanes.findIndex((lane) => lane.id === id)
  const labelColumns = Math.max(MIN_LABEL_COLUMNS, columns - left - lifelines.length - 2)

  const heads = [0, 1].map((turn) =>
    names.reduce((line, name, place) => {
      const begin = left + place * step - Math.floor((name.length - 1) / 2)
      return place % 2 === turn ? line.padEnd(begin) + name : line
    }, ''),
  )
  const silences = silencesOf(sequence)
  const body = rows.flatMap((row) => {
    const [first, ...more] = wrap(labelOf(row), ({ length }) => length <= labelColumns - 2)
    return [
      ...(silences.has(row)
        ? [`${' '.repeat(left)}${'┈'.repeat(lifelines.length)}  ${silences.get(row)}`]
        : []),
      `${timeOf(row, sequence).padEnd(left)}${draw(row, lifelines, columnOf)}  ${first}`,
      ...more.map((line) => `${' '.repeat(left)}${lifelines}    ${line}`),
    ]
  })
  const fill = (text: string) => wrap(text, ({ length }) => length <= columns)
  const foot = remarksOf(sequence).flatMap(fill)
  return [...fill(printable(title)), '', ...heads, ...body, '', ...foot, ''].join('\n')
}

function draw(row: Row, lifelines: string, columnOf: (lane: string) => number): string {
  const cells = [...lifelines]
  if (row.kind === 'note') return cells.with(columnOf(row.lane), NOTE_SIGNS[row.tone]).join('')
  const [from, to] = [columnOf(row.from), columnOf(row.to)]
  const way = Math.sign(to - from)
  cells.fill(row.isReply ? '╌' : '─', Math.min(from, to) + 1, Math.max(from, to))
  const head = way > 0 ? '>' : '<'
  if (row.known === 'sent' || row.known === 'lost') {
    cells[to - 2 * way] = head
    cells[to - way] = row.known === 'lost' ? '×' : '?'
  } else {
    cells[to - way] = head
  }
  if (row.known === 'received') cells[from + way] = '?'
  else cells[from] = way > 0 ? '├' : '┤'
  return cells.join('')
}
