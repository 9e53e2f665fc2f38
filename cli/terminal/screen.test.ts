import assert from 'node:assert/strict'
import { test } from 'node:test'
import { codeOf, invitationTo } from '../start/addresses.ts'
import { MAX_BUFFERED, Screen } from './screen.ts'

const ROOM = 'http://192.168.178.123:18080'
const FOOTER = {
  heading: ['raft-node1 leads in term 2', 'h shows 8 heartbeats'],
  cells: ['1:raft-node1 leads', '2:raft-node2 dead'],
  sentences: [invitationTo(ROOM)],
  picture: codeOf(ROOM),
}

function open(isTTY: boolean, columns: number, rows: number) {
  const written: string[] = []
  const output = { isTTY, columns, rows, hasColors: () => false, on: () => undefined }
  const sink = { writableLength: 0, write: (text: string) => written.push(text) }
  return { written, sink, screen: new Screen(output, sink, {}) }
}

test('terminal: output to a pipe has only the log lines, and no footer', () => {
  const { written, screen } = open(false, 80, 24)
  screen.pin(FOOTER)
  screen.line('one')
  screen.pin(null)
  assert.deepEqual(written, ['one\n'])
})

test('terminal: the footer pinned below the log fits any window size, and is erased before the next log line is printed', () => {
  for (const columns of [10, 40, 62, 80, 200]) {
    for (const rows of [3, 6, 7, 12, 24, 60]) {
      const { written, screen } = open(true, columns, rows)
      screen.pin(FOOTER)
      const [text = '', back] = (written[0] ?? '').slice(3).split('\r')
      const footer = text.split('\n')
      assert.ok(footer.length < rows && footer.every((row) => row.length < columns))
      assert.equal(back, text === '' ? undefined : `\x1b[${footer.length - 1}A`)
      if (columns >= 40 && rows >= 12) assert.ok(text.includes(ROOM))
      if (columns >= 80 && rows >= 24) assert.ok(FOOTER.picture.every((row) => text.includes(row)))
      screen.line('one')
      screen.pin(null)
      assert.deepEqual(written.slice(1), ['\x1b[Jone\n'])
    }
  }
})

test('terminal: log lines are dropped only while the output buffer is full, and the number dropped is printed afterwards', () => {
  const { written, sink, screen } = open(false, 80, 24)
  for (const [line, buffered] of [MAX_BUFFERED - 1, MAX_BUFFERED, MAX_BUFFERED, 0, 0].entries()) {
    sink.writableLength = buffered
    screen.line(String(line))
  }
  assert.equal(written.join(''), '0\n--> Lines dropped while nobody read them: 2\n3\n4\n')
})
