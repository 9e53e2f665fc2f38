import type { AnyEvent } from '../../../common/web/model/stream-reader.ts'

/** Something that gets a line in the list "What happened": a retained event, or an event about the stream itself. */
export interface TimelineEvent {
  /** Identifies the event, so that a duplicate does not get a second line. */
  readonly key: string
  readonly node: string
  readonly time: number
  readonly sequence: number
  readonly event: AnyEvent
  /** For a change of role: the role that the node had taken before, if that is known. */
  readonly roleBefore: unknown
}

export const MAX_HISTORY_EVENTS = 2000

/** The list "What happened", in order of time. If it is full, the oldest lines are dropped and counted. */
export class EventHistory {
  #list: TimelineEvent[] = []
  readonly #keys = new Set<string>()
  #forgotten = 0
  /** The keys of dropped events, so that a new stream does not add them again. */
  readonly #gone = new Set<string>()

  get list(): readonly TimelineEvent[] {
    return this.#list
  }

  get forgotten(): number {
    return this.#forgotten
  }

  add(event: AnyEvent): void {
    const { node, start, sequence, time, kind } = event
    const key = `${node} ${start} ${sequence} ${kind} ${String(event['peer'] ?? '')}`
    if (this.#keys.has(key) || this.#gone.has(key)) return
    this.#keys.add(key)
    let index = this.#list.length
    while (index > 0 && (this.#list[index - 1]?.time ?? 0) > time) index -= 1
    const isEarlierRole = (each: TimelineEvent, at: number) =>
      at < index && each.node === node && each.event.kind === kind
    const before = kind === 'roleChanged' ? this.#list.findLast(isEarlierRole) : undefined
    this.#list.splice(index, 0, {
      key,
      node,
      time,
      sequence,
      event,
      roleBefore: before?.event['role'],
    })
    if (this.#list.length > MAX_HISTORY_EVENTS) this.#forget()
  }

  #forget(): void {
    const oldest = this.#list.shift()
    if (oldest === undefined) return
    this.#forgotten += 1
    this.#keys.delete(oldest.key)
    this.#gone.add(oldest.key)
    const [first = ''] = this.#gone
    if (this.#gone.size > MAX_HISTORY_EVENTS) this.#gone.delete(first)
  }
}
