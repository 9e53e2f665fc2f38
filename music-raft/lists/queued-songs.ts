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
  #idsBySong: Map<string, string> | null = null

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
    const queue = (await this.#read()).values()
    this.#idsBySong ??= new Map(Array.from(queue, (track) => [songKey(track), track.id]))
    return tracks.map((track) => ({
      ...track,
      id: this.#idsBySong?.get(songKey(track)) ?? track.id,
    }))
  }

  async #read(): Promise<Map<string, NewTrack>> {
    this.#byId ??= new Map((await this.#reader.all()).map((track) => [track.id, track]))
    return this.#byId
  }
}
