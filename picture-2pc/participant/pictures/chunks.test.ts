import assert from 'node:assert/strict'
import { test } from 'node:test'
import { splitHeader } from './chunks.ts'

interface Chunk {
  readonly part?: string
  readonly data?: Buffer
  readonly complete?: boolean
}

/** A stream of these messages, which then ends, breaks, or stays silent. */
function requests(messages: readonly Chunk[], then: 'end' | 'break' | 'silence' = 'end') {
  const stream = async function* () {
    yield* messages
    if (then === 'break') throw new Error('Premature close')
    if (then === 'silence') await new Promise(() => undefined)
  }
  return Object.assign(stream(), { cancelled: false })
}

const name: Chunk = { part: 'filename' }
const last: Chunk = { part: 'complete' }
const data = (size: number): Chunk => ({ part: 'data', data: Buffer.alloc(size, 1) })

async function sizeOf(stream: ReturnType<typeof requests>): Promise<number> {
  const { first, bytes } = await splitHeader(stream, 20)
  assert.deepEqual(first, name)
  let size = 0
  for await (const chunk of bytes) size += chunk.length
  return size
}

test('a participant finishes reading a streamed upload at the message marked as last, without waiting for the stream to close', async () => {
  assert.equal(await sizeOf(requests([name, data(3), data(0), data(4), last])), 7)
  assert.equal(await sizeOf(requests([name, last])), 0)
  assert.equal(
    await sizeOf(requests([name, data(3), last], 'silence')),
    3,
    'its end is not waited for',
  )
  assert.equal(await sizeOf(requests([name, data(1024 * 1024), last])), 1024 * 1024)
})

test('an upload stream that ends, fails or is cancelled before its end-of-file marker is rejected', async () => {
  const early = { code: 'INVALID_ARGUMENT', message: /ended before its bytes were complete/ }
  for (const messages of [[], [name], [name, data(3)]]) {
    await assert.rejects(sizeOf(requests(messages)), early)
    await assert.rejects(sizeOf(requests(messages, 'break')), early)
    await assert.rejects(sizeOf(requests(messages, 'silence')), { code: 'REQUEST_TIMEOUT' })
  }
  const cancelled = Object.assign(requests([name, data(3), last]), { cancelled: true })
  await assert.rejects(sizeOf(cancelled), early)
})

test('complete: false counts as a stream that ends early', async () => {
  const ending = (complete: boolean) => requests([name, data(3), { ...last, complete }])
  await assert.rejects(sizeOf(ending(false)), /ended before its bytes were complete/)
  assert.equal(await sizeOf(ending(true)), 3)
})

test('after its header, an upload stream accepts only data chunks of bounded size', async () => {
  const invalid = { code: 'INVALID_ARGUMENT' }
  await assert.rejects(sizeOf(requests([name, name, last])), invalid)
  await assert.rejects(sizeOf(requests([name, {}, last])), invalid)
  await assert.rejects(sizeOf(requests([name, { part: 'data' }, last])), invalid)
  await assert.rejects(sizeOf(requests([name, data(1024 * 1024 + 1), last])), invalid)
})
