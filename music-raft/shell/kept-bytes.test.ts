import assert from 'node:assert/strict'
import { test } from 'node:test'
import { encodeEntry } from './entry-codec.ts'
import { entryKinds } from './entry-kinds.ts'
import { readAppend } from './peers/wire.ts'

const COUNT = 1000
const entryAt = (index: number) => ({ term: 1, index, command: 'ADD', data: Buffer.from('song') })

function bytesKeptAliveBy(views: readonly Uint8Array[]): number {
  return [...new Set(views.map(({ buffer }) => buffer))].reduce((sum, it) => sum + it.byteLength, 0)
}

test('the entries that a quiet leader encodes keep no pool slab alive', () => {
  const encoded = Array.from({ length: COUNT }, (_, at) => {
    for (const _ of 'abc') Buffer.allocUnsafe(3000) // what heartbeats use up between two writes
    return encodeEntry(entryAt(at + 1))
  })
  assert(bytesKeptAliveBy(encoded) < 100 * COUNT)
})

test('the entries that a follower receives keep no chunk of a socket alive, and are unchanged', () => {
  const views = Array.from({ length: COUNT }, (_, at) => {
    const encoded = Buffer.from(encodeEntry(entryAt(at + 1)))
    const chunk = Buffer.allocUnsafeSlow(8192)
    const args = { entries: [chunk.subarray(0, encoded.copy(chunk))] }
    const [entry] = readAppend(args as never, {} as never, entryKinds({ ADD: 1 })).entries
    assert.deepEqual([entry?.index, entry?.encoded], [at + 1, encoded])
    return entry === undefined ? [] : [entry.encoded, entry.data]
  })
  assert(bytesKeptAliveBy(views.flat()) < 100 * COUNT)
})
