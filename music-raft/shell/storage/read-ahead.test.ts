import assert from 'node:assert/strict'
import { test } from 'node:test'
import { nextTurn, systemClock } from '../../../common/clock.ts'
import { readAhead } from './read-ahead.ts'

/** 100 chunks, each of which takes a millisecond. */
function source(fail = false) {
  const seen = { made: 0, ends: 0, sleptMs: 0 }
  function* chunks(): Generator<Uint8Array> {
    while (seen.made < 100) yield Buffer.of(seen.made++)
    if (fail) throw new Error('no more')
  }
  const after = (ms: number, run: () => void) => {
    seen.sleptMs += ms
    return systemClock.after(0, run)
  }
  const clock = { ...systemClock, now: () => seen.made + seen.sleptMs, after }
  const options = { clock, onEnd: () => void seen.ends++ }
  return { seen, chunks: chunks(), options }
}

async function all(chunks: AsyncIterable<Uint8Array>): Promise<number[]> {
  const bytes: number[] = []
  for await (const chunk of chunks) bytes.push(...chunk)
  return bytes
}

test('while the disk hangs, a snapshot is still serialized to the end, into memory, without blocking the event loop', async () => {
  const { seen, chunks, options } = source()
  let turns = 0
  const hung = async (made: AsyncIterable<Uint8Array>) => {
    for (; seen.ends === 0; turns += 1) await nextTurn(systemClock)
    return all(made)
  }
  assert.deepEqual(await readAhead(chunks, hung, options), [...Array(100).keys()])
  assert(turns >= 40 && seen.ends === 1, `${turns} turns`)
  assert(seen.sleptMs > 90 && seen.sleptMs <= 100, `${seen.sleptMs} ms`)
})

test('writing a snapshot signals the end of serialization exactly once, even if serializing fails, the disk write fails, or it is aborted', async () => {
  const failing = source(true)
  await assert.rejects(readAhead(failing.chunks, all, failing.options), /no more/)
  const full = source()
  await assert.rejects(
    readAhead(full.chunks, () => Promise.reject(new Error('full')), full.options),
    /full/,
  )
  const stopped = source()
  const signal = AbortSignal.abort(new Error('stopped'))
  await assert.rejects(readAhead(stopped.chunks, all, { ...stopped.options, signal }), /stopped/)
  for (const _ of [1, 2]) await nextTurn(systemClock)
  assert.deepEqual(
    [failing, full, stopped].map(({ seen }) => seen.ends),
    [1, 1, 1],
  )
  assert(full.seen.made < 10 && stopped.seen.made < 10)
})
