import assert from 'node:assert/strict'
import { test } from 'node:test'
import { open, songs } from './read.ts'

async function warning(content: string): Promise<string> {
  const list = await open(content)
  list.close()
  return list.decision.warnings.find(({ reason }) => reason.includes('first cell'))?.reason ?? ''
}

test('playlist import: a CSV row quoted as a whole, so that it all lands in the id column, is rejected with that explanation', async () => {
  for (const emptyCells of [',,,', '']) {
    const list = `id,artist,title,year\n1,Me,Blue,2001\n"2,The Two,""Go, Go"",1999"${emptyCells}\n`
    assert.deepEqual(await songs(list), [
      'Blue / Me / 0',
      'line 3: the whole row stands in its first cell',
    ])
  }
})

test('playlist import: a title cell that looks like a whole row, such as "Red,You,3:00", is refused, unless the title column is named', async () => {
  const refused =
    'line 3: the whole row stands in its first cell. To keep it as it is, say --title-column 1'
  for (const [heading, row] of [
    ['title', 'Red,You,3:00'],
    ['title', 'Red;You;3:00'],
    ['Track Names', 'Red|You|3:00'],
  ]) {
    const list = `${heading},artist,duration\nBlue,Me,2:00\n"${row}",,\n`
    assert.deepEqual(await songs(list), ['Blue / Me / 120', refused])
    assert.deepEqual(await songs(list, { title: 1 }), ['Blue / Me / 120', `${row} /  / 0`])
    assert.deepEqual((await open(list, { title: 1 })).decision.warnings, [])
    assert.deepEqual((await open(list)).decision.warnings[0]?.fixes, [{ title: 1 }])
    assert.match(await warning(list), /^in line 3, the whole row stands in its first cell/)
  }
})

test('playlist import: if many CSV rows are wrongly quoted as one cell, the warning lists five line numbers and says how many more there are', async () => {
  const list = (rows: number): string => `title,artist\n${'"Red,You",\n'.repeat(rows)}`
  assert.match(await warning(list(5)), /^in lines 2, 3, 4, 5, 6, the/)
  assert.match(await warning(list(6)), /^in lines 2, 3, 4, 5, 6 and 1 more, the/)
})

test('playlist import: a title with commas is not mistaken for a whole CSV row quoted into a single cell', async () => {
  for (const row of ['"Go, Go, Go",,', '"10,000 Steps",,', '"1,2,3",You,']) {
    const list = `title,artist,duration\nBlue,Me,2:00\n${row}\n`
    assert.equal(await warning(list), '', row)
    assert.doesNotMatch((await songs(list)).join(), /line 3/, row)
  }
})

test('playlist import: a row in one cell is refused also after the first 64 kB', async () => {
  const rows = await songs(`title,artist\n${'Blue,Me\n'.repeat(9000)}"Red,You",\n`)
  assert.match(rows.at(-1) ?? '', /^line 9002: the whole row/)
})
