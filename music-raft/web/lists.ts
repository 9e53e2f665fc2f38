import { type Signal, signal } from '@preact/signals'
import { waited } from '../../common/web/waited.ts'
import { type ListName, readList } from './api.ts'
import { untilMoved } from './failover.ts'
import { type Listed, MAX_READ, readPages } from './model/whole-queue.ts'

/** How current a list is. */
export type Freshness =
  | { readonly kind: 'asking' }
  /** A linearizable read: the leader has confirmed it. */
  | { readonly kind: 'confirmed'; readonly at: number }
  /** A local read, which may be stale. There is no leader that could confirm it. */
  | { readonly kind: 'unconfirmed'; readonly at: number }
  | { readonly kind: 'failed'; readonly since: number; readonly before: number | null }

const RETRY_MS = 1500
/** Tracks that are shown at first. */
const PAGE_SIZE = 100

/** The beginning of a list of the cluster, or its end. It is read again when something changed. */
class RemoteList {
  /** null: not known yet. */
  readonly listed: Signal<Listed | null> = signal(null)
  readonly freshness: Signal<Freshness> = signal({ kind: 'asking' })
  /** Tracks that are shown. */
  readonly length = signal(PAGE_SIZE)
  readonly #name: ListName
  readonly #part: 'beginning' | 'end'
  #asking = false
  #again = false
  #readAt: number | null = null

  constructor(name: ListName, part: 'beginning' | 'end') {
    this.#name = name
    this.#part = part
  }

  showMore(): void {
    this.length.value += PAGE_SIZE
    this.changed()
  }

  changed(): void {
    this.#again = true
    if (!this.#asking) void this.#readOn()
  }

  async #readOn(): Promise<void> {
    this.#asking = true
    while (this.#again) {
      this.#again = false
      const moved = untilMoved()
      if (await this.#read()) continue
      await waited(RETRY_MS, moved)
      this.#again = true
    }
    this.#asking = false
  }

  /** Resolves with false if there was no answer. */
  async #read(): Promise<boolean> {
    const length = Math.min(MAX_READ, this.length.peek())
    try {
      let listed = await readList(this.#name, 0, this.#part === 'beginning' ? length : 1)
      if (this.#part === 'end') {
        listed = await readList(this.#name, Math.max(0, listed.total - length), length)
      }
      this.listed.value = listed
      this.#readAt = Date.now()
      const kind = listed.confirmed ? 'confirmed' : 'unconfirmed'
      this.freshness.value = { kind, at: this.#readAt }
      return true
    } catch {
      const known = this.freshness.peek()
      const since = known.kind === 'failed' ? known.since : Date.now()
      this.freshness.value = { kind: 'failed', since, before: this.#readAt }
      return false
    }
  }
}

export const queue = new RemoteList('GetQueue', 'beginning')
export const history = new RemoteList('GetHistory', 'end')

/** Reads the whole queue, or `enough` of it. Rejects if the node does not answer. */
export function readQueue(signal?: AbortSignal, enough?: number): Promise<Omit<Listed, 'total'>> {
  return readPages((offset, limit) => readList('GetQueue', offset, limit, signal), enough)
}
