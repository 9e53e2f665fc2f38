import assert from 'node:assert/strict'
import { test } from 'node:test'
import { type Link, type RequestCodec, readLink, writeLink } from '../run/link.ts'

type Request = { readonly song: string }

const words: RequestCodec<Request> = {
  write: ({ song }) => [song],
  read: ([song]) => (song === undefined ? null : { song }),
}

const NODES = ['n1', 'n2']

test('lab: a shareable URL preserves the lesson and the user’s actions through encoding and decoding', () => {
  const link: Link<Request> = {
    lesson: 'elect',
    build: '1a2b3c4d',
    bug: 'R1-commit-old-term',
    until: 9_000,
    actions: [
      { at: 10, kind: 'crash', node: 'n1' },
      { at: 10, kind: 'start', node: 'n1' },
      { at: 500, kind: 'cut', a: 'n1', b: 'n2' },
      { at: 700, kind: 'drop', message: 12 },
      { at: 9_000, kind: 'ask', node: 'n2', request: { song: 'A' } },
    ],
  }
  const text = writeLink(link, words)
  assert.equal(encodeURI(text), text, 'it needs no escapes')
  assert.deepEqual(readLink(text, NODES, words), link)
  const plain = { ...link, bug: null, actions: [] }
  assert.deepEqual(readLink(writeLink(plain, words), NODES, words), plain)
})

test('lab: a malformed shareable URL is rejected', () => {
  const damaged = [
    '',
    'elect',
    'elect/b/-/x/',
    'elect/b/-/99999999/',
    'elect/b/-/100/5.crash.n3',
    'elect/b/-/100/5.crash',
    'elect/b/-/100/5.burn.n1',
    'elect/b/-/100/200.crash.n1',
    'elect/b/-/100/50.crash.n1~40.start.n1',
    'elect/b/-/100/-5.crash.n1',
    'elect/b/-/100/5.ask.n1',
    `elect/b/-/100/${Array.from({ length: 1_001 }, () => '5.crash.n1').join('~')}`,
  ]
  for (const text of damaged) assert.equal(readLink(text, NODES, words), null, text.slice(0, 60))
})
