import type { Lane, Row, Sequence } from './sequence.ts'
import { labelOf, printable, remarksOf, wrap } from './words.ts'

/** Mermaid puts each label on one line, and spreads the lanes until the longest fits. */
const LABEL_COLUMNS = 36
const REMARK_COLUMNS = 100

/** The diagram in the language of Mermaid. Without times: Mermaid has no place for them. */
export function toMermaid(sequence: Sequence): string {
  const { title, lanes, rows } = sequence
  const idOf = (lane: string) => `n${lanes.findIndex(({ id }) => id === lane) + 1}`
  const across = lanes.length > 1 ? `n1,n${lanes.length}` : 'n1'
  const remarks = lanes.length === 0 ? [] : remarksOf({ ...sequence, clock: 'elapsed' })
  const lines = [
    `title ${escaped(printable(title))}`,
    ...lanes.map((lane) => `participant ${idOf(lane.id)} as ${nameOf(lane)}`),
    ...rows.map((row) => {
      const label = wrapped(labelOf(row), LABEL_COLUMNS)
      if (row.kind === 'note') return `Note over ${idOf(row.lane)}: ${label}`
      return `${idOf(row.from)}${arrowOf(row)}${idOf(row.to)}: ${label}`
    }),
    ...remarks.map((remark) => `Note over ${across}: ${wrapped(remark, REMARK_COLUMNS)}`),
  ]
  return `sequenceDiagram\n${lines.map((line) => `    ${line}\n`).join('')}`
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
