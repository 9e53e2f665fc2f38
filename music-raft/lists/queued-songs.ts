import type { NewTrack } from '../queue/validate.ts'
import { isSameSong, songKey } from './clash.ts'

export interface QueueReader {
  all(): Promise<readonly NewTrack[]>
  /** Resolves with an empty track if this id is not queued. */
  track(id: string): Promise<NewTrack>
}

/** What a load knows of the queue. The queue is read once, when that is first needed. Calls reject if the reader does. */
export class QueuedSongs {
  readonly #reader: QueueReader
  #byId: Map<string, NewTrack> | null = null
  #bySong: Map<string, NewTrack[]> | null = null

  constructor(reader: QueueReader) {
    this.#reader = reader
  }

  /** For each code of the response to AddTracks: the other song that has the id of its track, or null. */
  async othersUnder(
    tracks: readonly NewTrack[],
    codes: readonly string[],
  ): Promise<(NewTrack | null)[]> {
    if (this.#byId === null && codes.every((code) => code === 'APPLIED')) return []
    const byId = await this.#read()
    const otherThan = async (track: NewTrack, at: number) => {
      if (codes[at] === 'APPLIED') byId.set(track.id, track)
      // Somebody else may have added it since the queue was read.
      const queued = byId.get(track.id) ?? (await this.#reader.track(track.id))
      return isSameSong(queued, track) ? null : queued
    }
    return Promise.all(tracks.slice(0, codes.length).map(otherThan))
  }

  /** Gives each song that is in the queue the id that it has there, so that it is not added again. */
  async underQueuedIds(tracks: readonly NewTrack[]): Promise<NewTrack[]> {
    this.#bySong ??= bySongKey((await this.#read()).values())
    return tracks.map((track) => {
      const namesakes = this.#bySong?.get(songKey(track))
      const same = namesakes?.findLast((queued) => isSameSong(queued, track))
      return { ...track, id: same?.id ?? track.id }
    })
  }

  async #read(): Promise<Map<string, NewTrack>> {
    this.#byId ??= new Map((await this.#reader.all()).map((track) => [track.id, track]))
    return this.#byId
  }
}

/** Different songs without an artist can have one key. */
function bySongKey(tracks: Iterable<NewTrack>): Map<string, NewTrack[]> {
  const groups = new Map<string, NewTrack[]>()
  for (const track of tracks) {
    const key = songKey(track)
    const group = groups.get(key) ?? []
    group.push(track)
    groups.set(key, group)
  }
  return groups
}
