import assert from 'node:assert/strict'
import { test } from 'node:test'
import fc from 'fast-check'
import { CorruptLog } from '../../../common/disk/storage-errors.ts'
import { QueueMachine } from '../../queue/queue.ts'
import { crowded } from '../../queue/test/model.ts'
import { ADD, ADDS, client, PLAY, Replica, VOTE } from '../../queue/test/support.ts'
import { encodeSnapshot, SnapshotReader } from './queue-snapshot.ts'

function read(bytes: Uint8Array, sizes: readonly number[]) {
  const reader = new SnapshotReader()
  for (let at = 0, i = 0; at < bytes.length; i++) {
    const size = sizes[i % sizes.length] ?? 1
    reader.push(bytes.subarray(at, at + size))
    at += size
  }
  return reader.finish()
}

test('a snapshot restores queue, history and sessions, however it is chunked', () => {
  fc.assert(
    fc.property(
      fc.array(crowded, { maxLength: 150, size: 'max' }),
      fc.array(fc.integer({ min: 1, max: 200 }), { minLength: 1, maxLength: 5 }),
      (commands, sizes) => {
        const machine = new QueueMachine()
        for (const command of commands) machine.apply(command)
        const snapshot = machine.snapshot()
        const again = read(Buffer.concat([...encodeSnapshot(snapshot)]), sizes)
        assert.deepEqual(again, snapshot)
      },
    ),
  )
})

test('a large queue snapshot is unaffected by commands that are applied while it is being encoded', () => {
  const replica = new Replica()
  for (let i = 0; i < 3000; i++) replica.do(ADD(`${i}`), { clientId: client(i), requestId: 1 })
  for (let i = 0; i < 1200; i++) replica.do(PLAY())
  const snapshot = replica.machine.snapshot()
  const then = structuredClone(snapshot)
  const parts: Buffer[] = []
  for (const part of encodeSnapshot(snapshot)) {
    parts.push(part)
    replica.do(PLAY(10))
    replica.do(VOTE('2900'))
    replica.do(ADDS([`new ${parts.length}`]))
  }
  assert.ok(parts.length > 10)
  assert.deepEqual(read(Buffer.concat(parts), [65_536]), then)
})

test('a truncated or invalid snapshot is reported as damaged', () => {
  const replica = new Replica()
  replica.do(ADD('a'), { clientId: client(1), requestId: 1 })
  const bytes = Buffer.concat([...encodeSnapshot(replica.machine.snapshot())])
  assert.throws(() => read(bytes.subarray(0, -1), [7]), CorruptLog)
  assert.throws(() => read(Buffer.from([0, 0, 0, 2, 0xff, 0xff]), [7]), CorruptLog)
})

test('after a wrong length, the reader does not copy the pending bytes again for each chunk', (t) => {
  const bytes = Buffer.alloc(4_000_000)
  bytes.writeUInt32BE(bytes.length)
  const { mock } = t.mock.method(Buffer, 'concat')
  assert.throws(() => read(bytes, [16_384]), /ends too early/)
  const copied = mock.calls.reduce((sum, { result }) => sum + (result?.length ?? 0), 0)
  assert(copied <= bytes.length, `${copied} bytes were copied`)
})
