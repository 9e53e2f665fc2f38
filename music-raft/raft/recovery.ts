/**
 * What happens when a node loses its disk.
 *
 * The node comes back with its old id, and it is still a voter. But it has forgotten which votes it granted and which
 * entries it acknowledged. If it could vote now, data could be lost:
 * 1. Of three nodes, n1 leads. Entry x is committed, because n1 and n3 have it. Then n3 loses its disk.
 * 2. n1 dies. n2, which does not have x, asks n3 for its vote and gets it. Now n2 leads, and x is lost.
 * If it could acknowledge entries, data could be lost too:
 * 1. Of five nodes, n3, n4 and n5 elect n4 in term 6. Then n3 loses its disk.
 * 2. n1, the leader of term 5, has not heard of the election and sends entries. n3 has forgotten term 6 and
 *    acknowledges them. With n1, n2 and n3, they are on a majority, and n1 commits them. But n4 leads and does not have
 *    them.
 *
 * The rule:
 * - Such a node is `recovering`. This is a random number, the nonce. It is on disk before the node acknowledges any
 *   entry.
 * - While it is recovering, the node grants no vote and no pre-vote, and does not campaign.
 * - All its responses hold the nonce. So the leader knows that the old entries are gone, and counts this node in no
 *   majority: not to commit entries, not to stay leader, and not to confirm reads.
 * - The leader appends one no-op for this nonce, the barrier. When the barrier is committed, the leader tells the
 *   node its index.
 * - When the node has the barrier on disk and knows that it is committed, it is a full voter again. In the present
 *   term, its vote belongs to the current leader.
 *
 * Why this is safe. The barrier was appended after the disk was lost, and a majority M without this node has it.
 * - Entries: all entries that the node had acknowledged and that were committed precede the barrier in the
 *   leader's log. So a node that has the barrier has them again.
 * - Votes: the node may have voted for a candidate C in a later term, and forgotten it. C asked for that vote before
 *   the disk was lost, so its log does not have the barrier. To win, C also needs the vote of a node in M. That
 *   node cannot have voted for C before it got the barrier: it would have been in C's later term, and would have
 *   rejected the barrier. Nor afterwards: its log was newer than C's. So C never wins, and it does no harm if the
 *   node votes a second time in C's term.
 *
 * A joiner has also lost the initial configuration, which is in no entry. So unless the log names the members already,
 * the barrier is a CONFIG entry that repeats them. It changes no majority, and so is as safe as a no-op. A follower whose
 * disk names no members gets the same entry.
 */

import { encodeConfiguration } from './configuration.ts'
import { appendAsLeader } from './log-writes.ts'
import {
  type AppendEntries,
  type AppendEntriesResponse,
  CONFIG,
  type Entry,
  type LogIndex,
  NOOP,
} from './messages.ts'
import { becomeProbe, type Progress } from './progress.ts'
import { hasCommittedInTerm, type LeaderRole, type State } from './state.ts'

/**
 * Runs on the leader for every response. Notes whether the sender has lost its disk. False: the response was sent
 * before that, so it does not count.
 */
export function noteRecovery(
  state: State,
  progress: Progress,
  {
    recovering: nonce,
    sequence,
    mayLackMembers = false,
  }: Pick<AppendEntriesResponse, 'recovering' | 'sequence' | 'mayLackMembers'>,
): boolean {
  const { recovery } = progress
  if (nonce === 0 && recovery === null) return true
  if (nonce === 0) {
    if (recovery !== null && sequence <= recovery.sinceSequence) return false
    state.output.events.push({ kind: 'recovered', id: progress.id })
    progress.recovery = null
    return true
  }
  if (recovery?.nonce === nonce) return true
  progress.recovery = { nonce, barrier: null, mayLackMembers, sinceSequence: state.sequence }
  // The only time that matchIndex decreases: the node itself says that its entries are gone.
  progress.matchIndex = 0
  progress.ackedSequence = 0
  if (progress.mode.kind !== 'snapshot') becomeProbe(progress, state.log.lastIndex + 1)
  state.output.events.push({ kind: 'recovering', id: progress.id })
  return true
}

/** On the leader: appends a barrier for the nodes that need one. */
export function appendRecoveryBarrier(state: State, leader: LeaderRole): void {
  if (!hasCommittedInTerm(state)) return
  const waiting = [...leader.progress.values()].filter(({ recovery }) => recovery?.barrier === null)
  if (waiting.length === 0) return
  const needsMembers = waiting.some(({ recovery }) => recovery?.mayLackMembers)
  const members = needsMembers ? logMembers(state, leader) : null
  const { index: barrier } = members ?? appendAsLeader(state, leader, NOOP, new Uint8Array())
  for (const progress of waiting) {
    if (progress.recovery !== null) progress.recovery = { ...progress.recovery, barrier }
  }
}

/** On the leader: appends the configuration, unless an entry has held it. null: nothing was appended. */
export function logMembers(state: State, leader: LeaderRole): Entry | null {
  const { isLogged, current } = state.configurations
  if (isLogged || !hasCommittedInTerm(state)) return null
  return appendAsLeader(state, leader, CONFIG, encodeConfiguration(current))
}

/** On the node that lost its disk: the leader may have told it the barrier. */
export function noteBarrier(state: State, message: AppendEntries): void {
  if (state.recovering === 0 || message.recoveryNonce !== state.recovering) return
  if (message.recoveryBarrier > 0) state.recoveryBarrier = message.recoveryBarrier
  endRecovery(state)
}

/** On the node that lost its disk: it is a voter again when it has the barrier. */
export function endRecovery(state: State): void {
  const barrier: LogIndex | null = state.recoveryBarrier
  if (state.recovering === 0 || barrier === null) return
  if (barrier > Math.min(state.commitIndex, state.saves.savedIndex)) return
  const { role } = state
  if (role.kind !== 'follower' || role.leaderId === null) return
  // It may have voted in this term before it lost its disk. A vote for the winner is safe in any case.
  state.votedFor ??= role.leaderId
  state.recovering = 0
  state.recoveryBarrier = null
  state.output.events.push({ kind: 'recovered', id: state.id })
}
