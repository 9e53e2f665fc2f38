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
/** At most so many entries are followed at a time. Each message is compared with each of them. */
const MAX_FOLLOWED = 64

/** An entry whose events are kept. */
interface Followed extends LogPosition {
  /** The first entry of a leader belongs to its election. */
  readonly subject: Subject
  readonly key: string
  /** For each peer, the numbers of the requests with this entry that have no response yet. */
  readonly asked: Map<NodeId, number[]>
  /** The peers with which the entry is acknowledged, in either direction. */
  readonly acknowledged: Set<NodeId>
  /** It is in this node's log. An entry that has only arrived may have been rejected. */
  isHeld: boolean
  isCommitted: boolean
  appliedAt: number | null
}

/** Keeps what happens to entries: to all at a person's pace, and to a sample under load. */
export class EntryTracer implements Observer {
  readonly #store: TraceStore<RaftTraceBody>
  readonly #sampler = new Sampler()
  #followed: Followed[] = []
  /** The traced calls that the core has not answered yet. */
  readonly #proposed = new Map<RequestId, string>()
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
    for (const followed of this.#followed) {
      if (!saves.some(({ entries }) => holds(entries, followed))) continue
      followed.isHeld = true
      this.#keep([followed], { kind: 'stored', index: followed.index, term: followed.term })
    }
  }

  event(event: RaftEvent): void {
    if (event.kind === 'committed') {
      for (const followed of this.#followed) {
        if (followed.isCommitted || followed.index > event.index) continue
        followed.isCommitted = true
        if (followed.isHeld && event.storedOn !== undefined) this.#keep([followed], event)
      }
    } else if (event.kind === 'truncated') {
      this.#drop(({ index, isHeld }) => isHeld && index >= event.from, event)
    } else if (event.kind === 'snapshotInstalled') {
      this.#drop(({ index, appliedAt }) => appliedAt === null && index <= event.index, event)
    }
  }

  applied({ index, term, command, data }: Entry): void {
    this.#lastApplied = index
    for (const followed of this.#followed) {
      if (followed.index !== index) continue
      followed.appliedAt = this.#store.wallTime()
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
    const known = this.#followed.find((each) => each.index === index && each.term === term)
    if (known !== undefined) return known
    const isFirst = command === NOOP
    const followed: Followed = {
      index,
      term,
      subject: isFirst ? 'election' : 'write',
      key: isFirst ? String(term) : entryKey({ index, term }),
      asked: new Map(),
      acknowledged: new Set(),
      isHeld: false,
      isCommitted: false,
      appliedAt: null,
    }
    this.#followed = [...this.#followed.slice(1 - MAX_FOLLOWED), followed]
    return followed
  }

  #request(direction: 'sent' | 'received', message: AppendEntries, peer: NodeId): void {
    this.#forgetApplied()
    const carried = this.#followed.filter((followed) => holds(message.entries, followed))
    if (carried.length === 0) return
    for (const { asked } of carried) {
      asked.set(peer, [...(asked.get(peer) ?? []).slice(-8), message.sequence])
    }
    this.#keep(carried, messageEnd(direction, message))
  }

  /** It counts if its request had the entry, or if it is the first to acknowledge the entry. */
  #response(direction: 'sent' | 'received', message: AppendEntriesResponse, peer: NodeId): void {
    const { success, matchIndex, sequence } = message
    const answered = this.#followed.filter(({ index, asked, acknowledged }) => {
      const isFirst = success && matchIndex >= index && asked.has(peer) && !acknowledged.has(peer)
      if (isFirst) acknowledged.add(peer)
      return isFirst || asked.get(peer)?.includes(sequence)
    })
    if (answered.length > 0) this.#keep(answered, messageEnd(direction, message))
  }

  #forgetApplied(): void {
    if (this.#followed.length === 0) return
    const before = this.#store.wallTime() - LINGER_MS
    this.#followed = this.#followed.filter(({ appliedAt }) => (appliedAt ?? before) >= before)
  }

  /** These entries have left the log. */
  #drop(isGone: (followed: Followed) => boolean, event: RaftEvent): void {
    this.#keep(this.#followed.filter(isGone), event)
    this.#followed = this.#followed.filter((followed) => !isGone(followed))
  }

  #keep(entries: readonly Followed[], body: RaftTraceBody): void {
    for (const subject of ['election', 'write'] as const) {
      const keys = entries.filter((each) => each.subject === subject).map(({ key }) => key)
      if (keys.length > 0) this.#store.add(subject, keys, body)
    }
  }
}

/** `entries` have no gaps. */
function holds(entries: readonly Entry[], { index, term }: LogPosition): boolean {
  const place = index - (entries[0]?.index ?? 0)
  return place >= 0 && place < entries.length && entries[place]?.term === term
}
