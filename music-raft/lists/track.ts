import { sha256 } from '@noble/hashes/sha2.js'
import { bytesToHex, utf8ToBytes } from '@noble/hashes/utils.js'
import { checkNewTrack, InvalidRequest, MAX_ID_BYTES, utf8Length } from '../queue/validate.ts'
import type { Decision, Field, Row } from './decision.ts'
import { type Durations, secondsIn } from './duration.ts'

/** A song as the list has it. */
export type Texts = Readonly<Partial<Record<Field, string>>>

export interface Entry {
  readonly line: number
  /** A text says why the entry is no song. */
  readonly song: Texts | string
}

/** What the reader of a format makes of a list. */
export interface Reading {
  readonly decision: Pick<Decision, 'format' | 'order' | 'summary' | 'warnings'> & Partial<Decision>
  readonly durations: Durations
  readonly entries: AsyncIterable<Entry>
}

type Outcome = Pick<Row, 'track' | 'problem'>

/** Without an id, it is made of artist and title, so that a song that is loaded twice is queued once. */
export function trackOf(song: Entry['song'], durations: Durations): Outcome {
  if (typeof song === 'string') return refused(song)
  // macOS writes an accent as a character of its own.
  const [title = '', artist = ''] = [song.title?.normalize(), song.artist?.normalize()]
  const { duration = '' } = song
  const name = artist === '' ? title : `${artist} - ${title}`
  const id = song.id?.normalize() ?? (utf8Length(name) <= MAX_ID_BYTES ? name : shortId(name))
  if ([id, title, artist, duration].some((text) => text.includes('\ufffd'))) {
    return refused(
      'a character is damaged. If the list has another encoding, name it with --encoding',
    )
  }
  if (song.id === undefined && title === '') return refused('it has no title')
  try {
    const seconds = secondsIn(duration, durations)
    return { track: checkNewTrack({ id, title, artist, duration: seconds }), problem: '' }
  } catch (error) {
    if (!(error instanceof InvalidRequest)) throw error
    return refused(error.message)
  }
}

/** The SHA-256 of the name. A page over plain HTTP, as in a room, has no `crypto.subtle`. */
function shortId(name: string): string {
  return bytesToHex(sha256(utf8ToBytes(name)))
}

function refused(problem: string): Outcome {
  return { track: null, problem }
}
