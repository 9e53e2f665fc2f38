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

test('playlist import: a CSV title cell that looks like a whole row, such as "Red,You,3:00", is kept as the title, with a warning', async () => {
  for (const row of ['Red,You,3:00', 'Red;You;3:00']) {
    const list = `title,artist,duration\nBlue,Me,2:00\n"${row}",,\n`
    assert.deepEqual(await songs(list), ['Blue / Me / 120', `${row} /  / 0`])
    assert.match(await warning(list), /^in line 3, .* the whole row stands in its first cell/)
  }
})

test('playlist import: if many CSV rows are wrongly quoted as one cell, the warning lists five line numbers and says how many more there are', async () => {
  const list = (rows: number): string => `title,artist\n${'"Red,You",\n'.repeat(rows)}`
  assert.match(await warning(list(5)), /^in lines 2, 3, 4, 5, 6, it/)
  assert.match(await warning(list(6)), /^in lines 2, 3, 4, 5, 6 and 1 more, it/)
})

test('playlist import: a title with commas is not mistaken for a whole CSV row quoted into a single cell', async () => {
  for (const row of ['"Go, Go, Go",,', '"10,000 Steps",,', '"1,2,3",You,']) {
    assert.equal(await warning(`title,artist,duration\nBlue,Me,2:00\n${row}\n`), '', row)
  }
})
