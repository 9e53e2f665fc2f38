import assert from 'node:assert/strict'
import { createHash } from 'node:crypto'
import { Writable } from 'node:stream'
import { test } from 'node:test'
import type { ClientWritableStream } from '@grpc/grpc-js'
import { eventually } from '../../../test/support/child.ts'
import { LARGE_CHUNK_BYTES } from '../../shell/limits.ts'
import { FanOut, type Sink } from './fan-out.ts'

type Chunk = { header: string } | { data: Buffer } | { last: true }

/** A receiver that keeps what it gets. It answers when it has everything, or fails when the test says so. */
function receiver({ name = 'node', highWaterMark = 16 } = {}) {
  const got: Chunk[] = []
  let fail: (error: Error) => void = () => undefined
  let stored: (answer: string) => void = () => undefined
  let cancelled = false
  const pending: (() => void)[] = []
  let stalled = false
  const stream = new Writable({
    objectMode: true,
    highWaterMark,
    write(chunk: Chunk, _encoding, done) {
      got.push(chunk)
      const taken = () => {
        if ('last' in chunk) stored('stored')
        done()
      }
      if (stalled) pending.push(taken)
      else taken()
    },
  })
  const answer = new Promise<string>((resolve, reject) => {
    stored = resolve
    fail = reject
  })
  answer.catch(() => undefined)
  const requests = Object.assign(stream, {
    cancel: () => {
      cancelled = true
      fail(new Error('cancelled'))
    },
  }) as unknown as ClientWritableStream<Chunk>
  const sink: Sink<Chunk> = { name, requests, answer }
  return {
    sink,
    got,
    pending,
    fail: (error: Error) => fail(error),
    stall: () => {
      stalled = true
    },
    release: () => {
      stalled = false
      for (const done of pending.splice(0)) done()
    },
    isCancelled: () => cancelled,
    isEnded: () => stream.writableEnded,
    bytes: () =>
      Buffer.concat(got.map((chunk) => ('data' in chunk ? chunk.data : Buffer.alloc(0)))),
  }
}

const fanOut = (sinks: readonly Sink<Chunk>[]) =>
  new FanOut<Chunk>(sinks, { header: 'name' }, (data) => ({ data }), { last: true })

async function* body(...parts: readonly Buffer[]) {
  yield* parts
}

const large = Buffer.from(Array.from({ length: 600_000 }, (_, index) => index % 251))

test('an upload relayed to participants reaches each in full, in bounded chunks, and is marked complete only when the coordinator says so', async () => {
  const receivers = [receiver(), receiver()]
  const fan = fanOut(receivers.map(({ sink }) => sink))
  const { size, sha256 } = await fan.send(body(large, Buffer.from('end')))
  const whole = Buffer.concat([large, Buffer.from('end')])
  assert.deepEqual([size, sha256], [whole.length, createHash('sha256').update(whole).digest('hex')])
  for (const { got } of receivers)
    assert.ok(!got.some((chunk) => 'last' in chunk), 'not complete yet')
  const { results } = await fan.finish(60_000)
  assert.ok(results.every(({ status }) => status === 'fulfilled'))
  for (const { got, bytes } of receivers) {
    assert.deepEqual([got[0], got.at(-1)], [{ header: 'name' }, { last: true }])
    assert.deepEqual(bytes(), whole)
    assert.ok(got.every((chunk) => !('data' in chunk) || chunk.data.length <= LARGE_CHUNK_BYTES))
  }
})

test('upload fan-out: when a receiver fails, the others still get everything', async () => {
  const [failing, sound] = [receiver({ highWaterMark: 1 }), receiver()]
  const fan = fanOut([failing.sink, sound.sink])
  failing.stall()
  const sending = fan.send(body(large))
  setImmediate(() => failing.fail(new Error('gone')))
  await sending
  const { results } = await fan.finish(60_000)
  assert.deepEqual(
    results.map(({ status }) => status),
    ['rejected', 'fulfilled'],
  )
  assert.deepEqual(sound.bytes(), large)
})

test('upload fan-out: a receiver that is still stalled at the deadline fails and is reported as too slow, while the others succeed', async () => {
  const receivers = ['fast', 'slow', 'stuck'].map((name) => receiver({ name }))
  for (const each of receivers.slice(1)) each.stall()
  const fan = fanOut(receivers.map(({ sink }) => sink))
  await fan.send(body(Buffer.from('bytes')))
  const finished = fan.finish(300)
  setTimeout(() => receivers[1]?.release(), 100)
  const { results, tooSlow } = await finished
  assert.deepEqual(
    results.map(({ status }) => status),
    ['fulfilled', 'fulfilled', 'rejected'],
  )
  assert.deepEqual(tooSlow, ['stuck'])
})

test('upload fan-out: a stalled receiver is reported as the bottleneck, and the report clears after the receiver resumes', async () => {
  const [fast, slow] = [receiver(), receiver({ name: 'slow', highWaterMark: 1 })]
  slow.stall()
  const fan = fanOut([fast.sink, slow.sink])
  const sending = fan.send(body(large))
  await eventually('it is named', (see) => see(fan.bottlenecks.join()) === 'slow')
  slow.release()
  await sending
  await eventually(
    'it has waited only for a small part',
    (see) => see(fan.bottlenecks).length === 0,
  )
})

test('the coordinator reads an upload from the client only as fast as the slowest participant accepts it', async () => {
  const slow = receiver({ highWaterMark: 1 })
  slow.stall()
  let asked = 0
  const long = async function* () {
    for (; asked < 100; ) {
      asked += 1
      yield Buffer.alloc(LARGE_CHUNK_BYTES)
    }
  }
  const sending = fanOut([slow.sink]).send(long())
  for (let turn = 0; turn < 20; turn++) await new Promise((resolve) => setImmediate(resolve))
  assert.equal(asked, 1)
  slow.fail(new Error('gone'))
  assert.equal((await sending).size, 100 * LARGE_CHUNK_BYTES)
})

test('upload fan-out: small chunks of the body are coalesced, and flushed when the uploading client pauses', async () => {
  const { sink, got, bytes } = receiver()
  const pausing = async function* () {
    for (let count = 0; count < 100; count += 1) yield Buffer.alloc(10)
    await eventually('they have arrived', (see) => see(bytes()).length === 1000)
    yield Buffer.alloc(1)
  }
  await fanOut([sink]).send(pausing())
  assert.deepEqual(
    got.flatMap((chunk) => ('data' in chunk ? chunk.data.length : [])),
    [1000, 1],
  )
})

test('if a client’s upload breaks off while it is relayed to participants, their streams are cancelled instead of completed', async () => {
  const broken = async function* () {
    yield Buffer.from('x')
    throw new Error('reset')
  }
  const half = receiver()
  const breaking = fanOut([half.sink])
  await assert.rejects(breaking.send(broken()), /reset/)
  breaking.close()
  assert.equal(half.isCancelled(), true)
  const whole = receiver()
  const fan = fanOut([whole.sink])
  await fan.send(body(Buffer.from('x')))
  await fan.finish(60_000)
  assert.equal(whole.isEnded(), false, 'the receiver keeps the bytes until the vote is over')
  fan.close()
  assert.deepEqual([whole.isEnded(), whole.isCancelled()], [true, false])
})

test('upload fan-out: an upload with no participant to forward it to is still read to the end, and its size is returned', async () => {
  const fan = fanOut([])
  assert.equal((await fan.send(body(large))).size, large.length)
  assert.deepEqual(await fan.finish(60_000), { results: [], tooSlow: [] })
})
