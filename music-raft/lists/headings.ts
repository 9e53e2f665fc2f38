// What the heading of a column says about it.
import type { Field, Unit } from './decision.ts'

/** What programs and people call the columns. If a list has several, the first counts. The last lines are Exportify's. */
const NAMES: Readonly<Record<Field, readonly string[]>> = {
  id: listed(`id, track id, song id, track uri, spotify uri, spotify id, spotify track id,
    URI du titre, URI de la canción, URI della traccia, Nummer URI, URI da faixa, Låtens URI,
    Parça URI, URI κομματιού, トラックURI, رابط الأغنية URI, 曲目 URI`),
  title: listed(`title, track title, song title, track name, song name, trackname, songname, song,
    titel, liedtitel, songtitel, tracktitel, lied, titre, chanson, titulo, cancion, titolo, brano,
    Nom du titre, Nombre de la canción, Nome della traccia, Nummernaam, Nome da faixa, Låtens namn,
    Parça Adı, Όνομα κομματιού, トラック名, اسم الأغنية, 曲目名称`),
  artist: listed(`artist, artists, track artist, artist name, artist names, performer, singer, band,
    artist band, interpret, interpretin, interpret in, kunstler, kunstler in, artiste, artistes,
    interprete, artista, artistas, artiest,
    Künstlername(n), Nom de l'artiste, Nombre del artista, Nome dell'artista, Naam van artiest,
    Nome do artista, Artistens namn, Sanatçı Adı, Όνομα/τα καλλιτέχνη, アーティスト名, أسماء الفنانين,
    艺人名称`),
  duration: listed(`duration, track duration, song duration, length, track length, song length,
    total time, track time, playtime, play time, running time, runtime, dauer, lange, laenge,
    spielzeit, spieldauer, duree, duracion, durata, duracao, duur,
    Track-Dauer, Durée du titre, Duración de la canción, Durata della traccia, Nummerduur,
    Duração da faixa, Låtlängd, Parça Süresi, Διάρκεια κομματιού, トラックの長さ, مدة الأغنية, 曲目时长`),
}

/** `name` can be who wished for the song, `track` its number, and `time` when it was played. */
const VAGUE_NAMES: Readonly<Record<Field, readonly string[]>> = {
  id: [],
  title: listed('name, nom, nombre, nome, naam, track'),
  artist: listed('album artist'),
  duration: listed('time, zeit, temps, tiempo, tijd'),
}

/** Words that mean a field, alone or among FILLERS, as in `Artist Name 1` and `Length (Duration)`. */
const WORDS: Readonly<Record<Field, RegExp>> = {
  id: /^$/,
  title: /^(?:titles?|songs?|songtitle|tracktitle|titel(?:name)?|titre|titulo|titolo|название)$/,
  artist:
    /^(?:art[ie]+st(?:[aei]?s?|names?)|performers?|singers?|interpret(?:e[ns]?|i)?|kunstler(?:name)?|исполнитель)$/,
  duration:
    /^(?:dur|len|durations?|(?:track|song)?(?:length|duration|dauer|lange)|duree|duracion|durata|duracao|duur|длительность)$/,
}
const FILLERS = new Set(
  listed(`name, names, track, song, songs, music, main, primary, lead, full, total, s, of, the,
    or, group, band, nom, nombre, nome, de, del, du, da, do, la, l, chanson, cancion`),
)

/** Parts of a word that make a column worth naming in a warning. */
const HINTS: Readonly<Record<Field, RegExp>> = {
  id: /^id\b|\bid$/,
  title: /tit[eluro]|song|track|nam|nom|piece|music/,
  artist: /art[ie]+st|perform|sing|interpret|kunstler|band|group|author|creator|composer|\bby$/,
  duration: /\bdur|length|dauer|duur|lang[de]|time\b/,
}

/** How a form asks for a song, as in `Song request` and `Musikwunsch`. Only advice uses it. */
const SONG_WISH = /song(?!writer)|\b(?:track|tune|music|musik|lied|request|wish)|wunsch/
const NO_SONG_WISH = /album|genre|playlist|\b(?:sort|by|ids?|number|type|status|notes?|comments?)\b/

/** Headings in more languages. Only advice uses them. */
const FOREIGN_NAMES: Readonly<Partial<Record<Field, readonly string[]>>> = {
  title: listed('piosenka, tytuł, utwór, kappale, skladba, şarkı, песня, 곡명, 제목, 曲名, 歌名'),
  artist: listed('wykonawca, esittäjä, laulaja, sanatçı, 가수, 아티스트, 歌手, アーティスト'),
}

/** A column with such a word is about something else, whatever it holds. */
const OTHER =
  /album|genre|\b(?:ur[il]s?|link|year|date|bpm|tempo|key|label|start\w*|begin\w*|ende?|stop|played|added|position|offset|cue|intro|outro|fade|at|timestamp|uhrzeit|heure|hora|popularity|plays|count|size|bit ?rate|comments?|notes?)\b/

/** How the heading of durations can end. The first is a form such as `mm:ss`, which says nothing about plain numbers. */
const UNIT_ENDINGS: readonly (readonly [Unit | null, RegExp])[] = [
  [null, /(?:^| in | )(?:hh? )?(?:mm?|min) (?:ss?|se[ck])$/],
  [
    'milliseconds',
    /(?:^| in | )(?:ms|msecs?|millis|mill?ise[ckg]\p{L}+|мс|ミリ秒|毫秒|بالمللي ثانية)$/u,
  ],
  ['seconds', /(?:^| in | )(?:s|secs?|seconds?|sekunden|sek)$/],
  ['minutes', /(?:^| in | )(?:mins?|minutes?|minuten)$/],
]

/** Headings that only these programs write together. For both, `Time` is the length of a track. */
const ITUNES = listed('name, artist, composer, album, size')
const REKORDBOX = listed('artwork, bpm, key, rating, date added, bitrate, dj play count')

/** The program whose `Time` the column is. Users of rekordbox choose the columns. `separator` is as in Layout. */
export function programOfTime(headings: readonly string[], at: number, separator: string) {
  if (headings[at] !== 'Time') return null
  const names = headings.map(plainName)
  const has = (name: string) => names.includes(name)
  if (ITUNES.every(has)) return 'iTunes'
  const title = headings.indexOf('Track Title')
  const signs = [headings[0] === '#', separator === 'tabs', REKORDBOX.some(has), title < at]
  return title !== -1 && signs.filter(Boolean).length >= 3 ? 'rekordbox' : null
}

/** How well a heading names a field. */
export interface Match {
  readonly kind: 'name' | 'words' | 'vague' | 'unit'
  /** The lowest is the best. Every exact heading ranks before one that is only similar. */
  readonly rank: number
}

/** null: the heading does not name the field. */
export function matchOf(heading: string, field: Field): Match | null {
  const name = plainName(heading)
  if (name === '') return null
  const [, ending] = field === 'duration' ? unitEnding(name) : []
  const bare = ending === undefined ? name : name.replace(ending, '')
  const { length } = NAMES[field]
  if (NAMES[field].includes(bare)) return { kind: 'name', rank: NAMES[field].indexOf(bare) }
  const vague = VAGUE_NAMES[field].indexOf(bare)
  if (vague !== -1) return { kind: 'vague', rank: length + vague }
  const exact = length + VAGUE_NAMES[field].length
  if (bare === '') return { kind: 'unit', rank: exact }
  const words = (field === 'artist' ? bare.replace(/ ?1$/, '') : bare).split(' ')
  const means = (word: string) => WORDS[field].test(word)
  const isMeant = words.some(means) && words.every((word) => means(word) || FILLERS.has(word))
  return isMeant ? { kind: 'words', rank: exact + 1 } : null
}

export function hintsAt(heading: string, field: Field): boolean {
  const name = plainName(heading)
  return HINTS[field].test(name) || FOREIGN_NAMES[field]?.includes(name) === true
}

/** Whether the heading speaks of the song, although it is no known name of the title. */
export function mentionsSong(heading: string): boolean {
  const name = plainName(heading)
  if (NO_SONG_WISH.test(name)) return false
  const isTitle = (word: string) =>
    NAMES.title.includes(word) || FOREIGN_NAMES.title?.includes(word) === true
  return SONG_WISH.test(name) || name.split(' ').some(isTitle)
}

export function isForeignHeading(text: string): boolean {
  return Object.values(FOREIGN_NAMES).some((names) => names.includes(plainName(text)))
}

export function isAboutOther(heading: string): boolean {
  return OTHER.test(plainName(heading))
}

/** What the heading says about the durations below it. null: nothing. */
export function unitIn(heading: string): Unit | null {
  return unitEnding(plainName(heading))[0] ?? null
}

function unitEnding(name: string): (typeof UNIT_ENDINGS)[number] | readonly [] {
  return UNIT_ENDINGS.find(([, ending]) => ending.test(name)) ?? []
}

function listed(names: string): readonly string[] {
  return names.split(/,\s+/).map(plainName)
}

/** `Artist Name(s)` becomes `artist name`, and `durationMs` becomes `duration ms`. */
export function plainName(name: string): string {
  return name
    .slice(0, 200)
    .normalize('NFKD')
    .replace(/\p{M}/gu, '')
    .replace(/(\p{Ll})(\p{Lu})/gu, '$1 $2')
    .toLowerCase()
    .replace(/(\p{L})\(s\)/gu, '$1')
    .replace(/[^\p{L}\p{N}]+/gu, ' ')
    .trim()
}
