import assert from 'node:assert/strict'
import { test } from 'node:test'
import { toSvg } from './svg.ts'
import { sequenceWith } from './test/hostile.ts'
import { shortName } from './words.ts'

test('the SVG splits no emoji when it escapes, wraps or shortens a name', () => {
  const references = (name: string) => new Set(toSvg(sequenceWith(name)).match(/&#\d+;/g))
  const others = references('…')
  for (let offset = 0; offset < 8; offset += 1) {
    const long = 'i'.repeat(offset) + '🎵'.repeat(200)
    for (const name of [long, shortName(long)]) {
      assert.deepEqual(
        [...references(name)].filter((each) => !others.has(each)),
        ['&#127925;'],
      )
    }
  }
})
