// The syntax of M3U playlists.
import { hexToBytes } from '@noble/hashes/utils.js'
import { decoderOf } from './encodings.ts'
import { hasDash } from './names.ts'
import { type Chunks, linesOf } from './text.ts'

/** An entry of an M3U playlist, as it is written. */
export interface M3uEntry {
  readonly line: number
  /** What the entry is called. */
  readonly name: string
  /** `info`: the name is that of `#EXTINF`. `file`: that of a file, without its ending. `title`: it is only the title. */
  readonly source: 'info' | 'file' | 'title'
  /** The folders of its path, and then the file without its ending. */
  readonly path: readonly string[]
  /** Of `#EXTART` or `#EXTVDJ`. */
  readonly artist: string
  /** '' if the list does not say it. */
  readonly duration: string
}

/** The lines that stand before the path of a song. */
interface Directives {
  line?: number
  EXTINF?: string
  EXTVDJ?: string
  EXTART?: string
}

export const AUDIO =
  /\.(?:mp[234c]|m4[abpv]|flac|og[ga]|opus|wav|wma|aac|aiff?|alac|ape|wv|webm|mk[av]|dsf|mid)$/i
const ENTITIES: Readonly<Record<string, string>> = {
  amp: '&',
  lt: '<',
  gt: '>',
  quot: '"',
  apos: "'",
}

/** The entries of a playlist, one a path. `#EXTINF:225,Artist - Title` stands before the path of its song. */
export async function* m3uEntries(chunks: Chunks, encoding = 'utf-8'): AsyncGenerator<M3uEntry> {
  let before: Directives = {}
  let line = 0
  for await (const untrimmed of linesOf(chunks)) {
    const text = untrimmed.trim()
    const directive = /^#(EXT(?:INF|VDJ|ART)):/i.exec(text)?.[1]?.toUpperCase()
    const value = text.slice('#EXTINF:'.length).trim()
    line += 1
    if (directive === 'EXTART') before.EXTART = value
    else if (directive === 'EXTINF' || directive === 'EXTVDJ') {
      // The queue needs no path, so a song that lacks one counts too.
      if (before[directive] !== undefined) {
        yield entryOf(before, '', line, encoding)
        before = { EXTART: before.EXTART ?? '' }
      }
      before[directive] = value
      before.line ??= line
    } else if (text !== '' && !text.startsWith('#')) {
      yield entryOf(before, text, line, encoding)
      before = {}
    }
  }
  if (before.line !== undefined) yield entryOf(before, '', line, encoding)
}

function entryOf(before: Directives, location: string, line: number, encoding: string): M3uEntry {
  // The attributes between the duration and the comma may hold commas in quotes.
  const [, length = '', written = ''] =
    /^([^\s,]*)(?:\s+[^\s,=]+="[^"]*")*[^,]*,?\s*(.*)$/.exec(before.EXTINF ?? '') ?? []
  const folders = location.includes('://')
    ? decoded(location.replace(/\?.*/, ''), encoding).split(/[/\\]/)
    : location.split(/[/\\]/).map((name) => readable(name, encoding))
  const file = (folders.pop() ?? '').replace(/\.\w{2,5}$/, '')
  const called = written === location ? '' : readable(written, encoding)
  const tags = virtualDjTags(before.EXTVDJ ?? '')
  const isTagged = called === '' && tags.title !== '' && (tags.artist !== '' || !hasDash(file))
  return {
    line: before.line ?? line,
    ...(isTagged
      ? { name: tags.title, source: tags.artist === '' ? 'info' : 'title' }
      : nameOf(called, file)),
    path: [...folders, file],
    artist: tags.artist || (before.EXTART ?? ''),
    duration: (length.startsWith('-') ? '' : length) || tags.duration,
  }
}

function nameOf(called: string, file: string): Pick<M3uEntry, 'name' | 'source'> {
  // A number and a dash in both can be the title and the artist, so only a leading zero makes it the name of a file.
  const isFileName =
    called === '' || AUDIO.test(called) || (called === file && /^0|^\d+ [^-]/.test(file))
  if (!isFileName) return { name: called, source: 'info' }
  const name = called.replace(AUDIO, '').replace(/^(?:[a-z]:|\.*)[/\\](?:.*[/\\])?/i, '') || file
  return { name: name.includes('_-_') ? name.replaceAll('_', ' ') : name, source: 'file' }
}

/** VirtualDJ writes `<artist>Me</artist><title>Blue</title>`. It keeps the `Live` of `Blue (Live)` apart, as the remix. */
function virtualDjTags(text: string): { artist: string; title: string; duration: string } {
  const tag = (name: string) => {
    const [, value = ''] = text.split(`</${name}>`, 1)[0]?.split(`<${name}>`) ?? []
    return value
      .replace(
        /&(\w+);/g,
        (entity, key) => (Object.hasOwn(ENTITIES, key) && ENTITIES[key]) || entity,
      )
      .trim()
  }
  const [title, remix] = [tag('title'), tag('remix')]
  return {
    artist: tag('artist'),
    title: title === '' || title.includes(remix) ? title : `${title} (${remix})`,
    duration: /^\d+/.exec(tag('songlength'))?.[0] ?? '',
  }
}

/** Some players write `%20` also in a plain path. The sign in `100% Pure` stays. */
function readable(name: string, encoding: string): string {
  return /%(?:20|[c-f][\da-f]%[89ab][\da-f])/i.test(name) ||
    /^\S*%(?:2[1-9a-f]|5[bd])\S*$/i.test(name)
    ? decoded(name, encoding)
    : name
}

/** Escapes are UTF-8, but old players write those of their code page. */
function decoded(name: string, encoding: string): string {
  return name.replace(/(?:%[\da-f]{2})+/gi, (codes) => {
    try {
      return decodeURIComponent(codes)
    } catch {
      const { decode } = decoderOf(encoding)
      return decode(hexToBytes(codes.replaceAll('%', ''))) + decode()
    }
  })
}
