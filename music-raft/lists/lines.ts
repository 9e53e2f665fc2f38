// Lists that have `Artist - Title` on each line.
import { most } from './content.ts'
import { type ListOptions, type Order, short } from './decision.ts'
import { checkNoStartTimes, checkNotPlayedAt, durationsLike } from './duration.ts'
import { matchOf } from './headings.ts'
import {
  addressesInNames,
  divided,
  doubtAboutOrder,
  hasDash,
  orderHinted,
  orderText,
} from './names.ts'
import { doubtsAboutNumbers, numberRemover, OF_LINE, withNext } from './numbers.ts'
import { type ListText, linesOf, sampleLines } from './text.ts'
import type { Entry, Reading } from './track.ts'

const BULLET = /^[-*•] +/
const LENGTH = /\s(?:[-–—] )?[[(]?(\d{1,2}(?::[0-5]\d){1,2})[\])]?$/

/** Whether most lines are `A - B`, and no rows of a table. In a name, a space follows a comma. */
export function areNameLines(lines: readonly string[]): boolean {
  const texts = lines.filter((line) => !isRemark(line))
  const names = texts.map((line) => line.replace(BULLET, '')).filter(hasDash)
  const isRow = (line: string) =>
    /[\t;|]|,\S/.test(line.replace(OF_LINE.any, '').replace(LENGTH, ''))
  return names.length * 2 > texts.length && !most(names, isRow)
}

export function readLines(text: ListText, options: ListOptions): Reading {
  const lines = sampleLines(text)
  const first = lines.findIndex((line) => !isRemark(line) && hasDash(line))
  const headed = options.heading === false ? null : orderNamed(lines[first] ?? '')
  const skipped = options.heading === false ? 0 : first + (headed === null ? 0 : 1)
  const sample = lines
    .slice(skipped)
    .filter((line) => !isRemark(line))
    .map(unwrapped)
  const hasLengths = sample.filter((line) => LENGTH.test(line)).length * 2 > sample.length
  const partsOf = (line: string) => {
    const length = hasLengths ? LENGTH.exec(line) : null
    const duration = options.duration === 0 ? '' : (length?.[1] ?? '')
    return { name: line.slice(0, length?.index).trim(), duration }
  }
  const parts = sample.map(partsOf)
  const written = parts.map(({ name }) => name)
  const ofSample = numberRemover(written, OF_LINE)
  const names = written.map((name, at) => ofSample(name, written[at + 1] ?? ''))
  const hinted = orderHinted(names)
  const said = options.order ?? headed
  const order = said ?? 'artist-title'
  const lengths = parts.map(({ duration }) => duration)
  const durations = durationsLike(lengths, options.durations ?? null, null)
  if (!durations.isNamed) {
    const times = lengths.filter(Boolean)
    checkNoStartTimes(times, { durations: 'seconds' })
    if (times.length > 3) checkNotPlayedAt(times)
  }
  async function* songLines() {
    let line = 0
    for await (const each of linesOf(text.chunks)) {
      line += 1
      if (line > skipped && !isRemark(each)) yield { line, ...partsOf(unwrapped(each.trim())) }
    }
  }
  async function* entries(): AsyncGenerator<Entry> {
    const unnumbered = numberRemover(written, OF_LINE)
    for await (const [{ line, duration, ...entry }, next] of withNext(songLines())) {
      const name = unnumbered(entry.name, next?.name ?? '')
      const song =
        hasDash(name) || name.includes('\ufffd')
          ? { ...divided(name, order), duration }
          : 'it has no " - " between artist and title'
      yield { line, song }
    }
  }
  const above = lines.slice(0, skipped).filter((line) => line !== '')
  const isSure = said !== null || hinted === 'artist-title'
  return {
    decision: {
      format: 'lines',
      order,
      summary: [
        `${text.encoding}, ${orderText(order)} on each line`,
        ...(above.length === 0 ? [] : [`left out above the songs: ${short(above.join(', '))}`]),
      ],
      warnings: [
        ...(isSure ? [] : [doubtAboutOrder(hinted)]),
        ...doubtsAboutNumbers(written, names),
        ...addressesInNames(names.map((name) => divided(name, order))),
      ],
    },
    durations,
    entries: entries(),
  }
}

/** An empty or ruled line, or a comment. */
function isRemark(line: string): boolean {
  return /^(?:[-=_*\s\p{Cc}]*$|#+ |\/\/)/u.test(line)
}

/** A spreadsheet with one column quotes the lines that have a comma. */
function unwrapped(line: string): string {
  const quoted = /^"((?:[^"]|"")*)"$/.exec(line)?.[1]
  return (quoted?.replaceAll('""', '"') ?? line).replace(BULLET, '')
}

/** The order, if the line is a heading such as `Title - Artist`. */
function orderNamed(line: string): Order | null {
  const names = (order: Order) => {
    const { artist, title } = divided(line, order)
    return matchOf(artist, 'artist') !== null && matchOf(title, 'title') !== null
  }
  return (['artist-title', 'title-artist'] as const).find(names) ?? null
}
