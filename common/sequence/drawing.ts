// Lays a diagram out as SVG elements. svg.ts writes them into a file, and the pages render them. The colours are
// attributes, so that the file stands alone. A page overrides them by the `data-` attributes, for its dark theme.
import type { Lane, Row, Sequence, Tone } from './sequence.ts'
import { labelOf, printable, remarksOf, timeOf, wrap } from './words.ts'

export interface Shape {
  readonly tag: string
  readonly attributes: Readonly<Record<string, string | number>>
  /** A string is text, never markup. */
  readonly children: readonly (Shape | string)[]
}

/** A part of the figure. Its shapes begin at y = 0. */
export interface Band {
  readonly height: number
  readonly shapes: readonly Shape[]
}

/** The bands from top to bottom. */
export interface Drawing {
  readonly width: number
  readonly title: Band
  readonly heads: Band
  readonly rows: Band
  readonly remarks: Band
}

/** These fonts have the same widths, on which `widthOf` relies. `textLength` fits any other font into the same room. */
export const FONT = {
  'font-family': 'Helvetica, Arial, "Liberation Sans", sans-serif',
  'font-size': 12,
}
const LINE = 15
const MARGIN = 16
const TIME_WIDTH = 76
const LANES_WIDTH = 810
const MIN_LANE_WIDTH = 135
const MAX_LANE_WIDTH = 190
const MAX_NOTE_WIDTH = 200

const PAPER = '#ffffff'
const INK = '#171b24'
const FAINT = '#5c6678'
const RULE = '#b9c0cc'
/** Dark on light, so that they also print in grey. The words say the same as each colour. */
const COLOURS: Readonly<Record<Tone, { readonly line: string; readonly fill: string }>> = {
  plain: { line: '#39414f', fill: '#f3f4f7' },
  good: { line: '#00684f', fill: '#e3f5ee' },
  bad: { line: '#b3261e', fill: '#fdeae7' },
  main: { line: '#2f4fd0', fill: '#e6ebff' },
  fault: { line: '#8a5200', fill: '#fdf0d5' },
  unknown: { line: FAINT, fill: PAPER },
}

interface Layout {
  readonly width: number
  readonly laneWidth: number
  xOf(lane: string): number
}

export function drawingOf(sequence: Sequence): Drawing {
  const { lanes, title } = sequence
  const even = Math.floor(LANES_WIDTH / Math.max(1, lanes.length))
  const laneWidth = Math.min(MAX_LANE_WIDTH, Math.max(MIN_LANE_WIDTH, even))
  const left = MARGIN + TIME_WIDTH
  const width = left + Math.max(3, lanes.length) * laneWidth + MARGIN
  const xOf = (lane: string) =>
    Math.round(left + (lanes.findIndex(({ id }) => id === lane) + 0.5) * laneWidth)
  const layout = { width, laneWidth, xOf }
  return {
    width,
    title: paragraphs([printable(title)], width, { size: 16, fill: INK, 'font-weight': 'bold' }),
    heads: { height: 44, shapes: lanes.flatMap((lane) => head(lane, layout)) },
    rows: rowsBand(sequence, layout),
    remarks: paragraphs(remarksOf(sequence), width, {
      size: 11,
      fill: FAINT,
      'data-part': 'faint',
    }),
  }
}

export function shape(
  tag: string,
  attributes: Shape['attributes'],
  ...children: Shape['children']
): Shape {
  return { tag, attributes, children }
}

function paragraphs(
  texts: readonly string[],
  width: number,
  { size, ...look }: Shape['attributes'] & { readonly size: number },
): Band {
  const fits = (line: string) => (widthOf(line) * 1.28 * size) / 12 <= width - 2 * MARGIN
  const lines = texts.flatMap((text) => wrap(text, fits))
  const shapes = lines.map((line, place) => {
    const y = 8 + (place + 1) * (size + 4)
    return shape('text', { x: MARGIN, y, 'font-size': size, 'data-part': 'ink', ...look }, line)
  })
  return { height: lines.length * (size + 4) + 20, shapes }
}

function head({ id, name, role, isUnknown }: Lane, { xOf, laneWidth }: Layout): readonly Shape[] {
  const x = xOf(id)
  const width = laneWidth - 24
  const below = isUnknown ? 'unknown' : role
  const box = { x: x - width / 2, y: 4, width, height: 39, rx: 4, ...dashedIf(isUnknown) }
  const centred = { x, 'text-anchor': 'middle' }
  const title = { y: below === undefined ? 28 : 21, 'font-size': 13, 'font-weight': 'bold' }
  const small = { y: 36, 'font-size': 11, fill: FAINT, 'data-part': 'faint' }
  return [
    shape('rect', { ...box, fill: PAPER, stroke: isUnknown ? FAINT : INK, 'data-part': 'head' }),
    shape('text', { ...centred, ...title, fill: INK, 'data-part': 'ink' }, printable(name)),
    ...(below === undefined ? [] : [shape('text', { ...centred, ...small }, printable(below))]),
  ]
}

function fitted(width: number): Shape['attributes'] {
  return { textLength: Math.ceil(width), lengthAdjust: 'spacingAndGlyphs' }
}

function dashedIf(isDashed: boolean | undefined, dashes = '3 3'): Shape['attributes'] {
  return isDashed ? { 'stroke-dasharray': dashes } : {}
}

function rowsBand(sequence: Sequence, layout: Layout): Band {
  const shapes: Shape[] = []
  let top = 8
  for (const row of sequence.rows) {
    const drawn = row.kind === 'note' ? note(row, layout) : arrow(row, layout)
    const look = { 'font-size': 10.5, fill: FAINT, 'data-part': 'faint' }
    const time = shape('text', { x: MARGIN, y: drawn.level + 4, ...look }, timeOf(row, sequence))
    const place = { transform: `translate(0 ${top})`, 'data-tone': row.tone }
    shapes.push(shape('g', place, time, ...drawn.shapes))
    top += drawn.height
  }
  const height = top + 6
  const lifelines = sequence.lanes.map(({ id, isUnknown }) => {
    const d = `M${layout.xOf(id)} -1V${height}`
    return shape('path', {
      d,
      stroke: RULE,
      'data-part': 'lifeline',
      ...dashedIf(isUnknown, '2 4'),
    })
  })
  return { height, shapes: [...lifelines, ...shapes] }
}

/** `level`: where its time stands. */
type DrawnRow = Band & { readonly level: number }

function note(row: Extract<Row, { kind: 'note' }>, layout: Layout): DrawnRow {
  const isBold = row.tone === 'main'
  const measure = (line: string) => widthOf(line) * (isBold ? 1.08 : 1)
  const lines = wrap(labelOf(row), (line) => measure(line) <= MAX_NOTE_WIDTH)
  const width = Math.ceil(Math.max(...lines.map(measure))) + 16
  const height = lines.length * LINE + 6
  const x = within(layout.xOf(row.lane) - width / 2, width, layout)
  const { line: stroke, fill } = COLOURS[row.tone]
  const box = { x, y: 3, width, height, rx: 3, ...dashedIf(row.tone === 'unknown') }
  const look = { 'text-anchor': 'middle', fill: INK, 'data-part': 'ink' }
  const weight = isBold ? { 'font-weight': 'bold' } : {}
  const texts = lines.map((line, place) =>
    shape(
      'text',
      { x: x + width / 2, y: 17.5 + place * LINE, ...look, ...weight, ...fitted(measure(line)) },
      line,
    ),
  )
  const shapes = [
    shape('rect', { ...box, fill, stroke, 'stroke-width': 0.8, 'data-part': 'box' }),
    ...texts,
  ]
  return { height: height + 6, level: 3 + height / 2, shapes }
}

/** An end that is not known stops this short of its lane, at a question mark. */
const UNKNOWN_GAP = 26

function arrow(row: Extract<Row, { kind: 'arrow' }>, layout: Layout): DrawnRow {
  const [from, to] = [layout.xOf(row.from), layout.xOf(row.to)]
  const way = Math.sign(to - from)
  const label = arrowLabel(row, from, way, layout)
  const y = label.height + 5
  const tail = row.known === 'received' ? from + way * UNKNOWN_GAP : from
  const endsEarly = row.known === 'sent' || row.known === 'lost'
  const tip = endsEarly ? to - way * UNKNOWN_GAP : to
  const colour = COLOURS[row.tone].line
  const stroke = { stroke: colour, 'stroke-width': 1.2, 'data-part': 'line' }
  const shapes = [
    ...label.shapes,
    shape('path', {
      d: `M${tail} ${y}H${tip - way * 7}`,
      ...stroke,
      ...dashedIf(row.isReply, '5 3'),
    }),
    shape('path', { d: `M${tip} ${y}l${-way * 9} -3.5v7z`, fill: colour, 'data-part': 'solid' }),
  ]
  if (row.known !== 'both') {
    const x = endsEarly ? tip + way * 9 : tail - way * 9
    const look = {
      'text-anchor': 'middle',
      'font-weight': 'bold',
      fill: colour,
      'data-part': 'solid',
    }
    shapes.push(shape('text', { x, y: y + 4, ...look }, row.known === 'lost' ? '×' : '?'))
  }
  return { height: y + 6, level: y, shapes }
}

/** It begins at the sender, and hides the lifelines that it crosses. */
function arrowLabel(
  row: Extract<Row, { kind: 'arrow' }>,
  from: number,
  way: number,
  layout: Layout,
): Band {
  const name = printable(row.name)
  // The name is bold, and so a little wider.
  const bolder = widthOf(name) * 0.09
  const room = layout.width - 2 * MARGIN - TIME_WIDTH - bolder - 8
  const lines = wrap(labelOf(row), (line) => widthOf(line) <= room)
  const width = Math.ceil(Math.max(...lines.map(widthOf)) + bolder) + 6
  const x = within(way > 0 ? from + 5 : from - 5 - width, width, layout)
  const height = lines.length * LINE + 1
  const bold = { 'font-weight': 'bold', fill: COLOURS[row.tone].line, 'data-part': 'solid' }
  const texts = lines.map((line, place) => {
    const look = { x: x + 3, y: 14 + place * LINE, fill: INK, 'data-part': 'ink' }
    if (place > 0 || !line.startsWith(name))
      return shape('text', { ...look, ...fitted(widthOf(line)) }, line)
    return shape(
      'text',
      { ...look, ...fitted(widthOf(line) + bolder) },
      shape('tspan', bold, name),
      line.slice(name.length),
    )
  })
  const backing = shape('rect', {
    x,
    y: 3,
    width,
    height: height - 1,
    fill: PAPER,
    'data-part': 'paper',
  })
  return { height, shapes: [backing, ...texts] }
}

/** Moves something of this width from `x` to where it covers no time and is not cut off. */
function within(x: number, width: number, layout: Layout): number {
  return Math.round(Math.max(MARGIN + TIME_WIDTH + 2, Math.min(x, layout.width - 6 - width)))
}

/** Classes of characters and their widths, in ems. A character counts in the first class that has it. */
const WIDTHS: readonly (readonly [RegExp, number])[] = [
  [/[ijl'|]/, 0.23],
  [/[ ft.,:;![\]I/\\·]/, 0.28],
  [/[r()\-“”]/, 0.34],
  [/[cksvxyz]/, 0.5],
  [/[mMW@%…]/, 0.92],
  [/[wA-Z&]/, 0.71],
  [/[ -~§]/, 0.56],
  [/\p{M}/u, 0],
  [/[\u00a0-\u052f]/, 0.68],
  [/\p{Extended_Pictographic}/u, 1.3],
]

/** Between the widths of these fonts and those of the usual substitutes, so that no font is stretched much. */
const ROOMY = 1.05

/** An estimate, because only a browser could measure it. */
function widthOf(text: string): number {
  let ems = 0
  for (const character of text) ems += WIDTHS.find(([kind]) => kind.test(character))?.[1] ?? 1
  return ems * FONT['font-size'] * ROOMY
}
