import { effect, signal } from '@preact/signals'
import { readTrack } from './api.ts'
import { queue } from './lists.ts'
import type { ListedTrack } from './model/whole-queue.ts'

/** The id of the song that this page has added last. '' if there is none, or if it has left the queue. */
export const newSongId = signal('')
/** That song, while it is further down the queue than the page has read. */
export const newSongBelow = signal<ListedTrack | null>(null)

/** Looks for the new song whenever the queue was read. Call it once. */
export function watchNewSong(): void {
  effect(() => {
    const { items = [], total = 0 } = queue.listed.value ?? {}
    const id = newSongId.peek()
    const mayBeBelow = id !== '' && items.length < total && !items.some((each) => each.id === id)
    if (mayBeBelow) void readBelow(id)
    else newSongBelow.value = null
  })
}

async function readBelow(id: string): Promise<void> {
  const listed = queue.listed.peek()
  const track = await readTrack(id).catch(() => null)
  if (track === null || listed !== queue.listed.peek() || id !== newSongId.peek()) return
  newSongId.value = track.id
  newSongBelow.value = track.id === '' ? null : track
}
