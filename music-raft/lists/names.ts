// Texts of the form `A - B`: which part is the artist?
import { most } from './content.ts'
import { type Advice, ORDERS, type Order, short } from './decision.ts'

export interface Song {
  readonly artist: string
  readonly title: string
}

const DASH = /\s(?:--?|[–—])\s/g
/** What follows a title, and hardly ever an artist. */
const VERSION =
  /[([](?:[^)\]]{0,80}\b)?(?:live|remix|mix|edit|version|remaster\w*|feat|acoustic)\b/i
const WEB_ADDRESS = /\b(?:https?:\/\/|www\.)\S+|(?:^|[\s([<])((?:[\w-]+\.)+[a-z]{2,}\/\S+)/i
/** Fewer hints than these can be chance. */
const ENOUGH_HINTS = 3

export function hasDash(name: string): boolean {
  return name.search(DASH) !== -1
}

/** Further dashes belong to the title, as in `Blue - Live`. Without a dash, all is the title. */
export function divided(name: string, order: Order): Song {
  // A player writes the dash also if the song has no artist.
  const text = ` ${name} `
  const dashes = [...text.matchAll(DASH)]
  const dash = order === 'artist-title' ? dashes[0] : dashes.at(-1)
  if (dash === undefined) return { artist: '', title: name }
  const left = text.slice(0, dash.index).trim()
  const right = text.slice(dash.index + dash[0].length).trim()
  if (left === '' || right === '') return { artist: '', title: left + right }
  return order === 'artist-title' ? { artist: left, title: right } : { artist: right, title: left }
}

/** The order that the names suggest: artists come again, and titles have versions. It is no proof: covers repeat their titles. */
export function orderHinted(names: readonly string[]): Order | null {
  const distinct = [...new Set(names.filter(hasDash))]
  const hintsFor = (order: Order) => {
    const songs = distinct.map((name) => divided(name, order))
    const repeated = songs.length - new Set(songs.map(({ artist }) => artist)).size
    const versions = songs.filter(
      ({ title, artist }) => VERSION.test(title) && !VERSION.test(artist),
    )
    // In `Me - Blue - Live`, the last part comes again and is no artist.
    return order === 'title-artist' && most(songs, ({ title }) => hasDash(title))
      ? 0
      : repeated + versions.length
  }
  const [usual, reverse] = [hintsFor('artist-title'), hintsFor('title-artist')]
  if (Math.max(usual, reverse) < Math.max(ENOUGH_HINTS, 3 * Math.min(usual, reverse))) return null
  return usual > reverse ? 'artist-title' : 'title-artist'
}

export function orderText(order: Order): string {
  return order === 'artist-title' ? '"Artist - Title"' : '"Title - Artist"'
}

/** Lists of videos often have a link where the artist would be, or after the title. It is read as it stands. */
export function addressesInNames(songs: readonly Partial<Song>[]): Advice[] {
  const warning = (field: keyof Song, one: string, several: string): Advice[] => {
    const [first, ...more] = songs.flatMap((song) => {
      const found = WEB_ADDRESS.exec(song[field] ?? '')
      return found?.[1] ?? found?.[0] ?? []
    })
    if (first === undefined) return []
    const which = more.length === 0 ? one : several
    return [{ reason: `${which}, such as ${JSON.stringify(short(first))}`, fixes: [] }]
  }
  return [
    ...warning('artist', 'an artist is a web address', 'artists are web addresses'),
    ...warning('title', 'a title holds a web address', 'titles hold web addresses'),
  ]
}

/** The list is read plainly, although nothing proves that. The first fix leaves it so. */
export function doubtAboutOrder(hinted: Order | null): Advice {
  const why =
    hinted === 'title-artist'
      ? 'the names suggest that the title may come first'
      : 'the list does not say which comes first'
  return {
    reason: `every name is read as ${orderText('artist-title')}, but ${why}`,
    fixes: ORDERS.map((order) => ({ order })),
  }
}
