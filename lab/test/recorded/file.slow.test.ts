import assert from 'node:assert/strict'
import { test } from 'node:test'
import { gzipSync } from 'node:zlib'
import { readRecording } from '../../../common/recording/format.ts'

const HEADER = '{"recording":1,"savedAt":1}\n'
const TURN = '[1,[],[],[]]\n'
const part = (node: number, turns: number) =>
  `{"part":"raft","node":"${node}","start":{}}\n${TURN.repeat(turns)}`

test('lab: a recorded trace file parses to the same result whether or not it is gzipped', async () => {
  const text = HEADER + part(1, 3)
  const plain = await readRecording(new Blob([text]).stream())
  assert.equal(plain.parts[0]?.turns.length, 3)
  assert.deepEqual(await readRecording(new Blob([gzipSync(text)]).stream()), plain)
})

test('lab: a recording with 256 MiB of trace from each of five nodes is accepted, because the size limit applies per node', async () => {
  const mebibyte = Buffer.from(`[1,["${'x'.repeat(2 ** 20 - 15)}"],[],[]]\n`)
  const chunks = [1, 2, 3, 4, 5].flatMap((node) => [
    Buffer.from(part(node, 0)),
    ...Array.from({ length: 256 }, () => mebibyte),
    Buffer.from(part(node, 1)),
  ])
  chunks.unshift(Buffer.from(HEADER))
  const file = new ReadableStream<Uint8Array>({
    pull(controller) {
      const chunk = chunks.shift()
      if (chunk === undefined) controller.close()
      else controller.enqueue(chunk)
    },
  })
  const { parts } = await readRecording(file, 2 * 2 ** 20)
  assert.deepEqual(
    parts.map(({ turns, isCut }) => [turns.length, isCut]),
    Array.from({ length: 5 }, () => [2, true]),
  )
})
