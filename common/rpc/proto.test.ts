import assert from 'node:assert/strict'
import { test } from 'node:test'
import protobuf from 'protobufjs'
import { loadFastMessage, loadMessage } from './proto.ts'

// Our messages are decoded by a reader of our own. These tests fail if a new version of protobufjs ignores it.

type Entry = { term?: number; command?: string }

for (const load of [loadMessage<Entry, Entry>, loadFastMessage<Entry, Entry>]) {
  const codec = load('raft.proto', 'raft.LogEntry')

  test(`${load.name}: a 64-bit integer is decoded as a number`, () => {
    const powers = Array.from({ length: 53 }, (_, bits) => 2 ** bits)
    const edges = powers.flatMap((power) => [power - 1, power, -power, 2 * power - 1])
    for (const term of edges) {
      assert.equal(codec.deserialize(codec.serialize({ term })).term, term)
      const followed = codec.deserialize(codec.serialize({ term, command: 'NOOP' }))
      assert.deepEqual([followed.term, followed.command], [term, 'NOOP'])
    }
    assert.equal(codec.deserialize(Buffer.alloc(0)).term, 0)
  })

  test(`${load.name}: invalid UTF-8 in a protobuf string is decoded as U+FFFD instead of failing the whole message`, () => {
    const bytes = codec.serialize({ command: 'a?b' })
    bytes[bytes.indexOf('?')] = 0xff
    assert.equal(codec.deserialize(bytes).command, 'a\ufffdb')
  })
}

test('this project’s custom decoding of int64 and invalid UTF-8 does not affect other users of protobufjs in the process', () => {
  const source = 'syntax = "proto3"; message Theirs { int64 id = 1; string text = 2; }'
  const type = protobuf.parse(source).root.lookupType('Theirs')
  const bytes = Buffer.from(type.encode(type.fromObject({ id: '9007199254740993' })).finish())
  assert.deepEqual(type.decode(bytes).toJSON(), { id: '9007199254740993' })
  assert.throws(() => type.decode(Buffer.from([0x12, 1, 0xff])))
})
