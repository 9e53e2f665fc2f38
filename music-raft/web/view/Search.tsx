import { computed, signal } from '@preact/signals'
import { countText } from '../../../common/web/model/time-format.ts'
import { waited } from '../../../common/web/waited.ts'
import type { Track } from '../../queue/track.ts'
import { type Freshness, overtaken, queue, readQueue } from '../lists.ts'
import { type Found, searcher } from '../model/search.ts'
import type { ListedTrack } from '../model/whole-queue.ts'
import { restMs } from '../pace.ts'

/**
 * Fetching the whole queue is much work for a node. After a fetch, the page waits this many times as long as it took,
 * unless the viewer waits for the result.
 */
const REST = 4
const MIN_REST_MS = 1500

/** What the viewer searches for. */
export const text = signal('')
/** Counts the changes of the queue that the page has heard of. */
let version = 0
/** The version when the viewer last typed or changed something. An older fetch may lack what the viewer looks for. */
const wanted = signal(0)
/** The last fetch, and the version at its beginning. */
const fetched = signal<{
  readonly version: number
  readonly at: number | null
  search(text: string): readonly Found<ListedTrack>[]
} | null>(null)
/** How current the fetched tracks are. */
export const searchFreshness = signal<Freshness>({ kind: 'asking' })
let fetching = false
let rest = new AbortController()

export const searching = computed(() => text.value.trim() !== '')

/** Null while the page cannot say yet that nothing fits. */
export const results = computed<readonly Found<ListedTrack>[] | null>(() => {
  if (fetched.value === null) return null
  const found = fetched.value.search(text.value)
  return found.length === 0 && fetched.value.version < wanted.value ? null : found
})

/** Searches the queue. The nodes have no search, so the page fetches the queue and searches it itself. */
export function SearchBox() {
  const found = searching.value ? results.value : null
  return (
    <div class="search">
      <input
        class="input"
        type="search"
        aria-label="Search the queue"
        placeholder="Search the queue"
        value={text.value}
        onInput={(event) => {
          text.value = event.currentTarget.value
          searchNow()
        }}
      />
      <span class="search-words" role="status">
        {found !== null && `${countText(found.length)} found`}
      </span>
    </div>
  )
}

/** Call this after a change in the cluster. It fetches the tracks again if the viewer is searching. */
export function searchAgain(): void {
  version += 1
  searchFreshness.value = overtaken(searchFreshness.peek())
  void fetchWhileOld()
}

/** The viewer expects a result that holds every change so far. */
export function searchNow(): void {
  wanted.value = version
  rest.abort()
  void fetchWhileOld()
}

async function fetchWhileOld(): Promise<void> {
  if (fetching) return
  fetching = true
  while (searching.peek() && fetched.peek()?.version !== version) {
    const began = performance.now()
    rest = new AbortController()
    const tracks = await fetchOnce()
    const tookMs = performance.now() - began
    await waited(Math.max(MIN_REST_MS, REST * tookMs, restMs(tracks, 'search')), rest.signal)
  }
  fetching = false
}

async function fetchOnce(): Promise<readonly Track[]> {
  const before = version
  try {
    const { items, confirmed } = await readQueue()
    const at = Date.now()
    fetched.value = { version: before, at, search: searcher(items) }
    const freshness: Freshness = { kind: confirmed ? 'confirmed' : 'unconfirmed', at }
    searchFreshness.value = before === version ? freshness : overtaken(freshness)
    return items
  } catch {
    searchFreshness.value = { kind: 'failed', before: fetched.peek()?.at ?? null }
    // Until a node answers, the tracks that the page shows can still be searched.
    fetched.value ??= { version: -1, at: null, search: searcher(queue.listed.peek()?.items ?? []) }
    return []
  }
}
