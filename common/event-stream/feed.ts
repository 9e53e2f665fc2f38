import type { Clock } from '../clock.ts'
import { CodedError } from '../errors.ts'
import { type StreamEvent, serializeEvent } from './event.ts'
import { RingBuffer } from './ring-buffer.ts'
import { type Item, type Sink, Viewer } from './viewer.ts'

/**
 * `person`: a page. `program`: a caller of gRPC. `relay`: another node, which relays the events to its own viewers.
 * Each kind has its own permits, so that none can starve the others.
 */
export type ViewerKind = 'person' | 'program' | 'relay'

export interface FeedDependencies {
  readonly node: string
  readonly start: string
  readonly stream: 'node' | 'cluster'
  readonly clock: Clock
  /** Milliseconds since 1970. */
  readonly wallTime: () => number
  /** The sequence number for events about the stream itself. */
  sequence(): number
  /** The first events for a new viewer: everything that is known now. */
  initialEvents(): readonly string[]
  /** Called with true when the first viewer comes, and with false some time after the last one has gone. */
  onActiveChange(active: boolean): void
  readonly batchMs?: number
  /** How many events are kept. */
  readonly capacity?: number
  /** How many viewers of each kind are served. */
  readonly maxViewers?: number
  /** The ids of its events begin with this. By default it is `start`, which is right for the node's own feed only. */
  readonly idPrefix?: string
}

const CAPACITY = 4096
/** At most this many viewers of each kind are served. */
export const MAX_VIEWERS = 32
/** New events are batched for this long, so that a thousand a second are a few dozen writes. */
const BATCH_DELAY_MS = 25
/** How often each viewer gets a heartbeat. */
export const HEARTBEAT_MS = 15_000
/** If a viewer reads nothing for this long, its stream ends. If it reconnects, it resumes after its last event. */
export const STALL_TIMEOUT_MS = 60_000
/** A viewer that has watched for longer than this may be evicted for a new one. */
export const EVICTABLE_AFTER_MS = 60_000
/** A viewer that lost its connection misses nothing if it reconnects within this time. */
export const LINGER_MS = 30_000

export interface Subscription {
  /** To be called when the sink has drained. */
  drained(): void
  /** To be called when the viewer is gone. */
  detach(): void
}

/**
 * Sends events to viewers. It keeps the last few thousand in a ring buffer, and a cursor for each viewer. While there
 * are no viewers `active` is false, and no events need to be made.
 */
export class Feed {
  active = false
  readonly #deps: FeedDependencies
  readonly #idPrefix: string
  readonly #ring: RingBuffer<Item>
  readonly #viewers = new Map<Viewer, ViewerKind>()
  #activeFrom = 0
  #isFlushScheduled = false
  #closed = false
  #stopHeartbeats: () => void = () => undefined
  #stopLingering: () => void = () => undefined

  constructor(deps: FeedDependencies) {
    this.#deps = deps
    this.#idPrefix = deps.idPrefix ?? deps.start
    this.#ring = new RingBuffer(deps.capacity ?? CAPACITY)
  }

  /** How many events there have been. */
  get last(): number {
    return this.#ring.last
  }

  get viewers(): number {
    return this.#viewers.size
  }

  push(item: Item): void {
    this.#ring.push(item)
    if (this.#isFlushScheduled || this.#viewers.size === 0) return
    this.#isFlushScheduled = true
    this.#deps.clock.after(this.#deps.batchMs ?? BATCH_DELAY_MS, () => {
      this.#isFlushScheduled = false
      for (const viewer of this.#viewers.keys()) viewer.flush()
    })
  }

  /**
   * Begins to send events to a sink, after the event with the id `after` if that is still kept. Throws CodedError
   * TOO_MANY_VIEWERS or STOPPING.
   */
  attach(sink: Sink, { after = '', kind = 'person' as ViewerKind } = {}): Subscription {
    if (this.#closed) throw new CodedError('STOPPING')
    const count = [...this.#viewers.values()].filter((each) => each === kind).length
    if (count >= (this.#deps.maxViewers ?? MAX_VIEWERS) && !this.#evictOldest(kind)) {
      throw new CodedError('TOO_MANY_VIEWERS', `there are ${count}`)
    }
    const from = this.#resume(after)
    const viewer = this.#viewer(sink, from.after)
    this.#viewers.set(viewer, kind)
    this.#activate()
    const { resumed, missed } = from
    const { stream } = this.#deps
    try {
      viewer.open([
        this.#serialize({ kind: 'hello', stream, resumed, missed }),
        ...this.#deps.initialEvents(),
      ])
      viewer.flush()
    } catch (error) {
      this.#detach(viewer)
      throw error
    }
    return { drained: () => viewer.drained(), detach: () => this.#detach(viewer) }
  }

  /** Ends all streams, and accepts no more viewers. */
  close(): void {
    this.#closed = true
    for (const viewer of [...this.#viewers.keys()]) {
      viewer.end()
      this.#detach(viewer)
    }
    this.#stopLingering()
    this.#deactivate()
  }

  /**
   * Evicts the oldest viewer. Some programs open a stream and never read it, but the operating system buffers minutes
   * of events for them, so they look like all others. When a page loses its stream, it reconnects at once and resumes
   * after its last event. A program that does not read does not reconnect.
   */
  #evictOldest(kind: ViewerKind): boolean {
    for (const [viewer, itsKind] of this.#viewers) {
      if (itsKind !== kind || viewer.ageMs < EVICTABLE_AFTER_MS || !viewer.canAbort) continue
      viewer.end()
      this.#detach(viewer)
      return true
    }
    return false
  }

  #viewer(sink: Sink, after: number): Viewer {
    const { clock } = this.#deps
    return new Viewer({
      ring: this.#ring,
      sink,
      clock,
      after,
      idOf: (number) => `${this.#idPrefix}-${number}`,
      droppedText: (count) => this.#serialize({ kind: 'dropped', count }),
    })
  }

  #serialize(event: StreamEvent): string {
    const { node, start, wallTime } = this.#deps
    return serializeEvent({ node, start, sequence: this.#deps.sequence(), time: wallTime() }, event)
  }

  #resume(id: string): {
    after: number
    resumed: 'fresh' | 'continued' | 'restarted'
    missed: number | null
  } {
    const { last, first } = this.#ring
    if (id === '') return { after: last, resumed: 'fresh', missed: 0 }
    const [, start, number = ''] = /^([0-9a-z]{1,32})-(\d{1,15})$/.exec(id) ?? []
    const after = Number(number)
    if (start !== this.#idPrefix || after > last) {
      return { after: last, resumed: 'restarted', missed: null }
    }
    // While there were no viewers, events were not counted.
    const known = this.active && after >= this.#activeFrom
    const from = Math.max(after, first - 1)
    return { after: from, resumed: 'continued', missed: known ? from - after : null }
  }

  #activate(): void {
    this.#stopLingering()
    this.#stopLingering = () => undefined
    if (this.active) return
    this.active = true
    this.#activeFrom = this.#ring.last
    this.#stopHeartbeats = this.#deps.clock.every(HEARTBEAT_MS, () => this.#heartbeat())
    this.#deps.onActiveChange(true)
  }

  #detach(viewer: Viewer): void {
    if (!this.#viewers.delete(viewer) || this.#viewers.size > 0) return
    this.#stopLingering = this.#deps.clock.after(LINGER_MS, () => this.#deactivate())
  }

  #deactivate(): void {
    if (!this.active) return
    this.active = false
    this.#stopHeartbeats()
    this.#ring.clear()
    this.#deps.onActiveChange(false)
  }

  #heartbeat(): void {
    for (const viewer of [...this.#viewers.keys()]) {
      if (viewer.stalledForMs < STALL_TIMEOUT_MS) viewer.heartbeat()
      else if (viewer.canAbort) {
        viewer.abort()
        this.#detach(viewer)
      }
    }
  }
}
