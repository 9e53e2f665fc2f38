import type { FaultEvent, KeptRecord, Subject, TraceHead } from '../sequence/trace.ts'

/** What one node answers when it is asked for its events. Times are by its own clock. */
export interface Part<Event extends TraceHead = TraceHead> {
  readonly node: string
  readonly startedAt: number
  readonly now: number
  readonly records: readonly KeptRecord<Event>[]
  readonly faults: readonly (TraceHead & FaultEvent)[]
}

export interface TraceStoreOptions {
  readonly node: string
  readonly wallTime?: () => number
  /** The faults that this node knows of. Those without a `node` were injected into itself. */
  readonly faults?: () => readonly (FaultEvent & {
    readonly node?: string
    readonly time: number
  })[]
}

/**
 * So many records are kept. Each subject has its own, so that writes push out no election. An election has one for each
 * of its terms, and a write one for its call and one for its entry.
 */
export const MAX_RECORDS: Readonly<Record<Subject, number>> = {
  election: 64,
  write: 128,
  transaction: 64,
}
/** Of a record with more than twice so many events, the first and the last so many are kept. */
export const EVENTS_AT_EACH_END = 100
/** The oldest records are left out of an answer that would be longer. */
const MAX_JSON_BYTES = 3 * 1024 * 1024

/** Few events are ever read, so they are put together only then. */
interface Stamped<Body> {
  readonly sequence: number
  readonly time: number
  readonly body: Body
}

/** The events of a node about its latest elections, writes and transactions. They are in memory only. */
export class TraceStore<Body extends { readonly kind: string }> {
  readonly node: string
  readonly wallTime: () => number
  readonly #startedAt: number
  readonly #faults: NonNullable<TraceStoreOptions['faults']>
  readonly #records: Readonly<Record<Subject, Map<string, BoundedRecord<Body>>>> = {
    election: new Map(),
    write: new Map(),
    transaction: new Map(),
  }
  #sequence = 0

  constructor({ node, wallTime = Date.now, faults = () => [] }: TraceStoreOptions) {
    this.node = node
    this.wallTime = wallTime
    this.#startedAt = wallTime()
    this.#faults = faults
  }

  has(subject: Subject, key: string): boolean {
    return this.#records[subject].has(key)
  }

  /** Adds what has just happened to the records with these keys. A new record pushes out the oldest. */
  add(subject: Subject, keys: readonly string[], body: Body): void {
    this.#sequence += 1
    const event = { sequence: this.#sequence, time: this.wallTime(), body }
    const records = this.#records[subject]
    for (const key of keys) {
      const record = records.get(key) ?? new BoundedRecord<Body>()
      records.set(key, record)
      record.add(event)
      if (records.size > MAX_RECORDS[subject]) records.delete(records.keys().next().value ?? '')
    }
  }

  /** Null: only the faults. */
  read(subject: Subject | null): Part<TraceHead & Body> {
    const { node } = this
    const records = subject === null ? [] : [...this.#records[subject]]
    return {
      node,
      startedAt: this.#startedAt,
      now: this.wallTime(),
      records: records.map(([key, record]) => ({ key, events: record.eventsAt(node) })),
      faults: this.#faults().map((fault) => ({ node, ...fault })),
    }
  }

  /** The same as JSON that fits into one message. */
  json(subject: Subject | null): string {
    const part = this.read(subject)
    for (let { records } = part; ; records = records.slice(Math.ceil(records.length / 4))) {
      const json = JSON.stringify({ ...part, records })
      if (Buffer.byteLength(json) <= MAX_JSON_BYTES || records.length === 0) return json
    }
  }
}

/** A node that is cut off, or in doubt, tries again for ever. Then the middle of its record is only counted. */
class BoundedRecord<Body> {
  readonly #events: Stamped<Body>[] = []
  #gap: Stamped<{ readonly kind: 'gap'; count: number }> | null = null

  add(event: Stamped<Body>): void {
    this.#events.push(event)
    if (this.#events.length <= 2 * EVENTS_AT_EACH_END) return
    for (const { sequence, time } of this.#events.splice(EVENTS_AT_EACH_END, 1)) {
      this.#gap ??= { sequence, time, body: { kind: 'gap', count: 0 } }
      this.#gap.body.count += 1
    }
  }

  eventsAt(node: string): KeptRecord<TraceHead & Body>['events'] {
    const whole = <Kind>({ sequence, time, body }: Stamped<Kind>) => ({
      node,
      sequence,
      time,
      ...body,
    })
    const events: KeptRecord<TraceHead & Body>['events'] = this.#events.map(whole)
    return this.#gap === null ? events : events.toSpliced(EVENTS_AT_EACH_END, 0, whole(this.#gap))
  }
}
