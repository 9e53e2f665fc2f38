import type { LogIndex, Message, NodeId, Term } from '../raft/messages.ts'
import type { RoleReason, VoteReason } from '../raft/ready.ts'

// The words for the deciding fields of Raft's messages, in the terms of the paper. Log lines, diagrams and the lab all
// take them from here. This file is also part of the pages, so it may import only types.

/**
 * What is known of a message. A message of the core fits, and so does its event. What is missing, as in a
 * recorded event, is left out of the words.
 */
export interface MessageFields {
  readonly type: Message['type']
  readonly term: Term
  readonly preVote?: boolean | undefined
  readonly lastLogIndex?: LogIndex | undefined
  readonly lastLogTerm?: Term | undefined
  readonly voteGranted?: boolean | undefined
  readonly prevLogIndex?: LogIndex | undefined
  readonly prevLogTerm?: Term | undefined
  /** The entries, or how many there are. */
  readonly entries?: number | readonly unknown[] | undefined
  readonly leaderCommit?: LogIndex | undefined
  /** In an event it also stands for `voteGranted` and `installed`. */
  readonly success?: boolean | undefined
  readonly matchIndex?: LogIndex | undefined
  readonly conflictIndex?: LogIndex | undefined
  readonly conflictTerm?: Term | undefined
  readonly snapshot?:
    | { readonly lastIncludedIndex: LogIndex; readonly lastIncludedTerm: Term }
    | undefined
  readonly lastIncludedIndex?: LogIndex | undefined
  readonly installed?: boolean | undefined
  readonly readIndex?: LogIndex | undefined
}

/** The word for an AppendEntries without entries. No other words contain it, so that one can filter by it. */
export const HEARTBEAT = 'heartbeat'

/** The deciding fields of a message, for example `pre-vote for term 3, last log[3] of term 2`. */
export function describeMessage(message: MessageFields): string {
  const { term } = message
  switch (message.type) {
    case 'RequestVote':
      return describeVoteRequest(message)
    case 'RequestVoteResponse': {
      const isGranted = message.voteGranted ?? message.success
      return `${voteName(message.preVote)} ${isGranted ? 'granted' : 'refused'}, term ${term}`
    }
    case 'AppendEntries':
      return countEntries(message) === 0 ? HEARTBEAT : describeAppend(message)
    case 'AppendEntriesResponse':
      if (!message.success) return `rejected, ${describeRejection(message)}`
      return message.matchIndex ? `success, has log[${message.matchIndex}]` : 'success'
    case 'InstallSnapshot': {
      if (message.snapshot === undefined) return `term ${term}`
      const { lastIncludedIndex, lastIncludedTerm } = message.snapshot
      return `term ${term}, snapshot up to ${entryName(lastIncludedIndex, lastIncludedTerm)}`
    }
    case 'InstallSnapshotResponse':
      if (!(message.installed ?? message.success)) return `rejected, my term is ${term}`
      return message.lastIncludedIndex
        ? `installed, has log[${message.lastIncludedIndex}]`
        : 'installed'
    case 'ReadIndexResponse':
      if (!message.success) return `refused, term ${term}`
      return message.readIndex ? `read at log[${message.readIndex}]` : 'success'
    case 'TimeoutNow':
    case 'ReadIndex':
      return `term ${term}`
  }
}

function describeVoteRequest({ term, preVote, lastLogIndex, lastLogTerm }: MessageFields): string {
  const asked = `${voteName(preVote)} for term ${term}`
  if (lastLogIndex === undefined) return asked
  if (lastLogIndex === 0) return `${asked}, empty log`
  return `${asked}, last ${entryName(lastLogIndex, lastLogTerm)}`
}

/** The fields of an AppendEntries, also of a heartbeat: `term 2, log[3] after log[2] of term 2, commit 2`. */
export function describeAppend(message: MessageFields): string {
  const { term, prevLogIndex, prevLogTerm, leaderCommit } = message
  const count = countEntries(message)
  const commit = leaderCommit === undefined ? '' : `, commit ${leaderCommit}`
  if (prevLogIndex === undefined) {
    return `term ${term}, ${count} ${count === 1 ? 'entry' : 'entries'}${commit}`
  }
  const entries = count === 0 ? 'no entries' : entryRange(prevLogIndex + 1, prevLogIndex + count)
  const after = prevLogIndex === 0 ? '' : ` after ${entryName(prevLogIndex, prevLogTerm)}`
  return `term ${term}, ${entries}${after}${commit}`
}

/** Why a follower rejected an AppendEntries, as its response says it. */
export function describeRejection({ term, conflictIndex, conflictTerm }: MessageFields): string {
  if (!conflictIndex) return `my term is ${term}`
  if (conflictTerm) return `my log has term ${conflictTerm} there, from log[${conflictIndex}] on`
  return conflictIndex === 1 ? 'my log is empty' : `my log ends at log[${conflictIndex - 1}]`
}

export function countEntries({ entries = 0 }: MessageFields): number {
  return typeof entries === 'number' ? entries : entries.length
}

export function voteName(preVote: boolean | undefined): string {
  return preVote ? 'pre-vote' : 'vote'
}

/** `log[3]`, or `log[3..7]` for several entries. */
export function entryRange(first: LogIndex, last: LogIndex): string {
  return first === last ? `log[${first}]` : `log[${first}..${last}]`
}

function entryName(index: LogIndex, term: Term | undefined): string {
  return term === undefined ? `log[${index}]` : `log[${index}] of term ${term}`
}

/** `1, 4 and 5`. */
export function listNodes(ids: readonly NodeId[]): string {
  return ids.length < 2 ? ids.join('') : `${ids.slice(0, -1).join(', ')} and ${ids.at(-1)}`
}

/** Why a node became a follower. */
export const WHY_FOLLOWER: Readonly<Record<RoleReason, string>> = {
  electionTimeout: 'election timeout',
  transfer: 'leadership transfer (§3.10)',
  won: 'won',
  lost: 'the election was lost',
  higherTerm: '§3.3 a higher term began',
  leaderFound: '§3.4 there is a leader',
  quorumLost: '§6.2 no majority was heard for an election timeout',
  diskStalled: 'the disk did not finish a save in time',
  unreachable: 'the requests of too many followers do not reach it',
  commitStalled: 'no majority stored an entry in time',
  retired: 'it is stopping',
  removed: '§4.2.2 no longer a voter',
}

/** In place of the words for `lost`, if the node was a pre-candidate. */
export const PRE_VOTE_FAILED = 'its pre-vote failed, so it began no election'

/** Why a node granted or refused its vote. */
export const WHY_VOTE: Readonly<Record<VoteReason, string>> = {
  granted: '§3.6.1 its log is up to date',
  staleTerm: '§3.3 its term is over',
  alreadyVoted: '§3.4 one vote in a term',
  logBehind: '§3.6.1 my log is newer',
  leaderAlive: '§4.2.3 my leader is alive',
  recovering: 'I lost my disk and have not caught up',
}
