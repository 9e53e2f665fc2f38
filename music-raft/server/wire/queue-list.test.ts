import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { MAX_MESSAGE_BYTES } from '../../../common/rpc/proto.ts'
import type { Operation } from '../../queue/command.ts'
import { QueueMachine } from '../../queue/queue.ts'
import { newTrack } from '../../queue/test/tracks.ts'
import { MAX_ID_BYTES, MAX_TEXT_BYTES } from '../../queue/validate.ts'
import { MAX_TRACK_BYTES } from '../lists.ts'
import { encodeList, MAX_LIST_TRACKS } from './queue-list.ts'
import { queueService } from './queue-wire.ts'

const decode = queueService.definition.GetQueue.responseDeserialize
const ALL = { offset: 0, limit: MAX_LIST_TRACKS }

function queueOf(count: number, idLength: number, text: string): QueueMachine {
  const machine = new QueueMachine()
  const tracks = Array.from({ length: count }, (_, at) => {
    return newTrack({
      id: String(at).padStart(idLength, '0'),
      title: text,
      artist: text,
      duration: 86_400,
    })
  })
  machine.apply({ identity: null, operation: { kind: 'ADDS', maxTracks: count, tracks } })
  return machine
}

test('a response that lists the queue’s tracks is cut off at a size limit, and says whether more tracks follow', async () => {
  const machine = queueOf(1200, 4, 'é') // each track counts as 40 bytes
  const page = async (offset: number, limit: number, maxBytes?: number) => {
    const list = decode(await encodeList(machine.queuePage({ offset, limit }), offset, maxBytes))
    return [list.queue[0]?.id, list.queue.length, list.total, list.more]
  }
  assert.deepEqual(await page(0, 2000), ['0000', 1200, 1200, false])
  assert.deepEqual(await page(1200, 10), [undefined, 0, 1200, false])
  assert.deepEqual(await page(100, 2000, 40 * 500), ['0100', 500, 1200, true])
  assert.deepEqual(await page(100, 2000, 40 * 700 - 1), ['0100', 699, 1200, true])
  assert.deepEqual(await page(500, 2000, 40 * 700), ['0500', 700, 1200, false])
  assert.deepEqual(await page(100, 2000, 1), ['0100', 1, 1200, true], 'or a reader gets stuck')
})

test('a queue listing with tracks of the maximum size is truncated to fit in one gRPC message', async () => {
  const machine = queueOf(4000, MAX_ID_BYTES, 'x'.repeat(MAX_TEXT_BYTES))
  const bytes = await encodeList(machine.queuePage(ALL), 0)
  const { queue, more } = decode(bytes)
  assert(more)
  assert(bytes.length <= Math.min(MAX_MESSAGE_BYTES, queue.length * MAX_TRACK_BYTES))
})

test('writes are applied while a long queue listing is being encoded, and the listing shows the queue from before them', async () => {
  const machine = queueOf(20_000, 5, 'text')
  const before = machine.queuePage(ALL).tracks.map(({ id, votes }) => `${id} ${votes}`)
  let isEncoded = false
  const encoded = encodeList(machine.queuePage(ALL), 0).finally(() => {
    isEncoded = true
  })
  let turns = 0
  for (; !isEncoded; turns += 1) {
    const operation: Operation = { kind: 'VOTE', id: String(19_999 - turns), up: true }
    machine.apply({ identity: null, operation })
    await nextTurn()
  }
  assert(turns >= 30, `only ${turns} turns`)
  const listed = decode(await encoded).queue.map(({ id, votes }) => `${id} ${votes}`)
  assert.deepEqual(listed, before)
})
