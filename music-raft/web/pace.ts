import { server } from '../../common/web/server.ts'
import type { Track } from '../queue/track.ts'

/** A whole class shares one Wi-Fi. With the events and the small reads, these keep a guest's page below 10 kB/s. */
const BYTES_PER_SECOND = { list: 2000, search: 500 } as const

/** How long a page rests after it has read these tracks, before the changes of others make it read them again. */
export function restMs(tracks: readonly Track[], purpose: keyof typeof BYTES_PER_SECOND): number {
  if (!server.peek().isGuest) return 0
  const bytes = new TextEncoder().encode(JSON.stringify(tracks)).length
  return (1000 * bytes) / BYTES_PER_SECOND[purpose]
}
