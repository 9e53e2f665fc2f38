import assert from 'node:assert/strict'
import { test } from 'node:test'
import { drawingOf } from './drawing.ts'
import { excerptOf, readRowRange } from './excerpt.ts'
import { toMermaid } from './mermaid.ts'
import type { Row, Sequence } from './sequence.ts'
import { toSvg } from './svg.ts'
import { toText } from './text.ts'

function note(lane: string, text: string, more: Partial<Row> = {}): Row {
  return { kind: 'note', lane, text, tone: 'plain', time: 0, count: 1, ...more } as Row
}

/** The SVG has four rows, because the two votes share the second. */
const WHOLE: Sequence = {
  title: 'An election',
  lanes: [
    { id: 'a', name: 'Node 1' },
    { id: 'b', name: 'Node 2' },
    { id: 'c', name: 'Node 3', isRestarted: true },
  ],
  rows: [
    note('a', 'alpha'),
    note('a', 'beta'),
    note('a', 'gamma'),
    note('b', 'beta'),
    note('c', 'delta', { mark: 'start' }),
  ],
  remarks: [],
  clock: 'utc',
}

function rows(first: number, last: number, whole = WHOLE): Sequence {
  return excerptOf(whole, { first, last }) ?? assert.fail('the range has no row')
}

test('a range has the same steps in every format, and the foot names the range', () => {
  for (const write of [toText, toMermaid, toSvg]) {
    const text = write(rows(2, 3))
    assert.match(text, /beta.*gamma.*Rows 2 to 3 of 4\./s)
    assert.doesNotMatch(text, /alpha|delta/)
    assert.doesNotMatch(write(WHOLE), / of 4/)
  }
  assert.deepEqual(rows(2, 2).rows, [note('a', 'beta'), note('b', 'beta')])
  assert.deepEqual(rows(2, 2).remarks, ['Row 2 of 4.'])
})

test('a longer range only adds rows: no lane and no earlier row moves', () => {
  const whole = drawingOf(WHOLE)
  const rowsOf = ({ rows: { shapes } } = whole): unknown[] =>
    shapes.filter(({ tag }) => tag === 'g')
  for (const last of [1, 2, 3, 4]) {
    const part = drawingOf(rows(1, last))
    assert.deepEqual([part.width, part.title, part.heads], [whole.width, whole.title, whole.heads])
    assert.deepEqual(rowsOf(part), rowsOf(whole).slice(0, last))
  }
})

test('a range keeps the order of the whole SVG, where a later row has moved an earlier one', () => {
  const steps = ['c y', 'b z', 'a x', 'a x', 'a y', 'b x'].map((step) => step.split(' '))
  const whole = { ...WHOLE, rows: steps.map(([lane = '', text = '']) => note(lane, text)) }
  for (const sequence of [whole, rows(1, 2, whole)]) assert.match(toSvg(sequence), />x<.*>z</s)
})

test('a restarted lane is dotted in a range above its start, and not in a range below', () => {
  const longer = { ...WHOLE, rows: [...WHOLE.rows, note('c', 'epsilon')] }
  const above = drawingOf(rows(1, 2, longer)).rows
  const below = drawingOf(rows(5, 5, longer)).rows
  // Each lane has a dotted line and then a solid line.
  assert.match(String(above.shapes[4]?.attributes['d']), new RegExp(` -1V${above.height}$`))
  assert.match(String(below.shapes[4]?.attributes['d']), / -1V-1$/)
})

test('a range that ends too late is cut, and a range that begins too late has no rows', () => {
  assert.deepEqual(rows(3, 5), rows(3, 4))
  assert.deepEqual(rows(4, 1e30).remarks, ['Row 4 of 4.'])
  assert.equal(excerptOf(WHOLE, { first: 5, last: 5 }), null)
})

test('a range is two whole numbers from 1 on, in order', () => {
  assert.deepEqual(readRowRange('1-10'), { first: 1, last: 10 })
  assert.deepEqual(readRowRange('3-3'), { first: 3, last: 3 })
  for (const text of [
    '',
    '3',
    '0-3',
    '4-3',
    '1-',
    '-3',
    '1-2-3',
    '1.5-3',
    '1-1e3',
    ' 1-3',
    'a-b',
  ]) {
    assert.equal(readRowRange(text), null, text)
  }
})
