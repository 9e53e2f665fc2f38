import assert from 'node:assert/strict'
import { voterIds } from './configuration.ts'
import { commitTo } from './log-writes.ts'
import type { AppendEntriesResponse, Entry, LogIndex } from './messages.ts'
import { sendNow } from './outbox.ts'
import {
  advanceMatchIndex,
  becomeProbe,
  becomeReplicate,
  becomeSnapshot,
  type Progress,
  quorumMatchIndex,
} from './progress.ts'
import { majorityIndex } from './quorum.ts'
import { ownMatchIndex } from './role.ts'
import { sendSnapshot } from './snapshot.ts'
import { type LeaderRole, nextSequence, type State } from './state.ts'

/**
 * Every batch of reads needs a heartbeat, and thousands of them would fill a slow link. So a follower with this many
 * unanswered ones gets only one in each heartbeat interval.
 */
const MAX_UNANSWERED_HEARTBEATS = 4
/** One message takes at most this share of the window. So a follower on a slow link hears from its leader often. */
const MESSAGES_PER_WINDOW = 8

/** Sends every follower its next entries. This runs once for each Ready, so that many commands share one message. */
export function replicate(state: State, leader: LeaderRole): void {
  for (const progress of leader.progress.values()) {
    const isWanted = leader.heartbeatDue || progress.isHeartbeatOwed
    const heartbeat = isWanted && mayGetHeartbeat(state, progress)
    const sent = sendNext(state, progress, heartbeat)
    if (!sent && heartbeat) sendHeartbeat(state, progress)
    if (heartbeat) progress.heartbeatTick = state.tick
    progress.isHeartbeatOwed = isWanted && !heartbeat && !sent
  }
  if (!leader.heartbeatDue) return
  leader.heartbeatDue = false
  leader.commitNoticeDue = false
  leader.heartbeatTick = state.tick
}

function mayGetHeartbeat(state: State, { heartbeats, heartbeatTick }: Progress): boolean {
  const isDue = state.tick - heartbeatTick >= state.options.heartbeatTicks
  return isDue || heartbeats.length < MAX_UNANSWERED_HEARTBEATS
}

/** Runs at each tick. Tells the followers what is committed, so that they need not wait for the next heartbeat. */
export function sendCommitNotices(state: State, leader: LeaderRole): void {
  if (!leader.commitNoticeDue) return
  leader.commitNoticeDue = false
  for (const progress of leader.progress.values()) {
    const behind = Math.min(state.commitIndex, progress.matchIndex) > progress.sentCommit
    if (behind && mayGetHeartbeat(state, progress)) sendHeartbeat(state, progress)
  }
}

/** Sends one follower what it needs next. True: this was an AppendEntries, which is also a heartbeat. */
function sendNext(state: State, progress: Progress, heartbeat: boolean): boolean {
  const { mode } = progress
  if (mode.kind === 'snapshot') {
    sendSnapshot(state, progress, mode)
    return false
  }
  if (mode.kind === 'probe' && mode.probeSent && !heartbeat) return false
  if (state.log.term(progress.nextIndex - 1) === null) {
    startSnapshot(state, progress)
    return false
  }
  if (mode.kind === 'probe') {
    // If the follower did not answer, it may be down. So it is probed again without entries.
    const entries = mode.probeSent ? [] : nextEntries(state, progress)
    mode.probeSent = true
    sendAppend(state, progress, progress.nextIndex - 1, entries)
    return true
  }
  let sent = false
  while (hasWindow(state, progress) && progress.nextIndex <= state.log.lastIndex) {
    const entries = nextEntries(state, progress)
    sendAppend(state, progress, progress.nextIndex - 1, entries)
    progress.nextIndex += entries.length
    if (progress.inflight.count === 0) progress.waitingSince = state.tick
    progress.inflight.add(progress.nextIndex - 1, encodedBytes(entries))
    sent = true
  }
  return sent
}

function encodedBytes(entries: readonly Entry[]): number {
  return entries.reduce((sum, entry) => sum + entry.encoded.length, 0)
}

function startSnapshot(state: State, progress: Progress): void {
  const { snapshot } = state
  assert(snapshot !== null, 'a compacted log has a snapshot')
  becomeSnapshot(progress, snapshot)
  emitPeerState(state, progress)
  if (progress.mode.kind === 'snapshot') sendSnapshot(state, progress, progress.mode)
}

function hasWindow(state: State, progress: Progress): boolean {
  const { maxInflightMessages, maxInflightBytes } = state.options
  const { count, bytes } = progress.inflight
  return (
    count < maxInflightMessages && bytes < Math.min(maxInflightBytes, windowOf(state, progress))
  )
}

function windowOf(state: State, { inflight }: Progress): number {
  return state.options.minInflightBytes + inflight.recentBytes
}

function nextEntries(state: State, progress: Progress): Entry[] {
  const { maxMessageEntries, maxMessageBytes } = state.options
  const bytes = Math.min(maxMessageBytes, windowOf(state, progress) / MESSAGES_PER_WINDOW)
  return state.log.slice(progress.nextIndex, maxMessageEntries, bytes)
}

/**
 * Entries without a response for an election timeout may be lost, or may only be slow. Sending them again would make a
 * slow link slower. So the leader sends an empty AppendEntries that follows them: if they are lost, it is rejected.
 */
export function askForOverdue(state: State, progress: Progress): void {
  const { mode, inflight, waitingSince, nextIndex } = progress
  if (mode.kind !== 'replicate' || inflight.count === 0) return
  if (state.tick - waitingSince < state.options.electionTimeoutMinTicks) return
  progress.waitingSince = state.tick
  if (state.log.term(nextIndex - 1) !== null) sendAppend(state, progress, nextIndex - 1, [])
}

/**
 * Sends an AppendEntries without entries. It refers to an entry that the follower is known to have. So the follower
 * accepts it, even if earlier messages have not arrived.
 */
export function sendHeartbeat(state: State, progress: Progress): void {
  const known = state.log.term(progress.matchIndex) !== null
  sendAppend(state, progress, known ? progress.matchIndex : 0, [])
}

function sendAppend(
  state: State,
  progress: Progress,
  prevLogIndex: LogIndex,
  entries: readonly Entry[],
): void {
  const lastIndex = prevLogIndex + entries.length
  const barrier = progress.recovery?.barrier ?? null
  progress.sentCommit = Math.max(progress.sentCommit, Math.min(state.commitIndex, lastIndex))
  const sequence = nextSequence(state)
  if (entries.length === 0 && progress.heartbeats.length < MAX_UNANSWERED_HEARTBEATS) {
    progress.heartbeats.push(sequence)
  }
  sendNow(state, {
    type: 'AppendEntries',
    from: state.id,
    to: progress.id,
    term: state.currentTerm,
    sequence,
    prevLogIndex,
    prevLogTerm: prevLogIndex === 0 ? 0 : (state.log.term(prevLogIndex) ?? 0),
    entries,
    leaderCommit: state.commitIndex,
    recoveryNonce: progress.recovery?.nonce ?? 0,
    recoveryBarrier: barrier !== null && barrier <= state.commitIndex ? barrier : 0,
  })
}

/**
 * The caller has checked the term and the sender. Responses may be delayed, duplicated or reordered. So a success
 * counts for the entry that it names, no matter which message it answers.
 */
export function handleAppendEntriesResponse(
  state: State,
  progress: Progress,
  message: AppendEntriesResponse,
): void {
  progress.heartbeats = progress.heartbeats.filter((sequence) => sequence > message.sequence)
  const askedTick = state.tick - state.options.electionTimeoutMinTicks
  progress.unansweredSince = message.cutOff ? (progress.unansweredSince ?? askedTick) : null
  progress.hearsCandidate = message.hearsCandidate === true
  if (!message.success) {
    handleRejection(state, progress, message)
    return
  }
  if (message.matchIndex > state.log.lastIndex) return
  if (advanceMatchIndex(progress, message.matchIndex, state.sequence)) {
    progress.inflight.acknowledge(message.matchIndex)
    progress.waitingSince = state.tick
  }
  const { mode, matchIndex, nextIndex } = progress
  const found = mode.kind === 'probe' && matchIndex + 1 === nextIndex
  // The log has the next entries that the follower needs, so it no longer needs the snapshot.
  const unneeded = mode.kind === 'snapshot' && matchIndex > 0 && state.log.term(matchIndex) !== null
  if (!found && !unneeded) return
  becomeReplicate(progress)
  emitPeerState(state, progress)
}

/**
 * The follower lacks the entry before the ones that we sent. The next message starts earlier, at the index that the
 * response names. If it names no earlier index, the response is stale.
 */
function handleRejection(
  state: State,
  progress: Progress,
  { conflictIndex, conflictTerm, sequence }: AppendEntriesResponse,
): void {
  // Skips a whole term at a time (the optimization at the end of §3.5).
  const shared = conflictTerm === 0 ? null : state.log.lastOfTerm(conflictTerm)
  const next = shared === null ? conflictIndex : shared + 1
  const { id: peer, matchIndex, matchSequence, mode } = progress
  if (conflictIndex > 0 && next <= matchIndex) {
    // This rejection is stale, unless we sent the request after the follower had acknowledged this entry.
    if (sequence <= matchSequence) return
    state.output.events.push({ kind: 'followerLostEntries', peer, matchIndex })
    return
  }
  if (next >= progress.nextIndex || mode.kind === 'snapshot') return
  becomeProbe(progress, next)
  if (mode.kind !== 'probe') emitPeerState(state, progress)
}

/** Assumes that all unanswered messages are lost. No entries are sent until the follower answers a heartbeat. */
export function pauseReplication(state: State, progress: Progress): void {
  becomeProbe(progress, progress.matchIndex + 1)
  progress.mode = { kind: 'probe', probeSent: true }
  emitPeerState(state, progress)
}

function emitPeerState(state: State, progress: Progress): void {
  const { id: peer, mode } = progress
  state.output.events.push({ kind: 'peerState', peer, state: mode.kind })
}

/**
 * Finds the last entry that a majority has on disk. If it is of this term, it and all entries before it are committed:
 * they cannot be lost any more. An entry of an earlier term could still be replaced (§3.6.2).
 */
export function advanceCommit(state: State, leader: LeaderRole): void {
  const voters = voterIds(state.configurations.current)
  const matched = voters.map((id) =>
    id === state.id ? ownMatchIndex(state) : quorumMatchIndex(leader.progress.get(id)),
  )
  const index = majorityIndex(matched)
  if (index > state.commitIndex && state.log.term(index) === state.currentTerm) {
    const storedOn = voters.filter((_, at) => (matched[at] ?? 0) >= index)
    commitTo(state, index, storedOn)
  }
}
