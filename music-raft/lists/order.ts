// Which comes first in the names of a playlist? iTunes writes `Title - Artist`, and nearly all others `Artist - Title`.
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
  return orderProvedBy(entry) ?? (isFileOf(entry, entry.name) ? 'artist-title' : null)
}

/** A path often ends with `Artist/Album/01 Title`. null: this one proves no order, or both. */
function orderProvedBy(entry: M3uEntry): Order | null {
  const signsOf = (order: Order) => {
    const { artist, title } = divided(entry.name, order)
    return Number(isNamed(entry.path.at(-3) ?? '', artist)) + Number(isFileOf(entry, title))
  }
  const lead = signsOf('artist-title') - signsOf('title-artist')
  if (lead === 0) return null
  return lead > 0 ? 'artist-title' : 'title-artist'
}

function isFileOf({ path }: M3uEntry, name: string): boolean {
  const file = path.at(-1) ?? ''
  const bare = [OF_FILE.sure, OF_FILE.any].map((number) => file.replace(number, ''))
  return [file, ...bare].some((each) => isNamed(each, name))
}

/** Whether a file or folder has this name, but for the characters that a file system forbids. */
function isNamed(file: string, name: string): boolean {
  const letters = (text: string) =>
    text
      .normalize('NFKD')
      .toLowerCase()
      .replace(/[^\p{L}\p{N}]/gu, '') || text
  const [found, wanted] = [letters(file), letters(name)]
  return (
    found !== '' && (found === wanted || (found.length >= CUT_NAME && wanted.startsWith(found)))
  )
}
