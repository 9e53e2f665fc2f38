import { computed, type Signal, signal } from '@preact/signals'
import { server } from '../../common/web/server.ts'
import { waited } from '../../common/web/waited.ts'
import { type ListName, readList } from './api.ts'
import { untilMoved } from './failover.ts'
import { type Listed, MAX_READ, readPages } from './model/whole-queue.ts'
import { restMs } from './pace.ts'

/** How current a list is. */
export type Freshness =
  | { readonly kind: 'asking' }
  /** A linearizable read: the leader has confirmed it. `behindSince`: when the page heard of a later change. */
  | { readonly kind: 'confirmed'; readonly at: number; readonly behindSince?: number }
  /** A local read, which may be stale. There is no leader that could confirm it. */
  | { readonly kind: 'unconfirmed'; readonly at: number }
  | { readonly kind: 'failed'; readonly before: number | null }

/** The cluster has changed since this read. */
export function overtaken(freshness: Freshness): Freshness {
  return freshness.kind === 'confirmed' ? { behindSince: Date.now(), ...freshness } : freshness
}

const RETRY_MS = 1500
/** Tracks that are shown at first. */
const PAGE_SIZE = 100
/** So few can be read every second within a guest's share of the network. */
const GUEST_PAGE_SIZE = 20

/** The beginning of a list of the cluster, or its end. It is read again when something changed. */
class RemoteList {
  /** null: not known yet. */
  readonly listed: Signal<Listed | null> = signal(null)
  readonly freshness: Signal<Freshness> = signal({ kind: 'asking' })
  readonly #pages = signal(1)
  /** Tracks that are shown. */
  readonly length = computed(
    () => this.#pages.value * (server.value.isGuest ? GUEST_PAGE_SIZE : PAGE_SIZE),
  )
  readonly #name: ListName
  readonly #part: 'beginning' | 'end'
  #asking = false
  #again = false
  #rest = new AbortController()
  #readAt: number | null = null

  constructor(name: ListName, part: 'beginning' | 'end') {
    this.#name = name
    this.#part = part
  }

  showMore(): void {
    this.#pages.value += 1
    this.hurry()
    this.changed()
  }

  /** The viewer waits for the next read, so it comes without a rest. */
  hurry(): void {
    this.#rest.abort()
  }

  changed(): void {
    this.freshness.value = overtaken(this.freshness.peek())
    this.#again = true
    if (!this.#asking) void this.#readOn()
  }

  async #readOn(): Promise<void> {
    this.#asking = true
    while (this.#again) {
      this.#again = false
      const moved = untilMoved()
      this.#rest = new AbortController()
      const before = this.listed.peek()?.items
      if (await this.#read()) {
        const items = this.listed.peek()?.items ?? []
        if (items !== before) await waited(restMs(items, 'list'), this.#rest.signal)
      } else {
        await waited(RETRY_MS, moved)
        this.#again = true
      }
    }
    this.#asking = false
  }

  /** Resolves with false if there was no answer. */
  async #read(): Promise<boolean> {
    const length = Math.min(MAX_READ, this.length.peek())
    try {
      const listed = await (this.#part === 'end'
        ? this.#readEnd(length)
        : readList(this.#name, 0, length))
      this.listed.value = listed
      this.#readAt = Date.now()
      const kind = listed.confirmed ? 'confirmed' : 'unconfirmed'
      const freshness: Freshness = { kind, at: this.#readAt }
      this.freshness.value = this.#again ? overtaken(freshness) : freshness
      return true
    } catch {
      this.freshness.value = { kind: 'failed', before: this.#readAt }
      return false
    }
  }

  /** The history grows only at its end. So its length and its last track tell whether it has changed. */
  async #readEnd(length: number): Promise<Listed> {
    const known = this.listed.peek()
    const { items, total, confirmed } = await readList(
      this.#name,
      Math.max(0, (known?.total ?? 0) - 1),
      1,
    )
    const endsAlike = JSON.stringify(items[0]) === JSON.stringify(known?.items.at(-1))
    if (total === known?.total && endsAlike && known.items.length >= Math.min(total, length)) {
      return { ...known, confirmed }
    }
    return readList(this.#name, Math.max(0, total - length), length)
  }
}

export const queue = new RemoteList('GetQueue', 'beginning')
export const history = new RemoteList('GetHistory', 'end')

/** Reads the whole queue, or `enough` of it. Rejects if the node does not answer. */
export function readQueue(signal?: AbortSignal, enough?: number): Promise<Omit<Listed, 'total'>> {
  return readPages((offset, limit) => readList('GetQueue', offset, limit, signal), enough)
}
