import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseRange, sliceOf } from './byte-range.ts'

test('parseRange accepts every form of a single byte range, and clamps it to the file size', () => {
  const huge = '9'.repeat(400)
  for (const [header, start, end] of [
    ['bytes=0-0', 0, 1],
    ['bytes=2-5', 2, 6],
    ['BYTES=2-5, ', 2, 6],
    ['bytes=9-', 9, 10],
    ['bytes=2-10', 2, 10],
    [`bytes=2-${huge}`, 2, 10],
    ['bytes=-3', 7, 10],
    ['bytes=-11', 0, 10],
  ] as const) {
    assert.deepEqual(parseRange(header, 10), { start, end }, header)
  }
  for (const header of ['bytes=10-', 'bytes=10-20', 'bytes=-0', `bytes=${huge}-`]) {
    assert.equal(parseRange(header, 10), 'unsatisfiable', header)
  }
})

test('a Range header that is not a single valid byte range selects the whole file', () => {
  const ranges = ['', '-', '5-2', '0-1,3-4', 'a-b', '1.5-2', '1e1-', '--1', '3']
  for (const header of ['', '0-1', 'items=0-1', ...ranges.map((range) => `bytes=${range}`)]) {
    assert.equal(parseRange(header, 10), null, header)
  }
})

async function slice(start: number, end: number, failure?: Error) {
  const chunks = async function* () {
    for (const text of ['012', '3', '456', '789']) yield Buffer.from(text)
    if (failure !== undefined) throw failure
  }
  let text = ''
  try {
    for await (const part of sliceOf(chunks(), { start, end })) text += part
    return { text }
  } catch (error) {
    return { text, error }
  }
}

test('a byte range is never delivered in full if reading the file fails, even if the failure comes after the end of the range', async () => {
  const damage = new Error('damaged')
  for (let start = 0; start < 10; start += 1) {
    for (let end = start + 1; end <= 10; end += 1) {
      assert.deepEqual(await slice(start, end), { text: '0123456789'.slice(start, end) })
      const { text, error } = await slice(start, end, damage)
      assert.equal(error, damage)
      assert.ok(text.length < end - start)
    }
  }
})
