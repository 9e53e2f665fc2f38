import assert from 'node:assert/strict'
import { test } from 'node:test'
import { newTrack } from '../queue/test/tracks.ts'
import { encodeEntry } from '../shell/entry-codec.ts'
import { Replica } from './replica.ts'
import { decodeCommand, encodeCommand } from './wire/queue-command.ts'

const identity = { clientId: 'c', requestId: 1, maxSessions: 10 }
const track = newTrack({ id: 't', title: 'T', artist: 'A', duration: 1 })
const data = encodeCommand({ identity, operation: { kind: 'ADD', maxTracks: 10, ...track } })

test('applying a no-op entry or the entry that sets the cluster id runs no queue command', () => {
  const replica = new Replica()
  const apply = (command: string) => {
    const given = { index: 1, term: 1, command, data }
    return replica.apply({ ...given, encoded: encodeEntry(given) })
  }
  assert.deepEqual([apply('NOOP'), apply('CLUSTER'), apply('ADD')?.code], [null, null, 'OK'])
})

test('a leader accepts only queue commands that it can decode', () => {
  const replica = new Replica()
  const write = { method: 'AddTrack', command: 'ADD', data, brief: false, triedFrom: 0 }
  replica.check(write)
  const wrong = [
    ...[Buffer.of(), Buffer.of(255), Buffer.from('no command')].map((data) => ({ data })),
    ...['CHECK', 'CONFIG', 'FUTURE', 'VOTE'].map((command) => ({ command })),
    { method: 'constructor' },
  ]
  for (const fields of wrong) {
    assert.throws(() => replica.check({ ...write, ...fields }), { code: 'INVALID_ARGUMENT' })
  }
})

test('a write first tried when the log was at index 70, and retried at index 100, is decoded as a retry that is 30 entries old', () => {
  const retry = new Replica().asRetry(data, 70)
  assert.equal(retry.command, 'REPEAT')
  assert.equal(decodeCommand(retry.data, 100)?.identity?.triedAgo, 30)
})
