import { truncate } from '../../../common/event-stream/event.ts'
import type { Subject } from '../../../common/sequence/trace.ts'
import { Sampler } from '../../../common/traces/sampler.ts'
import type { TraceStore } from '../../../common/traces/store.ts'
import { entryKey, messageEnd, type RaftTraceBody } from '../../diagram/events.ts'
import {
  type AppendEntries,
  type AppendEntriesResponse,
  type Entry,
  type LogIndex,
  type LogPosition,
  type Message,
  NOOP,
  type NodeId,
} from '../../raft/messages.ts'
import type { RaftEvent, RequestId, RequestResult, Save } from '../../raft/ready.ts'
import { INTERNAL_KINDS } from '../../shell/entry-kinds.ts'
import type { Observer } from '../../shell/observer.ts'
import { textOf } from '../wire/queue-command.ts'

/** An entry is followed for so long after it was applied here, because slower nodes still acknowledge it. */
const LINGER_MS = 1000
/** At most so many entries are followed at a time. */
const MAX_FOLLOWED = 64

/** An entry whose events are kept. */
interface Followed extends LogPosition {
  /** The first entry of a leader belongs to its election. */
  readonly subject: Subject
  readonly key: string
  /** The peers with which the entry is acknowledged, in either direction. */
  readonly acknowledged: Set<NodeId>
  /** It is in this node's log. An entry that has only arrived may have been rejected. */
  isHeld: boolean
  /** Later messages are not kept. Null: it is not applied yet. */
  endsAt: number | null
}

/** An AppendEntries with such entries. */
interface Request {
  readonly sequence: number
  readonly carried: readonly Followed[]
}

/** Keeps what happens to entries: to all at a person's pace, and to a sample under load. */
export class EntryTracer implements Observer {
  readonly #store: TraceStore<RaftTraceBody>
  readonly #sampler = new Sampler()
  /** In the order of their indexes. */
  #followed: Followed[] = []
  /** For each peer, the requests in either direction that have no response yet. */
  readonly #unanswered = new Map<NodeId, Request[]>()
  /** The traced calls that the core has not answered yet. */
  readonly #proposed = new Map<RequestId, string>()
  #commitIndex: LogIndex = 0
  #lastApplied: LogIndex = 0
  /** Called when a traced call has become an entry. */
  onAppended: (call: string, position: LogPosition) => void = () => undefined

  constructor(store: TraceStore<RaftTraceBody>) {
    this.#store = store
  }

  proposed(call: string, requestId: RequestId): void {
    // The core never hears of a request that is refused before, because the node is overloaded.
    const [oldest = 0] = this.#proposed.keys()
    if (this.#proposed.size >= MAX_FOLLOWED) this.#proposed.delete(oldest)
    this.#proposed.set(requestId, call)
  }

  appended(entries: readonly Entry[], answers: readonly RequestResult[]): void {
    const calls = new Map<LogIndex, string>()
    for (const answer of this.#proposed.size === 0 ? [] : answers) {
      const call = this.#proposed.get(answer.requestId)
      this.#proposed.delete(answer.requestId)
      if (call !== undefined && answer.kind === 'accepted') calls.set(answer.index, call)
    }
    const now = this.#store.wallTime()
    for (const entry of entries) {
      const { index, term, command } = entry
      const call = calls.get(index)
      if (!this.#samples(entry, now) && call === undefined) continue
      const followed = this.#follow(entry)
      followed.isHeld = true
      this.#keep([followed], { kind: 'appended', index, term, command, ...(call && { call }) })
      if (call !== undefined) this.onAppended(call, { index, term })
    }
  }

  sent(message: Message): void {
    if (message.type === 'AppendEntries') this.#request('sent', message, message.to)
    else if (message.type === 'AppendEntriesResponse') this.#response('sent', message, message.to)
  }

  received(message: Message): void {
    if (message.type === 'AppendEntriesResponse') this.#response('received', message, message.from)
    if (message.type !== 'AppendEntries' || message.entries.length === 0) return
    const now = this.#store.wallTime()
    for (const entry of message.entries) {
      if (entry.index > this.#lastApplied && this.#samples(entry, now)) this.#follow(entry)
    }
    this.#request('received', message, message.from)
  }

  saved(saves: readonly Save[]): void {
    for (const followed of saves.flatMap(({ entries }) => this.#among(entries))) {
      followed.isHeld = true
      this.#keep([followed], { kind: 'stored', index: followed.index, term: followed.term })
    }
  }

  event(event: RaftEvent): void {
    if (event.kind === 'committed') {
      for (const followed of this.#from(this.#commitIndex + 1)) {
        if (followed.index > event.index) break
        if (followed.isHeld && event.storedOn !== undefined) this.#keep([followed], event)
      }
      this.#commitIndex = event.index
    } else if (event.kind === 'truncated') {
      this.#drop(({ index, isHeld }) => isHeld && index >= event.from, event)
    } else if (event.kind === 'snapshotInstalled') {
      this.#drop(({ index, endsAt }) => endsAt === null && index <= event.index, event)
    }
  }

  applied({ index, term, command, data }: Entry): void {
    this.#lastApplied = index
    for (const followed of this.#from(index)) {
      if (followed.index !== index) break
      followed.endsAt = this.#store.wallTime() + LINGER_MS
      if (followed.term !== term || followed.subject !== 'write') continue
      const text = truncate(textOf(command, data))
      this.#keep([followed], { kind: 'applied', index, term, command, text })
    }
  }

  #samples(entry: Entry, now: number): boolean {
    if (INTERNAL_KINDS.has(entry.command)) return entry.command === NOOP
    return this.#sampler.keeps(entry.data, now)
  }

  #follow({ index, term, command }: Entry): Followed {
    const known = this.#from(index).find((each) => each.index === index && each.term === term)
    if (known !== undefined) return known
    const isFirst = command === NOOP
    const followed: Followed = {
      index,
      term,
      subject: isFirst ? 'election' : 'write',
      key: isFirst ? String(term) : entryKey({ index, term }),
      acknowledged: new Set(),
      isHeld: false,
      endsAt: null,
    }
    const oldest = this.#followed.length >= MAX_FOLLOWED ? this.#followed.shift() : undefined
    if (oldest !== undefined) oldest.endsAt = Number.NEGATIVE_INFINITY
    this.#followed.splice(this.#placeOf(index), 0, followed)
    return followed
  }

  #request(direction: 'sent' | 'received', message: AppendEntries, peer: NodeId): void {
    const carried = this.#among(message.entries).filter((followed) => this.#isRecent(followed))
    if (carried.length === 0) return
    const unanswered = this.#unanswered.get(peer)?.slice(1 - MAX_FOLLOWED) ?? []
    unanswered.push({ sequence: message.sequence, carried })
    this.#unanswered.set(peer, unanswered)
    this.#keep(carried, messageEnd(direction, message))
  }

  /** It counts if its request had the entry, or if it is the first to acknowledge the entry. */
  #response(direction: 'sent' | 'received', message: AppendEntriesResponse, peer: NodeId): void {
    const unanswered = this.#unanswered.get(peer)
    if (unanswered === undefined) return
    const { success, matchIndex, sequence } = message
    const answered = new Set<Followed>()
    const rest = unanswered.filter((request) => {
      const recent = request.carried.filter((followed) => this.#isRecent(followed))
      for (const followed of recent) {
        const isFirst = success && matchIndex >= followed.index && !followed.acknowledged.has(peer)
        if (isFirst) followed.acknowledged.add(peer)
        if (isFirst || request.sequence === sequence) answered.add(followed)
      }
      return recent.length > 0 && request.sequence !== sequence
    })
    if (rest.length === 0) this.#unanswered.delete(peer)
    else this.#unanswered.set(peer, rest)
    if (answered.size > 0) this.#keep([...answered], messageEnd(direction, message))
  }

  #isRecent({ endsAt }: Followed): boolean {
    return endsAt === null || endsAt >= this.#store.wallTime()
  }

  /** The place of the first one with at least this index. It is usually near the end. */
  #placeOf(index: LogIndex): number {
    return this.#followed.findLastIndex((followed) => followed.index < index) + 1
  }

  #from(index: LogIndex): readonly Followed[] {
    return this.#followed.slice(this.#placeOf(index))
  }

  /** `entries` have no gaps. */
  #among(entries: readonly Entry[]): readonly Followed[] {
    const first = entries[0]?.index
    if (first === undefined) return []
    return this.#from(first).filter(({ index, term }) => entries[index - first]?.term === term)
  }

  /** These entries have left the log. */
  #drop(isGone: (followed: Followed) => boolean, event: RaftEvent): void {
    const gone = this.#followed.filter(isGone)
    this.#keep(gone, event)
    for (const followed of gone) followed.endsAt = Number.NEGATIVE_INFINITY
    this.#followed = this.#followed.filter((followed) => !isGone(followed))
  }

  #keep(entries: readonly Followed[], body: RaftTraceBody): void {
    for (const subject of ['election', 'write'] as const) {
      const keys = entries.filter((each) => each.subject === subject).map(({ key }) => key)
      if (keys.length > 0) this.#store.add(subject, keys, body)
    }
  }
}
