import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ENCODINGS } from '../encodings.ts'
import { open, read, refusalOf, songs } from './read.ts'

const bytes = (text: string): Buffer => Buffer.from(text, 'latin1')
const DAMAGED = /^line \d+: a character is damaged.* --encoding$/

for (const [encoding, written, title] of [
  ['windows-1252', '\xc9t\xe9 \xe0 la mer', 'Été à la mer'],
  ['windows-1252', 'Don\x92t \x93Stop\x94', 'Don’t “Stop”'],
  ['windows-1250', 'Jeste\x9c tu', 'Jesteś tu'],
  ['windows-1251', '\xca\xf3\xea\xf3\xf8\xea\xe0', 'Кукушка'],
  ['windows-1254', 'G\xfcl\xfeen', 'Gülşen'],
  ['macintosh', '\x83t\x8e \x88 la mer', 'Été à la mer'],
  ['shift_jis', '\x82\xb3\x82\xad\x82\xe7', 'さくら'],
  ['gbk', '\xd4\xc2\xc1\xc1', '月亮'],
  ['windows-1252', 'Caf\xe9', 'Café'],
] as const) {
  test(`playlist import: ${title} in ${encoding} is refused, and the option beside its right reading loads it`, async () => {
    const list = bytes(`artist,title\nMe,Blue\nMe,${written}`)
    const refusal = (await refusalOf(list)) ?? assert.fail()
    assert(refusal.message.includes(`\n--encoding ${encoding}\n    Me,${title}`), refusal.message)
    assert.deepEqual(
      refusal.fixes,
      ENCODINGS.map((each) => ({ encoding: each })),
    )
    assert.deepEqual(await songs(list, { encoding }), ['Blue / Me / 0', `${title} / Me / 0`])
  })
}

test('playlist import: the refusal shows three short lines, among them the one that tells two code pages apart', async () => {
  const alike = Array.from({ length: 50 }, (_, at) => `G\xf3ra ${at},Caf\xe9\n`).join('')
  const list = bytes(`title,artist\n${alike}${'long '.repeat(100)},Jeste\x9c tu\n`)
  const { readings } = (await refusalOf(list)) ?? assert.fail()
  assert.match(readings[ENCODINGS.indexOf('windows-1250')]?.join() ?? '', /Jesteś tu/)
  for (const lines of readings) {
    assert.equal(new Set(lines).size, 3)
    assert(
      lines.every((line) => line.length < 60 && /Jeste|ra \d|a \d/.test(line)),
      lines.join(),
    )
  }
})

test('playlist import: a byte-order mark decides, also against the option', async () => {
  const text = '\ufefftitle\nÉté'
  const utf16 = () => Buffer.from(text, 'utf16le')
  for (const [list, encoding] of [
    [Buffer.from(text), 'utf-8'],
    [utf16(), 'utf-16le'],
    [utf16().swap16(), 'utf-16be'],
  ] as const) {
    assert.deepEqual(await songs(list, { encoding: 'windows-1250' }), ['Été /  / 0'])
    assert.equal((await open(list, { encoding: 'gbk' })).decision.encoding, encoding)
  }
})

test('playlist import: UTF-16 without a byte-order mark needs the option that its refusal names', async () => {
  const list = Buffer.from('title\nÉté', 'utf16le')
  const [little, big] = (await refusalOf(list))?.fixes ?? assert.fail()
  assert.deepEqual(await songs(list, little), ['Été /  / 0'])
  assert.deepEqual(await songs(list.swap16(), big), ['Été /  / 0'])
})

test('playlist import: a character of UTF-8 may lie across the end of the first 64 kB', async () => {
  const start = `title\n${'Blue\n'.repeat(13_105)}`.padEnd(65_535, 'x')
  assert.equal((await songs(`${start}é`)).at(-1), 'xxxxé /  / 0')
})

test('playlist import: bytes that do not fit cost only their rows, after the first 64 kB or in a named encoding', async () => {
  for (const [list, encoding] of [
    [`title\n${'Blue\n'.repeat(14_000)}\xc9t\xe9\nRed`, undefined],
    ['\xef\xbb\xbftitle\n\xc9t\xe9\nRed', undefined],
    ['title\n\xc9t\xe9\nRed', 'utf-8'],
    ['title\nA\x81\nRed', 'windows-1252'],
    ['title\nA\x82\nRed', 'shift_jis'],
    ['title,duration\nBlue,3\xa0min\nRed,', 'utf-8'],
    ['Me - Blue\nMe \x96 Grey\nMe - Red', 'utf-8'],
  ] as const) {
    const rows = await songs(bytes(list), { encoding })
    assert.match(rows.at(-2) ?? '', DAMAGED)
    assert.match(rows.at(-1) ?? '', /^Red/)
  }
})

test('playlist import: a file that is no list is named as such, also with an encoding', async () => {
  for (const [start, message] of [
    ['PK\x03\x04\0', /Excel workbook/],
    ['%PDF-1.4', /a PDF/],
    ['<html>', /XML or HTML/],
    ['\xef\xbb\xbf {', /JSON/],
    ['\x07\0\x01', /no text/],
  ] as const) {
    for (const encoding of [undefined, 'windows-1250'])
      await assert.rejects(open(bytes(start), { encoding }), message)
  }
})

test('playlist import: escapes of a code page in a path are read in the named encoding, and are not guessed', async () => {
  const list = 'file:///Me%20-%20Jeste%9C.mp3\nfile:///Me%20-%20Caf%C3%A9.mp3'
  assert.match((await songs(list))[0] ?? '', DAMAGED)
  assert.deepEqual(await songs(list, { encoding: 'windows-1250' }), [
    'Jesteś / Me / 0',
    'Café / Me / 0',
  ])
})

test('playlist import: composed and decomposed accents give the same song, with the same id', async () => {
  for (const list of [
    'title,artist\nÉté,Zoë',
    'id,title\ncafé,Été',
    'Zoë - Été',
    '#EXTINF:1,Zoë - Été\na.mp3',
    `title\n${'é'.repeat(70)}`,
  ]) {
    const composed = await read(list)
    assert.match(composed.join(), /é \//)
    assert.deepEqual(await read(list.normalize('NFD')), composed)
  }
})

test('playlist import: the colours of a terminal are no part of a playlist or a table', async () => {
  assert.deepEqual(await songs('title,duration\n\x1b[32m"Blue",225\x1b[0m'), ['Blue /  / 225'])
  const plain = ['#EXTINF:225,Me - Blue', 'a.mp3', '#EXTINF:183,You - Red', 'b.mp3']
  for (const colour of [
    (line: string) => (line.startsWith('#') ? `\x1b[32m${line}\x1b[0m` : line),
    (line: string) => line.replace('#EXTINF', '\x1b[01;31m\x1b[K$&\x1b[m\x1b[K'),
    (line: string) => `\x1b[38;5;2m${line}\x1b(B\x1b[m`,
  ]) {
    assert.deepEqual(await songs(plain.map(colour).join('\n')), [
      'Blue / Me / 225',
      'Red / You / 183',
    ])
  }
})
