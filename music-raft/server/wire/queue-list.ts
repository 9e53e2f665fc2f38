import { setImmediate as nextTurn } from 'node:timers/promises'
import { loadFastMessage, MAX_MESSAGE_BYTES } from '../../../common/rpc/proto.ts'
import type { QueueList } from '../../../protos/types/queue/QueueList.ts'
import type { TrackPage } from '../../queue/queue.ts'
import type { KeptTrack, Track } from '../../queue/track.ts'

const codec = loadFastMessage<QueueList, object>('queue.proto', 'queue.QueueList')

/** Leaves room for the other fields of a list. */
const MAX_LIST_BYTES = MAX_MESSAGE_BYTES - 1024
/** In a list, a track takes at most this many bytes besides its texts. */
const TRACK_OVERHEAD = 32
/** No list holds more tracks, however short their texts are. */
export const MAX_LIST_TRACKS = Math.ceil(MAX_LIST_BYTES / TRACK_OVERHEAD)
/** The tracks that are encoded in one turn of the event loop. That takes less than a millisecond. */
const TRACKS_PER_TURN = 500

/**
 * Encodes a page that begins at `offset` as a QueueList. It ends before its tracks take more than `maxBytes`. A long list
 * takes many turns of the event loop, so that heartbeats and writes go on meanwhile. It still shows one moment, because
 * later commands change neither a page nor its tracks.
 */
export async function encodeList(
  { tracks, total }: TrackPage,
  offset: number,
  maxBytes = MAX_LIST_BYTES,
): Promise<Buffer> {
  const parts: Buffer[] = []
  let count = 0
  let bytes = 0
  while (count < tracks.length && bytes <= maxBytes) {
    if (count > 0) await nextTurn()
    const queue: KeptTrack[] = []
    for (const track of tracks.slice(count, count + TRACKS_PER_TURN)) {
      bytes += bytesOf(track)
      // Always at least one track. Otherwise a client that reads page by page would get no further.
      if (bytes > maxBytes && count > 0) break
      queue.push(track)
      count += 1
    }
    parts.push(codec.serialize({ queue, orders: queue.map(({ order }) => order) }))
  }
  // In protobuf, encoded messages in a row are one message with all their lists.
  return Buffer.concat([...parts, codec.serialize({ total, more: offset + count < total })])
}

function bytesOf({ id, title, artist }: Track): number {
  return (
    TRACK_OVERHEAD + Buffer.byteLength(id) + Buffer.byteLength(title) + Buffer.byteLength(artist)
  )
}
