import type { Track } from '../../queue/track.ts'

export interface ListedTrack extends Track {
  /** See `QueueList.orders`. 0: the answer does not say. */
  readonly order: number
}

/** A page of a list. */
export interface Listed {
  readonly items: readonly ListedTrack[]
  /** Tracks in the whole list. */
  readonly total: number
  /** The read was linearizable: the leader has confirmed it. */
  readonly confirmed: boolean
}

/** One answer of a node holds at most this many tracks. */
export const MAX_READ = 1000
/** When tracks are played or removed between two reads, the others move up. So the pages overlap by this many. */
const OVERLAP = 50

/** Reads the queue page by page, until its end or until it has `enough` tracks. */
export async function readPages(
  read: (offset: number, limit: number) => Promise<Listed>,
  enough: number = Number.POSITIVE_INFINITY,
): Promise<Omit<Listed, 'total'>> {
  const pages: Listed[] = []
  for (let offset = 0; ; offset += MAX_READ - OVERLAP) {
    const page = await read(offset, MAX_READ)
    pages.push(page)
    if (offset + MAX_READ >= Math.min(page.total, enough)) break
  }
  // A vote can take a track from a page that was still to come to the front.
  if (pages.length > 1) pages.unshift(await read(0, MAX_READ))
  const tracks = new Map<string, ListedTrack>()
  for (const track of pages.flatMap(({ items }) => items)) {
    if (!tracks.has(track.id)) tracks.set(track.id, track)
  }
  return { items: [...tracks.values()], confirmed: pages.every(({ confirmed }) => confirmed) }
}
