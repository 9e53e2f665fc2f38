import { isSameSong, songKey } from '../../lists/clash.ts'
import type { NewTrack } from '../../queue/validate.ts'
import type { QueueClient } from '../client.ts'

/** What a load knows of the queue. The queue is read once, when that is first needed. Calls reject with CallFailed. */
export class QueuedSongs {
  readonly #client: QueueClient
  #byId: Map<string, NewTrack> | null = null
  #idsBySong: Map<string, string> | null = null

  constructor(client: QueueClient) {
    this.#client = client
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
      const queued = byId.get(track.id) ?? (await this.#client.getMetadata(track.id)).answer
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
    if (this.#byId !== null) return this.#byId
    const byId = new Map<string, NewTrack>()
    for (let offset = 0, more = true; more; ) {
      const { answer } = await this.#client.getQueue({ offset })
      for (const track of answer.queue) byId.set(track.id, track)
      offset += answer.queue.length
      more = answer.more && answer.queue.length > 0
    }
    this.#byId = byId
    return byId
  }
}
