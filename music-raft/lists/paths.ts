// What the paths of a playlist prove about its names. iTunes writes `Title - Artist`, and nearly all others `Artist - Title`.
import type { Advice, Order } from './decision.ts'
import type { M3uEntry } from './m3u-entries.ts'
import { divided, doubtAboutOrder, hasDash, orderHinted, orderText } from './names.ts'
import { OF_FILE } from './numbers.ts'

/** iTunes cuts the names of files and folders to about 40 characters. */
const CUT_NAME = 24

/**
 * The order of the entries whose own path shows none. The title comes first only if the paths of most entries show that,
 * and none shows the opposite.
 */
export function orderOfList(sample: readonly M3uEntry[]): { order: Order; warnings: Advice[] } {
  const entries = sample.filter(({ name, source }) => source !== 'title' && hasDash(name))
  const shown = entries.map(orderShownBy)
  const turned = shown.filter((order) => order === 'title-artist').length
  if (turned * 2 > entries.length && !shown.includes('artist-title')) {
    return { order: 'title-artist', warnings: [] }
  }
  const order = 'artist-title'
  const unproved = entries.filter((entry) => orderProvedBy(entry) === null)
  if (turned > 0) {
    // No option is offered, because an order that is given holds for all entries.
    const reason = `the paths of ${turned} of ${entries.length} entries show ${orderText('title-artist')}, and the others are read as ${orderText(order)}. If all have the title first, say --order title-artist`
    return { order, warnings: unproved.length === 0 ? [] : [{ reason, fixes: [] }] }
  }
  const hinted = orderHinted(entries.map(({ name }) => name))
  const isOfITunes = unproved.some(
    ({ path, source }) => source === 'info' && /iTunes|Music\/Media/.test(path.join('/')),
  )
  const isInDoubt = unproved.length === entries.length && (hinted === 'title-artist' || isOfITunes)
  return { order, warnings: isInDoubt ? [doubtAboutOrder(hinted)] : [] }
}

/** A file that has the whole name of its entry is read plainly, unless its folders prove another order. */
export function orderShownBy(entry: M3uEntry): Order | null {
  const isWhole = () => hasName(titlesIn(entry), entry.name)
  return orderProvedBy(entry) ?? (isWhole() ? 'artist-title' : null)
}

/** A path often ends with `Artist/Album/01 Title`. null: this one proves no order, or both. */
function orderProvedBy(entry: M3uEntry): Order | null {
  const [artists, titles] = [[lettersOf(entry.path.at(-3))], titlesIn(entry)]
  const signsOf = (order: Order) => {
    const { artist, title } = divided(entry.name, order)
    return Number(hasName(artists, artist)) + Number(hasName(titles, title))
  }
  const lead = signsOf('artist-title') - signsOf('title-artist')
  if (lead === 0) return null
  return lead > 0 ? 'artist-title' : 'title-artist'
}

/** Whether the path repeats the number with which the name begins, as `Me/First/06 22` does for `22 - Me`. */
export function ownsNumber({ name, path, source }: M3uEntry): boolean {
  if (!/^[[(#]?\d/.test(name)) return false
  const { artist, title } = divided(name, 'artist-title')
  const file = path.at(-1) ?? ''
  const unnumbered =
    source === 'info' && OF_FILE.any.test(file) ? [file.replace(OF_FILE.any, '')] : []
  // A folder that is only a number can be a disc.
  const folders = path.slice(-3, -1).filter((folder) => !/^\d\d?$/.test(folder))
  return hasName([...unnumbered, ...(artist === '' ? [] : folders)].map(lettersOf), artist || title)
}

/** The letters of the file, with and without its number. */
function titlesIn({ path }: M3uEntry): string[] {
  const file = path.at(-1) ?? ''
  const bare = [OF_FILE.sure, OF_FILE.any].map((number) => file.replace(number, ''))
  return Array.from(new Set([file, ...bare]), lettersOf)
}

function hasName(found: readonly string[], name: string): boolean {
  const wanted = lettersOf(name)
  return found.some(
    (each) =>
      each !== '' && (each === wanted || (each.length >= CUT_NAME && wanted.startsWith(each))),
  )
}

/** Names are compared by their letters, because a file system forbids some other characters. */
function lettersOf(name = ''): string {
  return (
    name
      .normalize('NFKD')
      .toLowerCase()
      .replace(/[^\p{L}\p{N}]/gu, '') || name
  )
}
