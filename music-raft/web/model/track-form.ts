import { durationsLike } from '../../lists/duration.ts'
import { trackOf } from '../../lists/track.ts'
import {
  MAX_DURATION,
  MAX_ID_BYTES,
  MAX_TEXT_BYTES,
  type NewTrack,
  utf8Length,
} from '../../queue/validate.ts'

export interface TrackForm {
  /** Empty: the track gets the id that it would get from a playlist. */
  readonly id: string
  readonly title: string
  readonly artist: string
  /** `3:05` or seconds. */
  readonly duration: string
}

/** The track of a form, or what is wrong with it. The nodes check it again. */
export function trackOfForm(form: TrackForm): NewTrack | string {
  const id = form.id.trim()
  const title = form.title.trim()
  const artist = form.artist.trim()
  const duration = secondsOf(form.duration)
  if (utf8Length(id) > MAX_ID_BYTES) return `The id is longer than ${MAX_ID_BYTES} bytes`
  if (title === '') return 'The title is missing'
  if (utf8Length(title) > MAX_TEXT_BYTES) return `The title is longer than ${MAX_TEXT_BYTES} bytes`
  if (utf8Length(artist) > MAX_TEXT_BYTES)
    return `The artist is longer than ${MAX_TEXT_BYTES} bytes`
  if (duration === null) return 'The length is not valid: write 3:05, or a number of seconds'
  if (duration > MAX_DURATION) return 'The length is more than a day'
  const song = { title, artist, ...(id === '' ? {} : { id }) }
  const { track } = trackOf(song, durationsLike([], 'seconds', null))
  return track === null ? 'A character is damaged' : { ...track, duration }
}

/** Reads `3:05`, `1:02:03` or `185`. An empty text is 0. null: the text is no length. */
export function secondsOf(text: string): number | null {
  const trimmed = text.trim()
  if (trimmed === '') return 0
  if (!/^\d{1,6}(:[0-5]?\d){0,2}$/.test(trimmed)) return null
  return trimmed.split(':').reduce((sum, part) => sum * 60 + Number(part), 0)
}
