// The warning about numbers and times that stay in names.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { open, songs } from './read.ts'

const lines = (names: readonly string[]) => names.join('\n')
const m3u = (names: readonly string[]) => lines(names.map((name) => `#EXTINF:200,${name}\na.mp3`))
const by = (...artists: string[]) => artists.map((artist, at) => `${artist} - Song ${at}`)

/** The names that the warning quotes. */
async function quoted(list: string): Promise<string[]> {
  const { decision } = await open(list)
  const WARNING = /^names such as "(.*)" keep a number or a time\. If /
  return decision.warnings.flatMap(({ reason }) => WARNING.exec(reason)?.[1] ?? [])
}

for (const [written, kept] of [
  ['1. 0:00|2. 3:56|3. 7:19', '0:00|3:56|7:19'],
  ['00:00 1.|03:56 2.|07:19 3.', '1.|2.|3.'],
  ['00:00 #1|03:56 #2|07:19 #3', '#1|#2|#3'],
  ['A1|A2|B1', 'A1|A2|B1'],
  ['Track 1|Track 2|Track 3', 'Track 1|Track 2|Track 3'],
  ['at 0:00|at 3:56|at 1:07:19', 'at 0:00|at 3:56|at 1:07:19'],
] as const) {
  test(`names after ${written} keep ${kept}, with a warning`, async () => {
    const artists = (prefixes: string) => prefixes.split('|').map((prefix) => `${prefix} Me`)
    const names = by(...artists(written))
    const expected = artists(kept).map((artist, at) => `Song ${at} / ${artist} / 0`)
    assert.deepEqual(await songs(lines(names)), expected)
    for (const list of [lines(names), m3u(names)])
      assert.deepEqual(await quoted(list), by(...artists(kept)).slice(0, 1))
  })
}

test('the warning needs three different leftovers, and one for every two songs', async () => {
  const half = ['Me', 'Me', 'Me', 'A1 Me', 'A2 Me', 'A3 Me']
  assert.deepEqual(await quoted(lines(by(...half))), ['A1 Me - Song 3'])
  assert.deepEqual(await quoted(lines(by(...half, 'Me'))), [])
  assert.deepEqual(await quoted(lines(by('A1 Me', 'A2 Me'))), [])
})

test('numbers of artists, bare titles, and numbers and times that were removed get no warning', async () => {
  for (const list of [
    lines(by('50 Cent', '50 Cent', '50 Cent', 'D12')),
    m3u(['Track 01', 'Track 02', 'Track 03', 'Track 04']),
    lines(by('1. Me', '2. Me', '3. Me')),
    lines(by('0:00 Me', '3:56 Me', '7:19 Me')),
    lines(['Me - Blue 3:45', 'Me - Red 4:10', 'Me - Green 2:58']),
  ]) {
    assert.deepEqual(await quoted(list), [], list)
  }
})
