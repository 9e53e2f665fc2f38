import assert from 'node:assert/strict'
import { test } from 'node:test'
import { backOffMs } from './back-off.ts'
import { ClockOffset } from './clock-offset.ts'
import { SseParser } from './sse-parser.ts'
import { ageText, countText, durationText, lengthText } from './time-format.ts'

const STREAM =
  'retry: 1000\n\nid: a-1\ndata: {"x":1}\n\n: \n\ndata: {"y":2}\ndata: more\n\nid: a-2\r\ndata: z\r\n\r\n'

test('the server-sent events parser gives the same events however the stream is chunked', () => {
  const expected = [
    { id: 'a-1', data: '{"x":1}' },
    { id: '', data: '{"y":2}\nmore' },
    { id: 'a-2', data: 'z' },
  ]
  for (let cut = 0; cut <= STREAM.length; cut += 1) {
    const parser = new SseParser()
    assert.deepEqual(
      [...parser.push(STREAM.slice(0, cut)), ...parser.push(STREAM.slice(cut))],
      expected,
    )
  }
})

test('the server-sent events parser uses bounded memory for an event that never ends', () => {
  const parser = new SseParser()
  const much = 'x'.repeat(1024 * 1024)
  assert.throws(() => {
    for (let times = 0; times < 10; times += 1) parser.push(much)
  }, RangeError)
})

test('a page’s reconnect backoff doubles up to a limit, with jitter', () => {
  const options = { firstMs: 400, mostMs: 5000 }
  assert.deepEqual(
    [1, 2, 3, 4, 5, 50].map((failures) => backOffMs(failures, options, () => 0.5)),
    [400, 800, 1600, 3200, 5000, 5000],
  )
  assert.equal(
    backOffMs(1, options, () => 0),
    300,
  )
  assert.equal(
    backOffMs(1, options, () => 1),
    500,
  )
})

test('pages format durations and counts in human-readable form', () => {
  const texts = [0, 999, 1000, 9990, 59_999, 60_000, 200_000, 3_600_000, 90_000_000].map(
    durationText,
  )
  assert.deepEqual(texts, [
    ...['0 ms', '999 ms', '1.0 s', '9.9 s', '59 s', '1 min', '3 min 20 s', '1 h', '1 d 1 h'],
  ])
  assert.deepEqual([500, 1500, 12_900].map(ageText), ['less than 1 s', '1 s', '12 s'])
  assert.deepEqual([0, 65, 3723].map(lengthText), ['0:00', '1:05', '1:02:03'])
  assert.deepEqual([7, 1234, 1_234_567].map(countText), ['7', '1\u202f234', '1\u202f234\u202f567'])
})

test('a web page estimates its clock offset from a node as the smallest recent difference between receive and send time', () => {
  const offset = new ClockOffset()
  for (let second = 0; second < 10; second += 1) {
    offset.take(second * 1000, second * 1000 + 5000 + (second === 4 ? 3 : 400))
  }
  assert.equal(offset.ms, 5003)
  assert.equal(offset.toHere(1), 5004)
  assert.equal(offset.toThere(5004), 1)
  // An old value is forgotten, because clocks drift and are corrected.
  for (let second = 10; second < 80; second += 1) {
    offset.take(second * 1000, second * 1000 + 6000)
  }
  assert.equal(offset.ms, 6000)
})
