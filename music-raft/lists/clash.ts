// An id that is in the queue may belong to another song. `load` and the page tell that in the same way.
import type { Song } from './names.ts'

/** Spotify gives these ids to one song each, however an export spells the names. Songs may share any other address. */
const CATALOGUE_ID =
  /^(?:spotify:(?:track|episode|local):\S+|https?:\/\/open\.spotify\.com\/(?:intl-[\w-]+\/)?(?:track|episode)\/\S+|[\dA-Za-z]{22})$/

export function namesOneSong(id: string): boolean {
  return CATALOGUE_ID.test(id)
}

/** Whether two tracks with one id are the same song. What one of them lacks does not tell them apart. */
export function isSameSong(one: Song, other: Song): boolean {
  const agree = (field: keyof Song) =>
    one[field] === '' || other[field] === '' || folded(one[field]) === folded(other[field])
  return (agree('title') && agree('artist')) || songKey(one) === songKey(other)
}

/** The same for tracks with the same artist and title, whatever their ids are. */
export function songKey({ artist, title }: Song): string {
  return folded(artist === '' ? title : `${artist} - ${title}`)
}

function folded(text: string): string {
  return text.normalize().toLowerCase()
}
