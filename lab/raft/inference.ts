import type { Part } from '../../common/recording/format.ts'
import type { NodeId, Term } from '../../music-raft/raft/messages.ts'
import type { RaftStart, RecordedInput } from '../../music-raft/shell/recording/recorded.ts'
import { type Asked, RequestWords } from './requests.ts'

/** What a message tells about its sender, whose own part is missing from the recording. */
export type Inference = { readonly kind: 'inference'; readonly id: NodeId } & (
  | { readonly what: 'leads' | 'follows'; readonly term: Term }
  | { readonly what: 'took' | 'committed'; readonly asked: Asked }
  /** This is its last message, or the last one for a long time. */
  | { readonly what: 'silent'; readonly wasLeader: boolean }
)

type Receipt = Extract<RecordedInput, { kind: 'receive' }>

interface Heard {
  readonly at: number
  readonly input: Receipt
}

/** A node counts as silent after this many heartbeat intervals. Followers send nothing until an election begins. */
const SILENT_HEARTBEATS = { leader: 1.5, follower: 5 } as const

/** What the recorded nodes have heard from the others, by the input that brought it. */
export function inferencesOf(
  parts: readonly Part<RaftStart, unknown, RecordedInput>[],
): ReadonlyMap<RecordedInput, Inference[]> {
  const recorded = new Set(parts.map(({ start }) => start.options.id))
  const bySender = new Map<NodeId, Heard[]>()
  let end = 0
  for (const { turns, wallTime, now } of parts) {
    for (const [time, inputs] of turns) {
      const at = wallTime + time - now
      end = Math.max(end, at)
      for (const input of inputs) {
        // The shell makes the messages with the number 0 itself.
        if (input.kind !== 'receive' || input.message.sequence === 0) continue
        const { from } = input.message
        if (recorded.has(from)) continue
        const heard = bySender.get(from) ?? []
        bySender.set(from, heard)
        heard.push({ at, input })
      }
    }
  }
  const { tickMs = 100, options } = parts[0]?.start ?? {}
  const heartbeatMs = tickMs * (options?.heartbeatTicks ?? 10)
  const all = new Map<RecordedInput, Inference[]>()
  for (const [id, heard] of bySender) {
    heard.sort((a, b) => a.at - b.at)
    const sender = new Sender(id)
    for (const [index, { at, input }] of heard.entries()) {
      const silence = ((heard[index + 1]?.at ?? end) - at) / heartbeatMs
      const news = sender.sent(input.message, silence)
      if (news.length > 0) all.set(input, news)
    }
  }
  return all
}

/** What is known of one node without a part. */
class Sender {
  readonly #about: { readonly kind: 'inference'; readonly id: NodeId }
  #role: 'leads' | 'follows' | null = null
  #term: Term = 0
  #lastIndex = 0
  #uncommitted: { readonly index: number; readonly asked: Asked }[] = []
  readonly #words = new RequestWords()

  constructor(id: NodeId) {
    this.#about = { kind: 'inference', id }
  }

  /** What is new in this message. `silence`: how many heartbeat intervals pass until the next one. */
  sent(message: Receipt['message'], silence: number): Inference[] {
    const news: Inference[] = []
    if (message.type === 'AppendEntries') {
      news.push(...this.#becomes('leads', message.term), ...this.#requestsIn(message))
    } else if (message.type === 'AppendEntriesResponse') {
      news.push(...this.#becomes('follows', message.term))
    }
    const wasLeader = this.#role === 'leads'
    if (this.#role !== null && silence > SILENT_HEARTBEATS[wasLeader ? 'leader' : 'follower']) {
      news.push({ ...this.#about, what: 'silent', wasLeader })
      this.#role = null
    }
    return news
  }

  #becomes(role: 'leads' | 'follows', term: Term): Inference[] {
    if (term < this.#term || (term === this.#term && role === this.#role)) return []
    if (term > this.#term) {
      this.#lastIndex = 0
      this.#uncommitted = []
    }
    this.#role = role
    this.#term = term
    return [{ ...this.#about, what: role, term }]
  }

  #requestsIn(message: Extract<Receipt['message'], { type: 'AppendEntries' }>): Inference[] {
    const news: Inference[] = []
    for (const entry of message.entries) {
      if (entry.term !== this.#term || entry.index <= this.#lastIndex) continue
      this.#lastIndex = entry.index
      const asked = this.#words.of(entry)
      if (asked === null) continue
      this.#uncommitted.push({ index: entry.index, asked })
      news.push({ ...this.#about, what: 'took', asked })
    }
    const isCommitted = ({ index }: { readonly index: number }) => index <= message.leaderCommit
    for (const { asked } of this.#uncommitted.filter(isCommitted)) {
      news.push({ ...this.#about, what: 'committed', asked })
    }
    this.#uncommitted = this.#uncommitted.filter((each) => !isCommitted(each))
    return news
  }
}

/** Passes what was inferred from a recording on while it is replayed, and remembers the last role of each node. */
export class Witness {
  readonly #inferences: ReadonlyMap<RecordedInput, readonly Inference[]>
  readonly #roles = new Map<NodeId, { readonly role: 'leader' | 'follower'; readonly term: Term }>()

  constructor(inferences: ReadonlyMap<RecordedInput, readonly Inference[]>) {
    this.#inferences = inferences
  }

  /** What this input tells about a node without a part. */
  hears(input: RecordedInput): readonly Inference[] {
    const news = this.#inferences.get(input) ?? []
    for (const each of news) {
      if (each.what === 'silent') this.#roles.delete(each.id)
      if (!('term' in each)) continue
      this.#roles.set(each.id, {
        role: each.what === 'leads' ? 'leader' : 'follower',
        term: each.term,
      })
    }
    return news
  }

  /** Undefined if the node has a part, or if nobody hears from it. */
  roleOf(id: NodeId) {
    return this.#roles.get(id)
  }
}
