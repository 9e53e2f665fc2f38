import { countText } from '../../common/web/model/time-format.ts'
import type { NewTrack } from '../queue/validate.ts'
import { queue, readQueue } from './lists.ts'
import { positionOfSong } from './model/search.ts'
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
 * Adds a track. Resolves with a sentence if it is queued already, and otherwise with ''. The cluster compares only ids,
 * so the page looks for the same song under another id, unless the viewer has chosen the id.
 */
export async function addTrack(track: NewTrack, hasOwnId: boolean): Promise<string> {
  const { id, title } = track
  const looked = Promise.all([hasOwnId ? null : positionOf(track), earlier])
  earlier = looked.then(() => undefined)
  const [position] = await looked
  if (position !== null) return `“${title}” is already queued, at place ${countText(position)}.`
  const write = await change({ rpc: 'AddTrack', body: { ...track }, words: 'Add', subject: title })
  if (write.state === 'done') {
    forgetVotes([id])
    newSongId.value = id
  }
  if (write.code !== 'ALREADY_QUEUED') return ''
  return hasOwnId
    ? `A track with the id “${id}” is already queued.`
    : `“${title}” is already queued.`
}

async function positionOf(track: NewTrack): Promise<number | null> {
  const listed = await readQueue(AbortSignal.timeout(LOOK_MS), COMPARED).catch(() =>
    queue.listed.peek(),
  )
  return positionOfSong(listed?.items ?? [], track)
}
