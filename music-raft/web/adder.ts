import { countText } from '../../common/web/model/time-format.ts'
import type { Track } from '../queue/track.ts'
import type { NewTrack } from '../queue/validate.ts'
import { queue, readQueue } from './lists.ts'
import { sameSong, similarSong } from './model/search.ts'
import { newSongId } from './new-song.ts'
import { forgetVotes } from './voter.ts'
import { change } from './writer.ts'

/** If the queue cannot be read in this time, the tracks that the page shows are compared. */
const LOOK_MS = 3000
/** To add a song must not take as long as a search of a very long queue. */
const COMPARED = 20_000

/** Songs are sent in the order in which they were entered, however long the look at the queue takes. */
let earlier: Promise<unknown> = Promise.resolve()

/**
 * Adds a track. Resolves with a sentence if it or a similar song is queued already, and otherwise with ''. The cluster
 * compares only ids, so the page looks for the same song under another id, unless the viewer has chosen the id.
 */
export async function addTrack(track: NewTrack, hasOwnId: boolean): Promise<string> {
  const { id, title } = track
  const looked = Promise.all([hasOwnId ? [] : queuedTracks(), earlier])
  earlier = looked.then(() => undefined)
  const [tracks] = await looked
  const same = sameSong(tracks, track)
  if (same !== null) return `“${title}” is already queued, at place ${countText(same.position)}.`
  const write = await change({ rpc: 'AddTrack', body: { ...track }, words: 'Add', subject: title })
  if (write.state === 'done') {
    forgetVotes([id])
    newSongId.value = id
    const similar = similarSong(tracks, track)
    if (similar !== null) {
      return `Added. A similar song, “${similar.track.title}”, is at place ${countText(similar.position)}.`
    }
  }
  if (write.code !== 'ALREADY_QUEUED') return ''
  return hasOwnId
    ? `A track with the id “${id}” is already queued.`
    : `“${title}” is already queued.`
}

async function queuedTracks(): Promise<readonly Track[]> {
  const listed = await readQueue(AbortSignal.timeout(LOOK_MS), COMPARED).catch(() =>
    queue.listed.peek(),
  )
  return listed?.items ?? []
}
