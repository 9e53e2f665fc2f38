import { searchText } from '../../../common/search-text.ts'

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
 * Returns a function that finds the tracks that have every word in their id, title or artist. They are compared as
 * `searchText` says.
 */
export function searcher<T extends Searchable>(tracks: readonly T[]): (text: string) => Found<T>[] {
  const all = tracks.map((track, place) => {
    const texts = searchText(`${track.id} ${track.title} ${track.artist}`)
    return { track, position: place + 1, texts }
  })
  return (text) => {
    const words = searchText(text).split(/\s+/)
    return all.filter(({ texts }) => words.every((word) => texts.includes(word)))
  }
}

/** The first track with this title and artist. Case and spacing do not matter. */
export function sameSong<T extends Searchable>(
  tracks: readonly T[],
  song: Searchable,
): Found<T> | null {
  return firstLike(tracks, song, (text) => text.normalize().toLowerCase())
}

/** The first track whose title and artist a search cannot tell from these. It may be another song. */
export function similarSong<T extends Searchable>(
  tracks: readonly T[],
  song: Searchable,
): Found<T> | null {
  return firstLike(tracks, song, searchText)
}

function firstLike<T extends Searchable>(
  tracks: readonly T[],
  song: Searchable,
  fold: (text: string) => string,
): Found<T> | null {
  const plain = (text: string) => fold(text).trim().replace(/\s+/g, ' ')
  const [title, artist] = [plain(song.title), plain(song.artist)]
  const at = tracks.findIndex(
    (each) => plain(each.title) === title && plain(each.artist) === artist,
  )
  const track = tracks[at]
  return track === undefined ? null : { track, position: at + 1 }
}
