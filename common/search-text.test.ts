import assert from 'node:assert/strict'
import { test } from 'node:test'
import { searchText } from './search-text.ts'

test('search: special letters, accents and a phone’s punctuation match what a plain keyboard types', () => {
  for (const [written, typed] of [
    ['Don’t Don´t Donʼt', "don't dont DON'T"],
    ['Søren Łódka Işık İzmir Café', 'soren lodka ISIK izmir cafe'],
    ['Straße Ægir Œuvre Þór Đorđe Ǿ', 'strasse aegir oeuvre thor dorde o'],
    ['“Blue” – Li\u00adve…', '"blue" - live...'],
    ['ΟΔΌΣ', 'οδοσ'],
  ] as const) {
    assert.equal(searchText(written), searchText(typed))
  }
  assert.equal(searchText('Łódka 東京 #1'), 'lodka 東京 #1')
})
