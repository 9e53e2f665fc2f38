import type { Message, NodeId } from '../../music-raft/raft/messages.ts'
import { type Details, type Fact, type FactGroup, fact, lastEvent } from '../run/details.ts'
import { type Flight, sentAt } from '../world/flight.ts'
import type { Name } from '../world/process.ts'
import { isOff, type Moment, type Recording } from '../world/recording.ts'
import { decisionWords } from './decision-words.ts'
import type { LabRaftEvent, RaftTypes, RaftView } from './raft-process.ts'
import { type Cell, cellOf, entryWords } from './songs.ts'
import { nodeWords } from './words.ts'

/* What a click shows of a message and of a node, under the names of Figure 2 of the Raft paper. */

/** So many entries are listed, the last ones. */
const MAX_ENTRIES = 4

export const ROLE_NAMES = {
  leader: 'Leader',
  candidate: 'Candidate',
  preCandidate: 'Pre-candidate',
  follower: 'Follower',
} as const

function entriesWords(cells: readonly Cell[], count: number): string {
  const listed = cells.slice(-MAX_ENTRIES)
  const lines = listed.map((cell) => `${cell.index}: ${entryWords(cell)}, term ${cell.term}`)
  if (count > listed.length) lines.unshift(`${count - listed.length} earlier, then`)
  return lines.length === 0 ? 'none' : lines.join('\n')
}

export function fieldsOf(message: Message): readonly Fact[] {
  const isFuture =
    (message.type === 'RequestVote' && message.preVote) ||
    (message.type === 'RequestVoteResponse' && message.preVote && message.voteGranted)
  const term = fact(
    'term',
    message.term,
    isFuture ? 'the term that would begin' : 'the sender’s term',
  )
  switch (message.type) {
    case 'RequestVote':
      return [
        term,
        fact('candidateId', message.from, 'who asks'),
        fact('lastLogIndex', message.lastLogIndex, 'place of its last entry'),
        fact('lastLogTerm', message.lastLogTerm, 'term of its last entry'),
        ...(message.preVote ? [fact('preVote', true, 'only a trial')] : []),
      ]
    case 'RequestVoteResponse':
      return [
        term,
        fact('voteGranted', message.voteGranted),
        ...(message.preVote ? [fact('preVote', true, 'only a trial')] : []),
      ]
    case 'AppendEntries': {
      const { entries } = message
      return [
        term,
        fact('leaderId', message.from, 'who leads'),
        fact('prevLogIndex', message.prevLogIndex, 'place before the new entries'),
        fact('prevLogTerm', message.prevLogTerm, 'term of the entry there'),
        fact('entries', entriesWords(entries.slice(-MAX_ENTRIES).map(cellOf), entries.length)),
        fact('leaderCommit', message.leaderCommit, 'committed up to here'),
      ]
    }
    case 'AppendEntriesResponse': {
      const common = [term, fact('success', message.success)]
      if (message.success) {
        return [...common, fact('matchIndex', message.matchIndex, 'same log up to here')]
      }
      if (message.conflictIndex === 0) return common
      return [
        ...common,
        fact('conflictIndex', message.conflictIndex, 'where to try next'),
        fact('conflictTerm', message.conflictTerm, 'its term at prevLogIndex; 0: no entry'),
      ]
    }
    case 'InstallSnapshot':
      return [
        term,
        fact('leaderId', message.from, 'who leads'),
        fact(
          'lastIncludedIndex',
          message.snapshot.lastIncludedIndex,
          'replaces the log up to here',
        ),
        fact('lastIncludedTerm', message.snapshot.lastIncludedTerm, 'term of the entry there'),
      ]
    case 'InstallSnapshotResponse':
      return [
        term,
        fact('lastIncludedIndex', message.lastIncludedIndex),
        fact('installed', message.installed),
      ]
    case 'ReadIndexResponse':
      return [
        term,
        fact('success', message.success),
        fact('readIndex', message.readIndex, 'apply up to here, then read'),
      ]
    case 'TimeoutNow':
    case 'ReadIndex':
      return [term]
  }
}

/** A response also shows the comparison that made it. */
export function messageDetails(flight: Flight<Message>, recording: Recording<RaftTypes>): Details {
  const { from, to, message } = flight
  const title = `${nodeWords(from)} to ${nodeWords(to).toLowerCase()}`
  const found = lastEvent(recording, from, sentAt(flight), (event) => isAnswered(event, message))
  return {
    groups: [{ title, facts: fieldsOf(message) }],
    decision: wordsFor(from, found, recording),
  }
}

function isAnswered(event: LabRaftEvent, response: Message): boolean {
  if (event.kind !== 'voteDecided' && event.kind !== 'appendDecided') return false
  if (event.request.from !== response.to || event.request.sequence !== response.sequence) {
    return false
  }
  if (event.kind === 'voteDecided') {
    return response.type === 'RequestVoteResponse' && response.voteGranted === event.granted
  }
  return response.type === 'AppendEntriesResponse' && response.success === event.success
}

function wordsFor(
  node: Name,
  event: LabRaftEvent | null,
  { real }: Recording<RaftTypes>,
): Details['decision'] {
  switch (event?.kind) {
    case 'voteDecided':
    case 'appendDecided':
    case 'counted':
      return decisionWords(nodeWords(node), event, real !== null)
    default:
      return null
  }
}

/** A leader also shows its last count of this term, and another node its last vote. */
export function nodeDetails(node: Name, recording: Recording<RaftTypes>, at: number): Details {
  const moment = recording.moment(node, at)
  if (moment === undefined || moment.health === 'unknown') return { groups: [], decision: null }
  const { role, term } = moment.view
  const found = lastEvent(recording, node, at, (event) =>
    role === 'leader'
      ? event.kind === 'counted' && event.currentTerm === term
      : event.kind === 'voteDecided' && !event.request.preVote && event.request.term === term,
  )
  return { groups: stateOf(moment), decision: wordsFor(node, found, recording) }
}

/** `noun` is what the page calls the members of this Raft cluster. */
export function stateOf(
  { health, view }: Moment<RaftView>,
  noun = 'node',
): readonly [FactGroup, FactGroup] {
  const { saved, log } = view
  const first = saved.snapshotIndex + 1
  const kept = log.filter(({ index }) => index >= first)
  const disk = [
    fact('currentTerm', saved.term),
    fact('votedFor', saved.votedFor ?? 'nobody', 'in that term'),
    ...(first > 1 ? [fact('snapshot', saved.snapshotIndex, 'replaces the log up to here')] : []),
    fact('log', entriesWords(kept, (kept.at(-1)?.index ?? 0) - saved.snapshotIndex)),
  ]
  return [
    { title: 'On disk (persistent state)', facts: disk },
    { title: 'In memory (volatile state)', facts: isOff(health) ? [] : memoryOf(view, noun) },
  ]
}

function memoryOf(view: RaftView, noun: string): readonly Fact[] {
  const { saved, peers } = view
  const isSaving = view.term !== saved.term || view.votedFor !== saved.votedFor
  const vote = (id: NodeId | null) => (id === null ? 'no vote' : `vote for ${id}`)
  const perPeer = (name: 'nextIndex' | 'matchIndex', means: string): Fact => ({
    ...fact(name, '', means),
    columns: peers.map((peer) => [`${noun} ${peer.id}`, `${peer[name]}`]),
  })
  return [
    fact('role', ROLE_NAMES[view.role].toLowerCase()),
    ...(isSaving ? [fact('being saved', `term ${view.term}, ${vote(view.votedFor)}`)] : []),
    fact('commitIndex', view.commitIndex, 'known committed up to here'),
    fact('lastApplied', view.lastApplied, 'carried out up to here'),
    ...(peers.length === 0
      ? []
      : [
          perPeer('nextIndex', 'what it sends next; may move before the reply'),
          perPeer('matchIndex', 'known to be on that disk up to here'),
        ]),
  ]
}
