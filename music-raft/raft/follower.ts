import { hearsCandidate } from './election.ts'
import { appendEntries, commitTo, truncateLog } from './log-writes.ts'
import type {
  AppendEntries,
  AppendEntriesResponse,
  InstallSnapshot,
  LogIndex,
  LogPosition,
  SnapshotMetadata,
} from './messages.ts'
import { replyTo, sendAfterSave } from './outbox.ts'
import { unansweredTicks } from './read-index.ts'
import { noteBarrier } from './recovery.ts'
import type { State } from './state.ts'

const NO_CONFLICT: LogPosition = { index: 0, term: 0 }

/** Figure 3.1, AppendEntries, receiver. The sender is the leader of the current term. */
export function handleAppendEntries(state: State, message: AppendEntries): void {
  const { prevLogIndex, entries, leaderCommit } = message
  state.leaderCommit = Math.max(state.leaderCommit, leaderCommit)
  const matchIndex = matchedBy(state, message)
  if (matchIndex === null) {
    respond(state, message, false, 0, conflictHint(state, prevLogIndex))
    return
  }
  const conflicting = entries.find((entry) => {
    const held = state.log.term(entry.index)
    return held !== null && held !== entry.term
  })
  // Truncates only from the first conflict on. A short or stale message says nothing about later entries.
  if (conflicting !== undefined) truncateLog(state, conflicting.index)
  const known = state.log.lastIndex - prevLogIndex // this many of the entries are in our log already
  appendEntries(state, known > 0 ? entries.slice(known) : entries)
  state.verifiedIndex = Math.max(state.verifiedIndex, matchIndex)
  // Our entries after those of the message may be of another leader, so they are not committed.
  commitTo(state, Math.min(leaderCommit, matchIndex))
  noteBarrier(state, message)
  respond(state, message, true, matchIndex, NO_CONFLICT)
}

/**
 * With the entries of this message, our log is the same as the leader's up to this index. null: our log has no
 * entry at `prevLogIndex`, or a different one.
 */
function matchedBy(state: State, message: AppendEntries): LogIndex | null {
  const { prevLogIndex, prevLogTerm, entries } = message
  const held = state.log.term(prevLogIndex)
  // Entries that a snapshot replaced are committed, so every later leader has them (§3.6.3).
  const compacted = prevLogIndex < state.log.firstIndex && held === null
  return compacted || held === prevLogTerm ? prevLogIndex + entries.length : null
}

/** Lists all fields instead of using `replyTo`, because this runs for every message. */
function respond(
  state: State,
  request: AppendEntries,
  success: boolean,
  matchIndex: LogIndex,
  { index: conflictIndex, term: conflictTerm }: LogPosition,
): void {
  const response: AppendEntriesResponse = {
    type: 'AppendEntriesResponse',
    from: state.id,
    to: request.from,
    term: state.currentTerm,
    sequence: request.sequence,
    success,
    matchIndex,
    conflictIndex,
    conflictTerm,
    ...(state.configurations.current.voters.length === 0 && { mayLackMembers: true }),
    recovering: state.recovering,
    ...(unansweredTicks(state) >= state.options.electionTimeoutMinTicks && { cutOff: true }),
    ...(hearsCandidate(state) && { hearsCandidate: true }),
  }
  sendAfterSave(state, response, matchIndex)
}

/** Where the leader should look next (§3.5). Committed entries never differ. */
function conflictHint({ log, commitIndex }: State, prevLogIndex: LogIndex): LogPosition {
  const term = log.term(prevLogIndex)
  if (term === null) return { index: log.lastIndex + 1, term: 0 }
  return { index: Math.max(log.firstOfTerm(term, prevLogIndex), commitIndex + 1), term }
}

/** The request has a stale term. The response has the new term, so that the sender steps down (§3.3). */
export function rejectAppend(state: State, message: AppendEntries): void {
  respond(state, message, false, 0, NO_CONFLICT)
}

/** Figure 5.3, InstallSnapshot, receiver. The sender is the leader of the current term. */
export function handleInstallSnapshot(state: State, message: InstallSnapshot): void {
  const { snapshot } = message
  const { lastIncludedIndex: index, lastIncludedTerm: term } = snapshot
  // If our log holds the snapshot's last entry, it holds all entries before it too (§3.5). Then nothing is
  // installed, and the entries after it stay (Figure 5.3).
  if (state.log.term(index) === term) commitTo(state, index)
  if (index > state.commitIndex) install(state, snapshot)
  respondToSnapshot(state, message, true, index)
}

function respondToSnapshot(
  state: State,
  message: InstallSnapshot,
  installed: boolean,
  durableIndex: LogIndex = 0,
): void {
  const { lastIncludedIndex } = message.snapshot
  const reply = replyTo(state, message)
  const { recovering } = state
  sendAfterSave(
    state,
    { ...reply, type: 'InstallSnapshotResponse', lastIncludedIndex, installed, recovering },
    durableIndex,
  )
}

export function rejectSnapshot(state: State, message: InstallSnapshot): void {
  respondToSnapshot(state, message, false)
}

/**
 * Makes the snapshot the start of the log. The whole old log is discarded, because it ends before the snapshot or
 * differs from it. If a part of it stayed, the leader's next entries would be rejected for ever, and a
 * configuration that was never committed could stay in effect.
 */
function install(state: State, snapshot: SnapshotMetadata): void {
  const { lastIncludedIndex: index, lastIncludedTerm: term, configuration } = snapshot
  const { log, saves, output } = state
  saves.discarded(state.commitIndex, index)
  log.resetTo({ term, index })
  state.configurations.restore(index, configuration)
  state.snapshot = snapshot
  state.verifiedIndex = Math.max(state.verifiedIndex, index)
  state.commitIndex = index
  state.restore = snapshot
  output.installed = snapshot
  output.events.push({ kind: 'snapshotInstalled', index, term })
  output.events.push({ kind: 'configChanged', index, configuration, committed: true })
}
