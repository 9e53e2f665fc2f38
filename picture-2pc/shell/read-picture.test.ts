import assert from 'node:assert/strict'
import { createHash } from 'node:crypto'
import { Readable } from 'node:stream'
import { test } from 'node:test'
import { status } from '@grpc/grpc-js'
import { CodedError } from '../../common/errors.ts'
import { readPicture, type Source } from './read-picture.ts'

const hashOf = (bytes: Buffer) => createHash('sha256').update(bytes).digest()
const PICTURE = Buffer.from('0123456789')

interface Answer {
  readonly bytes?: Buffer
  /** The bytes in each message. */
  readonly step?: number
  /** After this many bytes, it fails with `error`. */
  readonly until?: number
  readonly error?: Error
  /** The hash that it tells. */
  readonly sha256?: Buffer
}

/** A participant that answers like this. */
function source(name: string, answer: Answer): Source {
  const { bytes = PICTURE, step = 3, until = bytes.length, error, sha256 = hashOf(bytes) } = answer
  const messages = async function* () {
    const told = { size: bytes.length, likes: 2, uploadTime: 1, sha256 }
    for (let at = 0; at < until; at += step) {
      yield { ...(at === 0 ? told : {}), data: bytes.subarray(at, Math.min(until, at + step)) }
    }
    if (error !== undefined) throw error
  }
  const serverStream = () => Object.assign(Readable.from(messages()), { cancel: () => undefined })
  return { name, client: { serverStream } as unknown as Source['client'] }
}

async function read(...answers: readonly Answer[]) {
  const sources = answers.map((answer, index) => source(`node${index + 1}`, answer))
  const from = new Set<string>()
  let text = ''
  const pieces = readPicture(sources, 'a.png', new AbortController().signal)
  try {
    for await (const piece of pieces) {
      from.add(piece.from)
      text += piece.data.toString()
    }
    return { text, from: [...from] }
  } catch (error) {
    return { text, error: error as CodedError }
  }
}

const missing = { until: 0, error: new CodedError('PICTURE_NOT_FOUND') }
const damaged = { until: 0, error: new CodedError('DAMAGED_PICTURE') }
const gone = new CodedError('UNREACHABLE')

test('readPicture skips a participant that lacks the picture, has a damaged copy or is down', async () => {
  const answers = [missing, damaged, { until: 0, error: gone }, {}]
  assert.deepEqual(await read(...answers), { text: '0123456789', from: ['node4'] })
})

test('readPicture: if a participant fails in mid-download, the next one resumes at the same byte', async () => {
  for (let until = 1; until < PICTURE.length; until += 1) {
    const { text } = await read(
      { until, error: gone },
      { step: 4, until, error: gone },
      { step: 2 },
    )
    assert.equal(text, '0123456789', `after ${until} bytes`)
  }
})

test('readPicture: a download RPC that times out is resumed, as long as each attempt delivers new bytes', async () => {
  const error = Object.assign(new Error('late'), {
    code: status.DEADLINE_EXCEEDED,
    details: 'late',
  })
  const readInCalls = async (...ends: number[]) => {
    const calls = ends.map((until) => source('node1', { until, error }).client)
    const serverStream = () => calls.shift()?.serverStream('DownloadStream', {}, { deadlineMs: 1 })
    const sources = [{ name: 'node1', client: { serverStream } as unknown as Source['client'] }]
    let text = ''
    for await (const { data } of readPicture(sources, 'a.png', new AbortController().signal)) {
      text += data.toString()
    }
    return text
  }
  assert.equal(await readInCalls(2, 5, 8, 10), '0123456789')
  await assert.rejects(readInCalls(2, 5, 5, 10), { code: 'UNREACHABLE' })
})

test('readPicture: an interrupted download is never resumed from a participant that has different content under the same filename', async () => {
  const other = { bytes: Buffer.from('abcdefghij') }
  const { text, error } = await read({ until: 5, error: gone }, other)
  assert.deepEqual([text, error?.code], ['01234', 'UNREACHABLE'])
  assert.equal((await read({ until: 5, error: gone }, other, {})).text, '0123456789')
})

test('readPicture: a download fails before its last byte if the bytes already delivered turn out to be corrupt', async () => {
  const wrong = { bytes: Buffer.from('x123456789'), sha256: hashOf(PICTURE) }
  for (const answers of [
    [wrong, {}],
    [{ ...wrong, until: 5, error: new CodedError('DAMAGED_PICTURE') }, {}],
    [{ ...wrong, until: 5, error: gone }, {}],
  ]) {
    const { text, error } = await read(...answers)
    assert.equal(error?.code, 'DAMAGED_PICTURE')
    assert.ok(text.length < PICTURE.length)
  }
})

/** A participant whose call the test feeds. */
function fed() {
  const call = Object.assign(new Readable({ objectMode: true, read: () => undefined }), {
    cancels: 0,
    cancel: () => {
      call.cancels += 1
      call.destroy(gone)
    },
  })
  const client = { serverStream: () => call } as unknown as Source['client']
  const stop = new AbortController()
  const send = (data: Buffer) => call.push({ size: PICTURE.length, sha256: hashOf(PICTURE), data })
  return { call, stop, send, pieces: readPicture([{ name: 'node1', client }], 'a', stop.signal) }
}

test('a picture download’s gRPC call is not needlessly cancelled if the consumer stops after receiving the whole picture', async () => {
  const { call, stop, send, pieces } = fed()
  send(PICTURE)
  setImmediate(() => call.push(null))
  assert.deepEqual((await pieces.next()).value?.data, PICTURE)
  stop.abort()
  await pieces.return(undefined)
  assert.equal(call.cancels, 0)
})

test('readPicture: a download that is aborted before any data has arrived cancels its gRPC call only when the first chunk arrives', async () => {
  const { call, stop, send, pieces } = fed()
  const first = pieces.next()
  await new Promise(setImmediate)
  stop.abort()
  await new Promise(setImmediate)
  assert.equal(call.cancels, 0)
  send(PICTURE.subarray(0, 3))
  await assert.rejects(first)
  assert.equal(call.cancels, 1)
})

test('readPicture reports "not found" only if all participants lack the picture; if one has a damaged file, the error names that node', async () => {
  assert.equal((await read(missing, missing)).error?.code, 'PICTURE_NOT_FOUND')
  const { error } = await read(missing, damaged, missing)
  assert.deepEqual([error?.code, error?.detail], ['DAMAGED_PICTURE', 'a.png on node2'])
})
