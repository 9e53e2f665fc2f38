// Writes known songs in the forms that docs/LISTS.md promises to read.
import fc from 'fast-check'

export interface Song {
  readonly title: string
  readonly artist: string
  readonly seconds: number
}

export interface Form {
  readonly file: string
  /** false: the form has no durations. */
  readonly isTimed: boolean
  write(songs: readonly Song[]): string
}

/** No two numbers are consecutive, and none is written as that of a track. Such lists are tested one by one. */
const ARTISTS = [
  ...['The Larks', 'Una Moss', 'Ole Nord', '40 Larks', '12 Moons', '3 Harbours', '808', '7Seas'],
  ...['Sum 52', 'blink-77', '!!!', 'Salt, Sand & Sea', '(the) Owls', 'Zoë', '종달새들'],
]
const TITLES = [
  ...['Blue Door', 'Snow Song', 'Bells', '22', '1979', '22 - Live', '99 Kites', 'Red - Live'],
  ...['Who Knows?', 'Say "Hi"', 'Tin Roof (12" Mix)', 'One, Two', 'Été', 'None', 'R&B <3'],
]

/** Few names, so that titles and artists come again. */
export const anySongs: fc.Arbitrary<Song[]> = fc.array(
  fc.record({
    title: fc.constantFrom(...TITLES),
    artist: fc.constantFrom(...ARTISTS),
    seconds: fc.integer({ min: 180, max: 400 }),
  }),
  { minLength: 2, maxLength: 30, size: 'max' },
)

type Writer = (song: Song, at: number) => string

const two = (number: number) => String(number).padStart(2, '0')
const clock = (seconds: number) => `${Math.floor(seconds / 60)}:${two(seconds % 60)}`
const name = ({ artist, title }: Song) => `${artist} - ${title}`
const safe = (text: string) => text.replace(/["?<]/g, '_')
const quoted = (text: string) => `"${text.replaceAll('"', '""')}"`
const escaped = (text: string) => text.replaceAll('&', '&amp;').replaceAll('<', '&lt;')

function form(file: string, isTimed: boolean, head: string, row: Writer): Form {
  return { file, isTimed, write: (songs) => `${head}${songs.map(row).join('\n')}\n` }
}

function table(heading: string, separator: string, duration: (seconds: number) => string): Form {
  return form('list.csv', true, `${heading.replaceAll(',', separator)}\n`, (song) =>
    [quoted(song.title), quoted(song.artist), duration(song.seconds)].join(separator),
  )
}

const lines = (row: Writer) => form('list.txt', false, '', row)
const paths = (file: Writer) => form('list.m3u', false, '', (song, at) => `${file(song, at)}.mp3`)
const playlist = (entry: Writer) => form('list.m3u', true, '#EXTM3U\n', entry)

const plain = (song: Song, path: string) => `#EXTINF:${song.seconds},${name(song)}\n${path}`
const download: Writer = (song) => plain(song, `/downloads/${safe(name(song))}.mp3`)
const inLibrary = ({ artist, title }: Song, at: number, folder = artist) =>
  `/Music/${safe(folder)}/Album/${two((at % 14) + 1)} ${safe(title)}.m4a`
const ofITunes = (song: Song, at: number, folder?: string) =>
  `#EXTINF:${song.seconds},${song.title} - ${song.artist}\n${inLibrary(song, at, folder)}`

function serato(date: string): Form {
  const rule = '-'.repeat(120)
  const row = (...cells: string[]) => cells.map((cell) => cell.padEnd(36)).join('')
  const session = row('Party', '', date, '00:01:00')
  const head = [row('name', 'artist', 'start time', 'playtime'), rule, session, rule, ''].join('\n')
  return form('list.txt', true, head, ({ title, artist, seconds }, at) =>
    row(title, artist, `20:${two(at)}:00`, `00:0${clock(seconds)}`),
  )
}

export const FORMS: Readonly<Record<string, Form>> = {
  'commas and seconds': table('title,artist,duration', ',', String),
  'semicolons and 3:45': table('Titel,Interpret,Dauer', ';', clock),
  'semicolons and 225,0': table('Song,Band,Length', ';', (seconds) => `${seconds},0`),
  'tabs and milliseconds': table('Name,Artist,Time', '\t', (seconds) => `${seconds}400`),
  'bars and 3m45s': table('Song Name,Performer,dur', '|', (n) => `${clock(n).replace(':', 'm')}s`),
  'the times of Excel': table('Title,Artist,Length', ',', (n) => `${clock(n)}:00`),
  'milliseconds under any heading': table('Title,Artist,Kesto (ms)', ',', (n) => `${n}000`),
  'ids that count': form('list.csv', true, 'id,artist,title,duration\n', (song, at) =>
    [at + 1, quoted(song.artist), quoted(song.title), song.seconds].join(),
  ),
  'exact headings beside similar ones': form(
    'list.csv',
    true,
    'Len,Lead Singer,Title,Album Artist,Time\n',
    (song) => [4, 'Ann', quoted(song.title), quoted(song.artist), clock(song.seconds)].join(),
  ),
  'Serato, with a date in numbers': serato('2024/1/5 20:00:00'),
  'Serato, with a date in words': serato('January 5, 2024 at 8:00:00 PM'),
  'Serato, with a Japanese date': serato('2024年1月5日 20時00分00秒'),
  lines: lines(name),
  'lines with bullets': lines((song) => `- ${name(song)}`),
  'lines with 7.': lines((song, at) => `${3 * at + 7}. ${name(song)}`),
  'lines that count': lines((song, at) => `${at + 1} ${name(song)}`),
  'lines that count down': lines((song, at) => `#${100 - at} ${name(song)}`),
  'lines with 07 -': lines((song, at) => `${two(at + 7)} - ${name(song)}`),
  'lines with marks': lines((song, at) => `[${at % 4 === 3 ? '??' : two(at * 6)}] ${name(song)}`),
  'lines with places in a mix': lines((song, at) => `${clock(at * 200)} ${name(song)}`),
  'lines with lengths': form(
    'list.txt',
    true,
    '',
    (song) => `${name(song)} (${clock(song.seconds)})`,
  ),
  'lines below Title - Artist': form(
    'list.txt',
    false,
    'Title - Artist\n',
    ({ title, artist }) => `${title} - ${artist}`,
  ),
  paths: paths((song) => `music/${name(song)}`),
  'paths with %20': paths((song) => `file:///music/${encodeURIComponent(name(song))}`),
  'paths with 07': paths((song, at) => `${two(((at * 4) % 9) + 1)} ${name(song)}`),
  'paths with 2-03': paths((song, at) => `2-${two(at * 3)} ${name(song)}`),
  'paths of albums': paths((song, at) => `${two((at % 14) + 1)} ${name(song)}`),
  'paths that count': paths((song, at) => `${at + 101} ${name(song)}`),
  'M3U with paths that say nothing': playlist((song, at) => plain(song, `track${at}.mp3`)),
  'M3U of downloads': playlist(download),
  'M3U of a library': playlist((song, at) => plain(song, inLibrary(song, at))),
  'M3U with numbered names': playlist(
    (song, at) => `#EXTINF:${song.seconds},${at + 1}. ${name(song)}\ntrack${at}.mp3`,
  ),
  'M3U of iTunes': playlist((song, at) => ofITunes(song, at, at % 2 ? 'Compilations' : undefined)),
  'M3U with one entry of iTunes': playlist((song, at) =>
    at === 1 ? ofITunes(song, at) : plain(song, `track${at}.mp3`),
  ),
  'M3U of iTunes with one download': playlist((song, at) =>
    (at === 1 ? download : ofITunes)(song, at),
  ),
  'M3U of VirtualDJ': form(
    'history',
    true,
    '',
    ({ title, artist, seconds }, at) =>
      `#EXTVDJ:<time>20:01</time><artist>${escaped(artist)}</artist><title>${escaped(title)}</title><songlength>${seconds}.125</songlength>\nnetsearch://dz${at}`,
  ),
}
