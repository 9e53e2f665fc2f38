import assert from 'node:assert/strict'
import { PassThrough } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { test } from 'node:test'
import { gunzipSync } from 'node:zlib'
import { createLogger } from '../../common/process/logger.ts'
import { defaultFormatter } from '../../common/rpc/logging.ts'
import { startServer } from '../../common/rpc/server.ts'
import { QueueMachine } from '../queue/queue.ts'
import { SnapshotReader } from '../server/wire/queue-snapshot.ts'
import { queueService } from '../server/wire/queue-wire.ts'
import { writeCopy } from './copy.ts'

const track = (id: string, votes = 0) => ({
  id,
  title: `T ${id} ü`,
  artist: 'A',
  votes,
  duration: 7,
})
const held = {
  GetQueue: [track('c', 2), track('a'), track('b'), track('d', -1)],
  GetHistory: [track('x', 5), track('a', 1)],
}

/** Responds like a node with the legacy format. Its lists come in pages of three. */
function pages(method: keyof typeof held) {
  return async ({ offset }: { offset: number }) => {
    const queue = held[method].slice(offset, offset + 3)
    const total = held[method].length
    return { queue, total, more: offset + queue.length < total }
  }
}

test('a backup taken from a running node over gRPC contains its queued songs, their votes and the play history', async (t) => {
  const { log } = createLogger({ node: '1', level: 'silent', format: 'json' })
  const others = Object.keys(queueService.definition).map((name) => [name, async () => ({})])
  const lists = { GetQueue: pages('GetQueue'), GetHistory: pages('GetHistory') }
  const handlers = { ...Object.fromEntries(others), ...lists }
  const server = await startServer({
    host: '127.0.0.1',
    port: 0,
    node: '1',
    log,
    formatter: defaultFormatter,
    services: [{ service: queueService, handlers } as never],
  })
  t.after(() => server.close(100))
  const file = new PassThrough()
  const written = buffer(file)
  await writeCopy(`127.0.0.1:${server.port}`, file)
  file.end()
  const reader = new SnapshotReader()
  reader.push(gunzipSync(await written))
  const machine = new QueueMachine(reader.finish())
  const all = { offset: 0, limit: 9 }
  const plain = (tracks: readonly object[]) =>
    tracks.map(({ order: _, ...rest }: { order?: number }) => rest)
  assert.deepEqual(plain(machine.queuePage(all).tracks), held.GetQueue)
  assert.deepEqual(plain(machine.historyPage(all).tracks), held.GetHistory)
  assert.equal(
    machine.apply({ identity: null, operation: { kind: 'PLAY', maxHistory: 9 } }).id,
    'c',
  )
  assert.deepEqual(machine.historyPage(all).tracks.at(-1)?.id, 'c', 'played after all others')
})
