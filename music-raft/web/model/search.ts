interface Searchable {
  readonly id: string
  readonly title: string
  readonly artist: string
}

/** A track that matches, and its position in the queue, from 1. */
export interface Found<T> {
  readonly track: T
  readonly position: number
}

/**
 * Returns a function that finds the tracks that have every word in their id, title or artist. Case and accents do not
 * matter.
 */
export function searcher<T extends Searchable>(tracks: readonly T[]): (text: string) => Found<T>[] {
  const all = tracks.map((track, place) => {
    const texts = folded(`${track.id} ${track.title} ${track.artist}`)
    return { track, position: place + 1, texts }
  })
  return (text) => {
    const words = folded(text).split(/\s+/)
    return all.filter(({ texts }) => words.every((word) => texts.includes(word)))
  }
}

/** The position, from 1, of the first track with this title and artist. Case and spacing do not matter. */
export function positionOfSong(tracks: readonly Searchable[], song: Searchable): number | null {
  const plain = (text: string) => text.normalize().toLowerCase().trim().replace(/\s+/g, ' ')
  const [title, artist] = [plain(song.title), plain(song.artist)]
  const at = tracks.findIndex(
    (each) => plain(each.title) === title && plain(each.artist) === artist,
  )
  return at === -1 ? null : at + 1
}

/** Without case and accents. */
function folded(text: string): string {
  return text.normalize('NFKD').replace(/\p{M}/gu, '').toLowerCase()
}
