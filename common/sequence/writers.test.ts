import assert from 'node:assert/strict'
import { test } from 'node:test'
import { toMermaid } from './mermaid.ts'
import { toSvg } from './svg.ts'
import { HOSTILE_NAMES, sequenceWith } from './test/hostile.ts'
import { toText } from './text.ts'

// test/browser/diagram-files.browser.ts gives the same names to the real Mermaid and to a browser.

test('the text has a row for each step, and says which end of a message is unknown', () => {
  assert.deepEqual(toText(sequenceWith('x')).split('\n').slice(4, 9), [
    '00:00:00.000  ●     ┆  x',
    '00:00:00.000  ├────>┆  Add · x',
    '00:00:00.000  │<╌╌╌?┆  Add · x (sending unknown) (3 times)',
    '00:00:00.000  ├───>?┆  Add · x (arrival unknown)',
    '00:00:00.000  ├───>×┆  Add · x (lost)',
  ])
})

test('the text fits the columns of a terminal', () => {
  const lines = toText(sequenceWith(`${'long '.repeat(30)}${'x'.repeat(200)}`), 60).split('\n')
  assert.ok(lines.every(({ length }) => length <= 60))
})

test('a name adds no line, control character, element or statement to any format', () => {
  const plain = sequenceWith('x')
  const lines = (text: string) => text.split('\n').length
  const tags = (svg: string) => [...new Set(svg.match(/<\w+/g))]
  for (const sequence of HOSTILE_NAMES.map(sequenceWith)) {
    const [text, mermaid, svg] = [toText(sequence), toMermaid(sequence), toSvg(sequence)]
    assert.doesNotMatch((text + mermaid + svg).replaceAll('\n', ''), /[\p{Cc}\p{Cf}\p{Cs}\uffff]/u)
    assert.equal(lines(text), lines(toText(plain)))
    assert.equal(lines(mermaid), lines(toMermaid(plain)))
    assert.doesNotMatch(mermaid.replace(/#\d+;|<br\/>/g, ''), /[;#<%$`]/)
    assert.deepEqual(tags(svg), tags(toSvg(plain)))
  }
})
