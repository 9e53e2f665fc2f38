// An id that is in the queue may belong to another song. `load` and the page tell that in the same way.
import type { Song } from './names.ts'

/** Whether two tracks with one id are the same song. What one of them lacks does not tell them apart. */
export function isSameSong(one: Song, other: Song): boolean {
  const agree = (a: string, b: string) => a === '' || b === '' || folded(a) === folded(b)
  const areAlike = agree(one.title, other.title) && agree(artistsOf(one), artistsOf(other))
  return areAlike || songKey(one) === songKey(other)
}

/** One export writes `Me;You`, and another one `Me, You`. */
function artistsOf({ artist }: Song): string {
  return artist.replace(/\s*[,;]\s*/g, ',')
}

/** The same for tracks with the same artist and title, whatever their ids are. */
export function songKey({ artist, title }: Song): string {
  return folded(artist === '' ? title : `${artist} - ${title}`)
}

function folded(text: string): string {
  return text.normalize().toLowerCase()
}
