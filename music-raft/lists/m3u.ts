// Makes songs of the entries of an M3U playlist.
import { most } from './content.ts'
import { type ListOptions, ListRefused } from './decision.ts'
import { durationsLike } from './duration.ts'
import { AUDIO, type M3uEntry, m3uEntries } from './m3u-entries.ts'
import { addressesInNames, divided, hasDash, orderText, type Song } from './names.ts'
import {
  doubtsAboutNumbers,
  INSIDE_FILE,
  numberRemover,
  OF_FILE,
  OF_TAGS,
  withNext,
} from './numbers.ts'
import { orderOfList, orderShownBy, ownsNumber } from './paths.ts'
import { type ListText, sampleLines } from './text.ts'
import type { Entry, Reading } from './track.ts'

const NUMBERINGS = [
  ['file', OF_FILE],
  ['file', INSIDE_FILE],
  ['info', OF_TAGS],
] as const

/** Whether the text is an M3U playlist. Some have nothing but paths. */
export function isM3u(name: string, text: ListText): boolean {
  const all = sampleLines(text).filter(Boolean)
  if (/^#EXT(M3U|INF|VDJ)/i.test(all[0] ?? '') || /\.m3u8?$/i.test(name)) return true
  const lines = all.filter((line) => !line.startsWith('#'))
  const isPath = (line = '') => AUDIO.test(line) && !/[\t;|]|,\S/.test(line)
  return isPath(lines[0]) && most(lines, isPath)
}

export async function readPlaylist(text: ListText, options: ListOptions): Promise<Reading> {
  if (/^#EXT-X-/m.test(text.sample)) {
    throw new ListRefused('this playlist names the parts of a stream, and no songs')
  }
  const sample: M3uEntry[] = []
  for await (const entry of m3uEntries([text.sample], options.encoding)) sample.push(entry)
  // They should be seconds, but some programs write milliseconds.
  const lengths = sample.map(({ duration }) => duration)
  const durations = durationsLike(lengths, options.durations ?? null, null)
  const ofSample = withoutNumbers(sample)
  const named = sample.map((entry, at) => ofSample(entry, sample[at + 1]))
  const { order, warnings } =
    options.order === undefined ? orderOfList(named) : { order: options.order, warnings: [] }
  const songOf = (entry: M3uEntry): Song => {
    const { name, artist, source } = entry
    if (source === 'title') return { title: name, artist }
    const song = divided(name, options.order ?? orderShownBy(entry) ?? order)
    return { title: song.title, artist: song.artist || artist }
  }
  async function* entries(): AsyncGenerator<Entry> {
    const unnumbered = withoutNumbers(sample)
    for await (const [entry, next] of withNext(m3uEntries(text.chunks, options.encoding))) {
      const { line, duration } = entry
      yield { line, song: { ...songOf(unnumbered(entry, next)), duration } }
    }
  }
  const bare = named.filter(({ name, artist }) => artist === '' && !hasDash(name)).length
  const exception = options.order === undefined ? ' unless their path shows otherwise' : ''
  const names = (entries: readonly M3uEntry[]) =>
    entries.filter(({ source }) => source !== 'title').map(({ name }) => name)
  return {
    decision: {
      format: 'm3u',
      order,
      summary: [
        `M3U playlist, ${text.encoding}, durations in ${durations.unit}, names are ${orderText(order)}${exception}`,
        ...(bare === 0
          ? []
          : [`no artist is named in ${bare} of the first ${named.length} entries`]),
      ],
      warnings: [
        ...warnings,
        ...doubtsAboutNumbers(names(sample), names(named)),
        ...addressesInNames(named.map((entry) => songOf(entry))),
      ],
    },
    durations,
    entries: entries(),
  }
}

/** Like a NumberRemover, for entries. */
function withoutNumbers(
  sample: readonly M3uEntry[],
): (entry: M3uEntry, next?: M3uEntry) => M3uEntry {
  const removers = NUMBERINGS.map(([source, numbering]) => {
    const nameOf = (entry?: M3uEntry) =>
      entry?.source === source && !ownsNumber(entry) ? entry.name : ''
    const remove = numberRemover(sample.map(nameOf), numbering)
    return (entry: M3uEntry, next?: M3uEntry): M3uEntry => {
      const name = remove(nameOf(entry), nameOf(next))
      return name === '' ? entry : { ...entry, name }
    }
  })
  return (entry, next) => removers.reduce((each, remove) => remove(each, next), entry)
}
