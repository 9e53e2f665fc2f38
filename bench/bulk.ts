import { randomUUID } from 'node:crypto'
import { newTrack } from '../music-raft/queue/test/tracks.ts'
import { MAX_TRACKS_AT_ONCE, type NewTrack } from '../music-raft/queue/validate.ts'
import { nodeAt } from './load/client.ts'
import { latencies } from './load/closed-loop.ts'
import { cpuMicrosOf, type Run } from './load/load.ts'
import { UnaryCalls } from './load/unary-calls.ts'
import { shippedClient } from './shipped-client.ts'
import { etcdService } from './systems/etcd-service.ts'
import type { RaftSystem } from './systems/system.ts'

export const SONGS = 100_000
/** etcd's default of `--max-txn-ops`. */
const MAX_TXN_OPS = 128

/** A client that sends the largest batches that its system takes. */
interface Loader {
  readonly batchSize: number
  add(songs: readonly NewTrack[]): Promise<void>
  close(): void
}

/**
 * Loads a list of songs as the command `load` does: in order, one batch at a time. Rate and CPU time are per song, and
 * the latencies are those of batches. The CPU time counts until all nodes have the songs.
 */
export async function bulkLoad(system: RaftSystem): Promise<Run> {
  const songs = Array.from({ length: SONGS }, (_, at) => songAt(at))
  const leader = await system.leader()
  const loader = system.client === 'etcd' ? etcdLoader(system, leader) : queueLoader(system)
  const times = latencies()
  const serversBefore = cpuMicrosOf(system.pids())
  const ownBefore = process.cpuUsage()
  const began = performance.now()
  try {
    for (let at = 0; at < SONGS; at += loader.batchSize) {
      const sent = performance.now()
      await loader.add(songs.slice(at, at + loader.batchSize))
      times.recordValue(Math.ceil((performance.now() - sent) * 1000))
    }
  } finally {
    loader.close()
  }
  const seconds = (performance.now() - began) / 1000
  const own = process.cpuUsage(ownBefore)
  await system.leader()
  return {
    perSecond: SONGS / seconds,
    latencies: times,
    serverMicros: (cpuMicrosOf(system.pids()) - serversBefore) / SONGS,
    loadMicros: (own.user + own.system) / SONGS,
  }
}

function songAt(at: number): NewTrack {
  return newTrack({
    id: `song-${at}`,
    title: `A title of middling length, ${at}`,
    artist: `An artist with a name, ${at % 1000}`,
    duration: 120 + (at % 240),
  })
}

function queueLoader(system: RaftSystem): Loader {
  const client = shippedClient(system)
  const clientId = randomUUID()
  let requestId = 0
  return {
    batchSize: MAX_TRACKS_AT_ONCE,
    add: async (songs) => {
      requestId += 1
      const { answer } = await client.addTracks(songs, { clientId, requestId })
      const added = answer.codes.filter((code) => code === 'APPLIED').length
      if (added !== songs.length) throw new Error(`${system.name}: ${answer.message}`)
    },
    close: () => client.close(),
  }
}

/** Each song is a key, with its other fields as the value. */
function etcdLoader({ addresses }: RaftSystem, leader: number): Loader {
  const node = new UnaryCalls(etcdService, nodeAt(addresses, leader))
  return {
    batchSize: MAX_TXN_OPS,
    add: async (songs) => {
      const success = songs.map(({ id, title, artist, duration }) => ({
        requestPut: {
          key: Buffer.from(id),
          value: Buffer.from(`${title}\t${artist}\t${duration}`),
        },
      }))
      const { succeeded } = await node.call('Txn', { success })
      if (succeeded !== true) throw new Error('etcd: a transaction has failed')
    },
    close: () => node.close(),
  }
}
