import type { Lane, Row, Sequence } from './sequence.ts'
import { silencesOf } from './silences.ts'
import { labelOf, printable, remarksOf, wrap } from './words.ts'

/** Mermaid puts each label on one line, and spreads the lanes until the longest fits. */
const LABEL_COLUMNS = 36
const REMARK_COLUMNS = 100
/** Mermaid refuses a longer text. A line break counts twice, because the clipboard of Windows makes two characters of it. */
const MAX_CHARACTERS = 50_000

/** The diagram in the language of Mermaid. Without times: Mermaid has no place for them. */
export function toMermaid(sequence: Sequence): string {
  return fitMermaid(sequence).text
}

/** Keeps the last rows that fit. `shortened`: the sentence of the text that says so. Null: all rows fit. */
export function fitMermaid(sequence: Sequence): {
  readonly text: string
  readonly shortened: string | null
} {
  const { title, lanes, rows } = sequence
  const idOf = (lane: string) => `n${lanes.findIndex(({ id }) => id === lane) + 1}`
  const across = lanes.length > 1 ? `n1,n${lanes.length}` : 'n1'
  const remarks = lanes.length === 0 ? [] : remarksOf({ ...sequence, clock: 'elapsed' })
  const noteAcross = (text: string) => line(`Note over ${across}: ${wrapped(text, REMARK_COLUMNS)}`)
  const head = [
    'sequenceDiagram\n',
    line(`title ${escaped(printable(title))}`),
    ...lanes.map((lane) => line(`participant ${idOf(lane.id)} as ${nameOf(lane)}`)),
  ].join('')
  const silences = silencesOf(sequence)
  const body = rows.map((row) => {
    const silence = silences.get(row)
    const who =
      row.kind === 'note'
        ? `Note over ${idOf(row.lane)}`
        : `${idOf(row.from)}${arrowOf(row)}${idOf(row.to)}`
    return (
      (silence ? noteAcross(silence) : '') + line(`${who}: ${wrapped(labelOf(row), LABEL_COLUMNS)}`)
    )
  })
  const foot = remarks.map(noteAcross).join('')
  const whole = head + body.join('') + foot
  if (sizeOf(whole) <= MAX_CHARACTERS) return { text: whole, shortened: null }

  const sentence = (kept: number) =>
    `Only the last ${kept} of ${rows.length} steps fit into Mermaid.`
  let room = MAX_CHARACTERS - sizeOf(head + noteAcross(sentence(rows.length)) + foot)
  const lastLeftOut = body.findLastIndex((text) => {
    room -= sizeOf(text)
    return room < 0
  })
  const kept = body.slice(lastLeftOut + 1)
  const shortened = sentence(kept.length)
  return { text: head + noteAcross(shortened) + kept.join('') + foot, shortened }
}

function line(statement: string): string {
  return `    ${statement}\n`
}

function sizeOf(text: string): number {
  return text.replaceAll('\n', '\r\n').length
}

function nameOf({ name, role, isUnknown }: Lane): string {
  const below = isUnknown ? 'unknown' : role
  return escaped(printable(below === undefined ? name : `${name} (${below})`))
}

/** An open head where an end is unknown. Mermaid's cross claims that the message was lost. */
function arrowOf({ isReply, known }: Extract<Row, { kind: 'arrow' }>): string {
  const heads = { both: '>>', sent: ')', received: ')', lost: 'x' }
  return (isReply ? '--' : '-') + heads[known]
}

function wrapped(text: string, columns: number): string {
  return wrap(text, ({ length }) => length <= columns)
    .map(escaped)
    .join('<br/>')
}

/**
 * All but these characters mean something to Mermaid, to its HTML, or to the Markdown around it. A colon is harmless only
 * before a space, and not in `wrap:`, which is an option.
 */
const SPECIAL = /[^\p{L}\p{M}\p{N} ,.'()[\]_\-·§…“”:]|:(?! )|w(?=rap:)|ﬂ/gu

function escaped(text: string): string {
  return text.replace(SPECIAL, (character) => `#${character.codePointAt(0)};`)
}
