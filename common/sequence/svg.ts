import { drawingOf, FONT, type Shape, shape } from './drawing.ts'
import type { Sequence } from './sequence.ts'
import { printable, sentenceOf } from './words.ts'

/**
 * The diagram as a file that needs nothing else: no style sheet, no script, no font. It is ASCII and declares no encoding,
 * because `>` in Windows PowerShell reads it in a code page and writes it as UTF-16.
 */
export function toSvg(sequence: Sequence): string {
  const { width, title, heads, rows, remarks } = drawingOf(sequence)
  const bands: Shape[] = []
  let height = 0
  for (const band of [title, heads, rows, remarks]) {
    bands.push(shape('g', { transform: `translate(0 ${height})` }, ...band.shapes))
    height += band.height
  }
  const size = { width, height, viewBox: `0 0 ${width} ${height}` }
  const svg = shape(
    'svg',
    { xmlns: 'http://www.w3.org/2000/svg', ...size, role: 'img', ...FONT },
    shape('title', {}, printable(sequence.title)),
    shape('desc', {}, sequence.rows.map((row) => sentenceOf(row, sequence)).join('\n')),
    shape('rect', { width, height, fill: '#ffffff' }),
    ...bands,
  )
  return `<?xml version="1.0"?>\n${xmlOf(svg)}\n`
}

function xmlOf(node: Shape | string): string {
  if (typeof node === 'string') return escaped(node)
  const { tag, attributes, children } = node
  const written = Object.entries(attributes)
    .filter(([name]) => !name.startsWith('data-'))
    .map(([name, value]) => ` ${name}="${escaped(String(value))}"`)
    .join('')
  if (children.length === 0) return `<${tag}${written}/>`
  const between = tag === 'svg' || tag === 'g' ? '\n' : ''
  return [`<${tag}${written}>`, ...children.map(xmlOf), `</${tag}>`].join(between)
}

function escaped(text: string): string {
  return text.replace(/[&<>"]|[^\n -~]/gu, (character) => `&#${character.codePointAt(0)};`)
}
