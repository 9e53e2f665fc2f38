import assert from 'node:assert/strict'
import { createHash } from 'node:crypto'
import { join } from 'node:path'
import { type TestContext, test } from 'node:test'
import { CodedError } from '../../../common/errors.ts'
import { eventually } from '../../../test/support/child.ts'
import { NEEDS_SHARP, photo } from '../../test/photos.ts'
import { LIMITS, type ThumbnailLimits } from './limits.ts'
import { type Made, type PictureReader, Thumbnails } from './thumbnails.ts'

const SCRIPTED = join(import.meta.dirname, 'test/scripted-decoder.js')
const REAL = join(import.meta.dirname, 'decoder-main.js')

const hashOf = (bytes: Buffer) => createHash('sha256').update(bytes).digest()
const gif = (text: string) => Buffer.from(`GIF89a ${text}`)

function setUp(t: TestContext, limits: Partial<ThumbnailLimits> = {}, decoderMain = SCRIPTED) {
  const stopping = new AbortController()
  t.after(() => stopping.abort())
  const [warnings, reads]: [string[], Buffer[]] = [[], []]
  const thumbnails = new Thumbnails({
    warn: (text) => warnings.push(text),
    stopping: stopping.signal,
    limits: { ...LIMITS, ...limits },
    decoderMain,
  })
  const reader = (data: Buffer): PictureReader =>
    async function* () {
      reads.push(data)
      const picture = { size: data.length, likes: 0, uploadTime: 0, sha256: hashOf(data) }
      yield { from: 'grpc-node1', picture, data }
    }
  const make = (data: Buffer, gone = new AbortController().signal, read = reader(data)) =>
    thumbnails.make(hashOf(data), read, gone)
  return { thumbnails, make, reader, reads, warnings, stopping }
}

function pidIn(made: Made): number {
  assert.ok(made instanceof Uint8Array, String(made))
  return Number(Buffer.from(made).toString())
}

function ended(pid: number): Promise<void> {
  return eventually('the decoder has ended', () => {
    try {
      return !process.kill(pid, 0)
    } catch {
      return true
    }
  })
}

test('thumbnails: a thousand requests for one picture read and decode it once', async (t) => {
  const { thumbnails, make, reads } = setUp(t, { maxWaiting: 0 })
  const all = await Promise.all(Array.from({ length: 1000 }, () => make(gif('a'))))
  assert.deepEqual([new Set(all).size, reads.length], [1, 1])
  assert.equal(thumbnails.cached(hashOf(gif('a'))), all[0])
})

test('thumbnails: a decoder process is reused, and replaced when its memory has grown or it has crashed', async (t) => {
  const { thumbnails, make } = setUp(t)
  const first = pidIn(await make(gif('a')))
  assert.equal(pidIn(await make(gif('grow'))), first)
  assert.notEqual(pidIn(await make(gif('b'))), first)
  assert.match(String(await make(gif('crash'))), /No thumbnail .*the decoder ended with/)
  assert.ok(thumbnails.cached(hashOf(gif('crash'))) instanceof CodedError)
  pidIn(await make(gif('c')))
})

test('previews: the fallback is used only if the decoder runs out of time or memory, and that decoder is ended', async (t) => {
  const { make } = setUp(t, { decodeMs: 3000 })
  assert(pidIn(await make(gif('fallback'))) > 0)
  assert.match(String(await make(gif('greedy'))), /too much memory/, 'no earlier fallback counts')
  for (const fault of ['hang', 'greedy']) {
    const negated = pidIn(await make(gif(`fallback ${fault}`)))
    assert(negated < 0)
    await ended(-negated)
  }
})

test('previews: a fallback leaves the cache as a failure does, so the real preview is tried again', async (t) => {
  const { thumbnails, make } = setUp(t, { retryMs: 0 })
  for (const [text, isKept] of [
    ['fallback', true],
    ['fallback greedy', false],
  ] as const) {
    pidIn(await make(gif(text)))
    assert.equal(thumbnails.cached(hashOf(gif(text))) !== undefined, isKept, text)
  }
})

test('thumbnails: if a picture cannot be decoded, the original is served instead if it is small, and otherwise the request fails', async (t) => {
  const { thumbnails, make } = setUp(t)
  const first = pidIn(await make(gif('a')))
  assert.equal(await make(gif('small odd')), 'original')
  assert.equal(thumbnails.cached(hashOf(gif('small odd'))), 'original')
  assert.match(String(await make(gif('odd'))), /No thumbnail .*odd/)
  assert.equal(pidIn(await make(gif('b'))), first)
  assert.equal(await make(gif('small crash')), 'original')
  assert.equal(await make(gif('small greedy')), 'original')
  assert.match(String(await make(gif('greedy'))), /too much memory/)
})

test('thumbnails: the image decoder’s child process exits after an idle timeout, and a new one is started for the next picture', async (t) => {
  const { make } = setUp(t, { idleMs: 10 })
  await ended(pidIn(await make(gif('a'))))
  pidIn(await make(gif('b')))
})

test('thumbnails: a hung decoder is killed, and other pictures are decoded meanwhile', async (t) => {
  const { make } = setUp(t)
  const pid = pidIn(await make(gif('a')))
  t.mock.timers.enable({ apis: ['setTimeout'] })
  const hanging = make(gif('hang'))
  assert.notEqual(pidIn(await make(gif('b'))), pid)
  t.mock.timers.tick(LIMITS.decodeMs)
  t.mock.timers.reset()
  assert.match(String(await hanging), /takes more than 20000 ms/)
  await ended(pid)
})

test('thumbnails: the job queue is bounded, drops abandoned jobs, and ends all jobs on shutdown', async (t) => {
  const { make, reads, stopping } = setUp(t, { decoders: 1, maxWaiting: 1 })
  const pid = pidIn(await make(gif('a')))
  const hanging = make(gif('hang'))
  const [one, other] = [new AbortController(), new AbortController()]
  const abandoned = [make(gif('b'), one.signal), make(gif('b'), other.signal)]
  one.abort()
  await assert.rejects(make(gif('c')), { code: 'OVERLOADED' })
  other.abort()
  const waiting = make(gif('b'))
  await Promise.all(abandoned.map((each) => assert.rejects(each, { code: 'CALLER_GONE' })))
  stopping.abort()
  await Promise.all([hanging, waiting].map((each) => assert.rejects(each, { code: 'STOPPING' })))
  assert.deepEqual(reads, [gif('a'), gif('hang')])
  await ended(pid)
})

test('thumbnails: if fetching the original picture times out or returns changed content, no thumbnail is cached, and a retry succeeds', async (t) => {
  const { thumbnails, make, reader } = setUp(t, { decoders: 1, readMs: 10 })
  assert.equal(await make(gif('a'), undefined, reader(gif('b'))), 'changed')
  const silent: PictureReader = () => ({ next: () => new Promise(() => undefined) })
  const alive = setInterval(() => undefined, 1000)
  t.after(() => clearInterval(alive))
  await assert.rejects(make(gif('a'), undefined, silent), { code: 'UNREACHABLE' })
  assert.equal(thumbnails.cached(hashOf(gif('a'))), undefined)
  pidIn(await make(gif('a')))
})

test('thumbnails: if the decoder process fails to start, one warning is logged, and the next request fails without another attempt', async (t) => {
  const { make, warnings, reads } = setUp(t, {}, `${SCRIPTED}.missing`)
  assert.deepEqual([await make(gif('a')), await make(gif('b'))], ['unavailable', 'unavailable'])
  assert.deepEqual([warnings.length, reads.length], [1, 1])
})

test(
  'no thumbnail is made of a picture that exceeds the limit on file size, pixel count or decoder memory',
  NEEDS_SHARP,
  async (t) => {
    const bytes = await photo({ width: 2000, height: 1500 })
    const withLimits = (limits: Partial<ThumbnailLimits>) => setUp(t, limits, REAL).make(bytes)
    const exact = await withLimits({ maxPixels: 3e6, maxPictureBytes: bytes.length })
    assert.ok(exact instanceof Uint8Array, String(exact))
    assert.match(String(await withLimits({ maxPictureBytes: bytes.length - 1 })), /has more than/)
    assert.match(String(await withLimits({ maxPixels: 3e6 - 1 })), /pixel limit/)
    // The decoder has more than this from its start. So it may be ended before it has read the size of the picture, and a
    // picture of unknown size is never shown itself.
    const small = await withLimits({ maxDecoderBytes: 1e6, maxOriginalPixels: 3e6 })
    assert.match(String(small), /^original$|bytes of memory/)
    const tooLarge = await withLimits({ maxDecoderBytes: 1e6, maxOriginalPixels: 3e6 - 1 })
    assert.match(String(tooLarge), /bytes of memory/)
  },
)
