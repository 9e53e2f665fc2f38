import { randomBytes } from 'node:crypto'
import { type Clock, systemClock } from '../clock.ts'
import { type PeerEvent, serializeEvent } from './event.ts'
import { Feed } from './feed.ts'
import type { Item } from './viewer.ts'

/** The state of a node at one moment. */
export type StateEvent<S> =
  /** The first state in a stream. `story` holds the retained events so far, oldest first. */
  | { readonly kind: 'snapshot'; readonly state: S; readonly story: readonly unknown[] }
  /** Sent soon after other events, and every second. It also serves as a heartbeat. */
  | { readonly kind: 'status'; readonly state: S }

export interface EventLogDependencies<S> {
  readonly node: string
  /** The state of this process now. */
  state(): S
  readonly clock?: Clock
  readonly wallTime?: () => number
  readonly start?: string
  readonly capacity?: number
}

/** This many events are retained for viewers that come later. */
export const MAX_RETAINED = 256
const STATUS_MS = 1000
/** After an event the new state follows this soon, so that nobody has to work it out from the events. */
const STATUS_AFTER_EVENT_MS = 100

/** The events of this process. */
export class EventLog<E extends { readonly kind: string }, S> {
  readonly node: string
  readonly start: string
  readonly feed: Feed
  readonly #deps: EventLogDependencies<S>
  readonly #clock: Clock
  readonly #wallTime: () => number
  readonly #retained: LazyEvent[] = []
  #sequence = 0
  #isDirty = false
  #stopStatus: () => void = () => undefined

  constructor(deps: EventLogDependencies<S>) {
    const { node, clock = systemClock, wallTime = Date.now, capacity } = deps
    this.#deps = deps
    this.node = node
    this.start = deps.start ?? randomBytes(6).toString('hex')
    this.#clock = clock
    this.#wallTime = wallTime
    this.feed = new Feed({
      node,
      start: this.start,
      stream: 'node',
      clock,
      wallTime,
      sequence: () => this.sequence,
      initialEvents: () => [this.snapshotText()],
      onActiveChange: (active) => this.#onActiveChange(active),
      ...(capacity === undefined ? {} : { capacity }),
    })
  }

  /** Whether there are viewers. Frequent events should only be made if there are. */
  get active(): boolean {
    return this.feed.active
  }

  /** The number of the last event; 0 before the first. */
  get sequence(): number {
    return this.#sequence
  }

  emit(event: E | PeerEvent | StateEvent<S>): void {
    if (this.feed.active) this.#push(this.#record(event))
  }

  /** Emits a retained event. Viewers that come later get it as well. */
  emitRetained(event: E): void {
    const recorded = this.#record(event)
    this.#retained.push(recorded)
    if (this.#retained.length > MAX_RETAINED) this.#retained.shift()
    if (this.feed.active) this.#push(recorded)
  }

  /** The `snapshot` event: the state after the last event, and the retained events so far. */
  snapshotText(): string {
    const story = this.#retained.map(({ value }) => value)
    return this.textOf({ kind: 'snapshot', state: this.#deps.state(), story })
  }

  /** The text of an event with the current time. It gets no sequence number of its own. */
  textOf(event: PeerEvent | StateEvent<S>): string {
    const { node, start, sequence } = this
    return serializeEvent({ node, start, sequence, time: this.#wallTime() }, event)
  }

  close(): void {
    this.feed.close()
  }

  #record(event: { readonly kind: string }): LazyEvent {
    this.#sequence += 1
    const { node, start } = this
    return new LazyEvent({ node, start, sequence: this.#sequence, time: this.#wallTime() }, event)
  }

  #push(recorded: LazyEvent): void {
    this.feed.push(recorded)
    if (this.#isDirty) return
    this.#isDirty = true
    this.#scheduleStatus(STATUS_AFTER_EVENT_MS)
  }

  #onActiveChange(active: boolean): void {
    if (active) this.#scheduleStatus(STATUS_MS)
    else this.#stopStatus()
  }

  #scheduleStatus(ms: number): void {
    this.#stopStatus()
    this.#stopStatus = this.#clock.after(ms, () => {
      this.#isDirty = false
      const status: StateEvent<S> = { kind: 'status', state: this.#deps.state() }
      this.feed.push(this.#record(status))
      this.#scheduleStatus(STATUS_MS)
    })
  }
}

type Header = { node: string; start: string; sequence: number; time: number }

/** An event whose JSON is serialized only when a viewer needs it, and only once. */
class LazyEvent implements Item {
  readonly #head: Header
  readonly #event: { readonly kind: string }
  #text: string | null = null

  constructor(head: Header, event: { readonly kind: string }) {
    this.#head = head
    this.#event = event
  }

  get value(): unknown {
    return { ...this.#head, ...this.#event }
  }

  get text(): string {
    this.#text ??= serializeEvent(this.#head, this.#event)
    return this.#text
  }
}
