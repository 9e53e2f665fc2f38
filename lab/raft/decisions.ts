import type {
  AppendEntries,
  AppendEntriesResponse,
  LogIndex,
  LogPosition,
  NodeId,
  RequestVote,
  Term,
} from '../../music-raft/raft/messages.ts'
import type { RaftNode } from '../../music-raft/raft/node.ts'
import { quorum } from '../../music-raft/raft/quorum.ts'
import type { Input, RaftEvent, Ready, VoteReason } from '../../music-raft/raft/ready.ts'
import type { Status } from '../../music-raft/raft/status.ts'
import { type Cell, cellOf } from './songs.ts'

/** What a node knew just before a request arrived. */
export interface Before {
  readonly term: Term
  readonly votedFor: NodeId | null
  readonly leaderId: NodeId | null
  readonly firstIndex: LogIndex
  readonly last: LogPosition
  readonly recovering: boolean
}

export interface VoteDecided {
  readonly kind: 'voteDecided'
  readonly request: RequestVote
  readonly before: Before
  readonly granted: boolean
  readonly reason: VoteReason
}

/** Heartbeats that are accepted have no such event. */
export interface AppendDecided {
  readonly kind: 'appendDecided'
  readonly request: AppendEntries
  readonly before: Before
  /** The term of its own entry at prevLogIndex. Null: it had none. */
  readonly heldTerm: Term | null
  readonly success: boolean
}

/** A follower has deleted its entries from `index` on. */
export interface Replaced {
  readonly kind: 'replaced'
  readonly index: LogIndex
  readonly heldTerm: Term
  readonly leaderTerm: Term
}

/** A leader has lowered the nextIndex of a follower. */
export interface BackedUp {
  readonly kind: 'backedUp'
  readonly response: AppendEntriesResponse
  readonly from: LogIndex
  readonly to: LogIndex
}

/** A leader has learned of one more disk that holds an uncommitted entry. */
export interface Counted {
  readonly kind: 'counted'
  readonly entry: Cell
  readonly currentTerm: Term
  /** The voters that have the entry on disk, as far as the leader knows. */
  readonly holders: readonly NodeId[]
  readonly voters: number
  readonly quorum: number
  readonly commitIndexBefore: LogIndex
  readonly committed: boolean
}

/** A follower has raised its commitIndex to the index of `entry`. */
export interface CommitLearned {
  readonly kind: 'commitLearned'
  readonly entry: Cell
  readonly leaderCommit: LogIndex
  readonly commitIndexBefore: LogIndex
}

/** A verdict of the core, with the values that it compared. */
export type Decision = VoteDecided | AppendDecided | Replaced | BackedUp | Counted | CommitLearned

interface OpenAppend extends Omit<AppendDecided, 'kind' | 'success'> {
  /** The entries of the request at whose index the node held an entry already. */
  readonly overlaps: readonly Omit<Replaced, 'kind'>[]
}

/**
 * Watches a core decide. The operands are read from its state, and each verdict from its response or its commitIndex.
 * No rule of Raft is applied here, so a core with a bug is shown as it behaves.
 */
export class DecisionWatcher {
  readonly #node: RaftNode
  readonly #emit: (decision: Decision) => void
  /** The requests whose responses are in the next Ready. */
  #votes: Pick<VoteDecided, 'request' | 'before'>[] = []
  #appends: OpenAppend[] = []
  /** Told after the responses, because it follows from accepting the request. */
  #learned: CommitLearned[] = []

  constructor(node: RaftNode, emit: (decision: Decision) => void) {
    this.#node = node
    this.#emit = emit
  }

  /** Gives the input to the core. */
  step(input: Input): void {
    const node = this.#node
    if (input.kind !== 'receive' && input.kind !== 'saved') return node.step(input)
    const message = input.kind === 'receive' ? input.message : null
    const old = node.status()
    if (message?.type === 'RequestVote') {
      this.#votes.push({ request: message, before: this.#before(old) })
    }
    if (message?.type === 'AppendEntries') this.#noteAppend(message, old)
    node.step(input)
    const now = node.status()
    if (message?.type === 'AppendEntries') this.#noteCommit(message, old, now)
    if (old.role !== 'leader' || now.role !== 'leader') return
    if (message?.type === 'AppendEntriesResponse') this.#watchNextIndex(message, old, now)
    this.#watchCount(old, now)
  }

  /** Call this with each Ready. It holds the verdicts on all requests since the one before. */
  read({ events, sendNow, send }: Ready): void {
    for (const event of events) {
      if (event.kind === 'voteCast') this.#readVote(event)
      if (event.kind === 'truncated') this.#readTruncation(event.from)
    }
    for (const message of [...sendNow, ...send]) {
      if (message.type === 'AppendEntriesResponse') this.#readResponse(message)
    }
    for (const learned of this.#learned) this.#emit(learned)
    this.#votes = []
    this.#appends = []
    this.#learned = []
  }

  #before(status: Status): Before {
    const { currentTerm: term, votedFor, leaderId, firstIndex, lastIndex, recovering } = status
    const last = { index: lastIndex, term: this.#node.log.term(lastIndex) ?? 0 }
    return { term, votedFor, leaderId, firstIndex, last, recovering }
  }

  #noteAppend(request: AppendEntries, status: Status): void {
    const { log } = this.#node
    const overlaps = request.entries.flatMap(({ index, term: leaderTerm }) => {
      const heldTerm = log.term(index)
      return heldTerm === null ? [] : { index, heldTerm, leaderTerm }
    })
    const heldTerm = log.term(request.prevLogIndex)
    this.#appends.push({ request, before: this.#before(status), heldTerm, overlaps })
  }

  #noteCommit({ leaderCommit }: AppendEntries, old: Status, now: Status): void {
    const entry = this.#cell(now.commitIndex)
    if (now.commitIndex <= old.commitIndex || entry === null) return
    const commitIndexBefore = old.commitIndex
    this.#learned.push({ kind: 'commitLearned', entry, leaderCommit, commitIndexBefore })
  }

  #readVote(event: Extract<RaftEvent, { kind: 'voteCast' }>): void {
    const { candidateId, term, preVote, granted, reason } = event
    const open = takeFirst(
      this.#votes,
      ({ request }) =>
        request.from === candidateId && request.term === term && request.preVote === preVote,
    )
    if (open !== undefined) this.#emit({ kind: 'voteDecided', ...open, granted, reason })
  }

  #readTruncation(from: LogIndex): void {
    const all = this.#appends.flatMap(({ overlaps }) => overlaps)
    const there = all.filter(({ index }) => index === from)
    const overlap = there.find(({ heldTerm, leaderTerm }) => heldTerm !== leaderTerm) ?? there[0]
    if (overlap !== undefined) this.#emit({ kind: 'replaced', ...overlap })
  }

  #readResponse({ to, sequence, success }: AppendEntriesResponse): void {
    const open = takeFirst(
      this.#appends,
      ({ request }) => request.from === to && request.sequence === sequence,
    )
    if (open === undefined || (success && open.request.entries.length === 0)) return
    const { request, before, heldTerm } = open
    this.#emit({ kind: 'appendDecided', request, before, heldTerm, success })
  }

  #watchNextIndex(response: AppendEntriesResponse, old: Status, now: Status): void {
    const [from = 0, to = 0] = [old, now].map(
      ({ peers }) => peers.find(({ id }) => id === response.from)?.nextIndex,
    )
    if (!response.success && to < from) this.#emit({ kind: 'backedUp', response, from, to })
  }

  #watchCount(old: Status, now: Status): void {
    const committed = now.commitIndex > old.commitIndex
    const risen = now.peers.find(
      ({ id, matchIndex }) => matchIndex > (old.peers.find((p) => p.id === id)?.matchIndex ?? 0),
    )
    const index = committed ? now.commitIndex : (risen?.matchIndex ?? 0)
    const entry = index > old.commitIndex ? this.#cell(index) : null
    if (entry === null) return
    const voters = now.configuration.voters.map(({ id }) => id)
    this.#emit({
      kind: 'counted',
      entry,
      currentTerm: now.currentTerm,
      holders: voters.filter((id) => countedIndex(now, id) >= index),
      voters: voters.length,
      quorum: quorum(voters.length),
      commitIndexBefore: old.commitIndex,
      committed,
    })
  }

  #cell(index: LogIndex): Cell | null {
    const entry = this.#node.log.entry(index)
    return entry == null ? null : cellOf(entry)
  }
}

/** Up to which index a leader counts the disk of a voter. */
function countedIndex(leader: Status, id: NodeId): LogIndex {
  if (id === leader.id) return leader.savedIndex
  const peer = leader.peers.find((each) => each.id === id)
  return peer === undefined || peer.recovering ? 0 : peer.matchIndex
}

function takeFirst<Item>(items: Item[], matches: (item: Item) => boolean): Item | undefined {
  const index = items.findIndex(matches)
  return index === -1 ? undefined : items.splice(index, 1)[0]
}
