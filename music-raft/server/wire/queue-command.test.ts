import assert from 'node:assert/strict'
import { test } from 'node:test'
import fc from 'fast-check'
import { crowded } from '../../queue/test/model.ts'
import { ADD, client, commandOf, PLAY } from '../../queue/test/support.ts'
import { newTrack } from '../../queue/test/tracks.ts'
import {
  MAX_DURATION,
  MAX_ID_BYTES,
  MAX_TEXT_BYTES,
  MAX_TRACKS_AT_ONCE,
  type NewTrack,
} from '../../queue/validate.ts'
import { decodeCommand, encodeCommand } from './queue-command.ts'

/** What counts of it; the library adds fields that are not set. */
const essence = (command: unknown) =>
  JSON.parse(JSON.stringify(command).replace(/"votes":0,|,"triedAgo":0/g, ''))

test('a command round-trips through its log encoding', () => {
  fc.assert(
    fc.property(crowded, (command) => {
      assert.deepEqual(essence(decodeCommand(encodeCommand(command), 1)), essence(command))
    }),
  )
})

test('invalid bytes decode to no command, without throwing', () => {
  const data = encodeCommand(commandOf(ADD('a'), { clientId: client(1), requestId: 1 }))
  assert.notEqual(decodeCommand(data, 1), null)
  assert.equal(decodeCommand(Buffer.alloc(0), 1), null)
  assert.equal(decodeCommand(data.subarray(0, -1), 1), null)
  fc.assert(
    fc.property(fc.uint8Array({ maxLength: 60 }), (bytes) => {
      decodeCommand(bytes, 1)
    }),
  )
})

/** As many tracks as fit into a request, each with the longest texts. */
const longest = Array.from({ length: MAX_TRACKS_AT_ONCE }, (_, i): NewTrack => {
  const [id, text] = [`${i}`.padEnd(MAX_ID_BYTES, 'i'), 'x'.repeat(MAX_TEXT_BYTES)]
  return newTrack({ id, title: text, artist: text, duration: MAX_DURATION })
})
const largest = commandOf({ kind: 'ADDS', maxTracks: MAX_TRACKS_AT_ONCE, tracks: longest })

test('the smallest queue command encodes to a few bytes, and the largest fits into a log entry', () => {
  assert.ok(encodeCommand(commandOf(PLAY(1))).length < 8)
  assert.ok(encodeCommand(largest).length < 1024 * 1024)
})
