// Tests and bench make their tracks here. A field that they do not give is empty, so a new field changes none of them.
import { EMPTY_TRACK, type Track } from '../track.ts'
import type { NewTrack } from '../validate.ts'

const { votes: _, ...EMPTY_NEW_TRACK } = EMPTY_TRACK

/** A track as a client adds it. */
export function newTrack(fields: Partial<NewTrack>): NewTrack {
  return { ...EMPTY_NEW_TRACK, ...fields }
}

/** A track as the queue lists it, with its votes. */
export function listedTrack(fields: Partial<Track>): Track {
  return { ...EMPTY_TRACK, ...fields }
}
