import assert from 'node:assert/strict'
import { test } from 'node:test'
import { listedTrack } from '../queue/test/tracks.ts'
import { queueResponseText, tracksText, trackText } from './text-format.ts'

const track = listedTrack({
  id: '8',
  title: 'Forwarding Test',
  artist: 'Me',
  votes: 0,
  duration: 180,
})

test('a queue response is printed in protobuf text format, as the legacy client printed it', () => {
  const answer = { message: 'Queued by Leader', queue: [track], position: 1, total: 1, code: 'OK' }
  assert.equal(
    queueResponseText(answer),
    'message: "Queued by Leader"\nqueue {\n  id: "8"\n  title: "Forwarding Test"\n  artist: "Me"\n  duration: 180\n}\n',
  )
})

test('the client’s text format omits fields with default values, and prints negative numbers', () => {
  assert.equal(trackText(listedTrack({ id: '', title: '', artist: '', votes: 0, duration: 0 })), '')
  assert.equal(
    trackText({ ...track, title: '', votes: -2 }),
    'id: "8"\nartist: "Me"\nvotes: -2\nduration: 180\n',
  )
  assert.equal(tracksText([]), '')
})

const escapes: readonly [string, string][] = [
  ['plain ~!@#', 'plain ~!@#'],
  ['say "hi"', String.raw`say \"hi\"`],
  ["it's", String.raw`it\'s`],
  ['back\\slash', String.raw`back\\slash`],
  ['tab\tline\nreturn\r', String.raw`tab\tline\nreturn\r`],
  ['\u0000\u001b[2J\u007f', String.raw`\000\033[2J\177`],
  ['Zoë', String.raw`Zo\303\253`],
  ['音楽', String.raw`\351\237\263\346\245\275`],
  ['🎵', String.raw`\360\237\216\265`],
  // A digit after an octal escape must not become part of it.
  ['é1', String.raw`\303\2511`],
]

for (const [text, escaped] of escapes) {
  test(`in the client’s output, the string ${JSON.stringify(text)} is escaped as ${escaped}`, () => {
    assert.equal(
      trackText({ ...track, id: text, title: '', artist: '', duration: 0 }),
      `id: "${escaped}"\n`,
    )
  })
}

test('on a terminal, the client prints non-ASCII text and emoji as they are, but escapes control and text-direction characters', () => {
  const shown = (title: string) =>
    trackText({ ...track, id: '', title, artist: '', duration: 0 }, true)
  assert.equal(shown('Bjørk 🎵 "é" 👩‍🚀'), `${String.raw`title: "Bjørk 🎵 \"é\" 👩‍🚀"`}\n`)
  assert.equal(
    shown('a\u001b[2J\u202eb\u2028'),
    `${String.raw`title: "a\033[2J\342\200\256b\342\200\250"`}\n`,
  )
})
