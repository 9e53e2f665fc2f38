import { voterIds } from './configuration.ts'
import { commitTo } from './log-writes.ts'
import type { NodeId, ReadIndex, ReadIndexResponse } from './messages.ts'
import { replyTo, sendNow } from './outbox.ts'
import type { LocalRead } from './pending-reads.ts'
import { majorityIndex } from './quorum.ts'
import type { RequestId } from './ready.ts'
import {
  hasCommittedInTerm,
  type LeaderRole,
  leaderHint,
  nextSequence,
  type State,
} from './state.ts'

/** A read waits at least this many election timeouts. So it is answered by the next leader if the present one dies. */
const READ_TIMEOUT_ELECTIONS = 2

/** A linearizable read of a client. It waits for a leader, but not for ever. */
export function handleRead(state: State, requestId: RequestId): void {
  if (state.reads.size >= state.options.maxPendingReads) {
    state.output.refuse(requestId, 'tooManyReads', leaderHint(state))
    return
  }
  state.reads.add({ requestId, sinceTick: state.tick })
}

/**
 * A follower's ReadIndex request. It is answered when our leadership is confirmed, or at once if we do not lead.
 */
export function handleReadIndex(state: State, message: ReadIndex, leader: LeaderRole | null): void {
  const progress = leader?.progress.get(message.from)
  if (progress === undefined) {
    rejectReadIndex(state, message)
    return
  }
  progress.askedTick = state.tick
  state.reads.addRemote({ from: message.from, sequence: message.sequence })
}

export function rejectReadIndex(state: State, message: ReadIndex): void {
  const reply = replyTo(state, message)
  sendNow(state, { ...reply, type: 'ReadIndexResponse', success: false, readIndex: 0 })
}

/** The leader's response to this follower. It counts only for the current attempt. */
export function handleReadIndexResponse(state: State, message: ReadIndexResponse): void {
  const { attempt } = state.reads
  if (attempt?.kind !== 'asked' || attempt.sequence !== message.sequence) return
  if (!message.success) {
    const retryTick = state.tick + state.options.heartbeatTicks
    state.reads.attempt = { ...attempt, retryTick, sinceTick: state.tick }
    if (attempt.locals.length === 0) state.reads.restart()
    return
  }
  state.reads.confirm(message.readIndex)
  state.leaderCommit = Math.max(state.leaderCommit, message.readIndex)
  // The response also tells what is committed, so we need not wait for the next AppendEntries. It counts only for
  // entries that are the same as the leader's.
  commitTo(state, Math.min(message.readIndex, state.verifiedIndex))
}

/**
 * Confirms reads on the leader, one batch at a time (§6.4). First it notes the commitIndex. Then a majority must
 * answer messages that were sent after that. No batch begins before an entry of this term is committed: until
 * then a new leader does not know what is committed.
 */
export function flushLeaderReads(state: State, leader: LeaderRole): void {
  const { reads } = state
  if (reads.attempt === null && reads.waiting > 0 && hasCommittedInTerm(state)) {
    const { sequence, commitIndex: readIndex, tick: beganTick } = state
    reads.attempt = { kind: 'quorum', sequence, readIndex, beganTick, ...reads.takeWaiting() }
    const asked = reads.quickest.flatMap((id) => leader.progress.get(id) ?? [])
    for (const progress of asked) progress.isHeartbeatOwed = true
    if (asked.length === 0) leader.heartbeatDue = true
  }
  confirmLeaderReads(state, leader)
}

/** Called after each response. If this node had lost its leadership, there would be no attempt. */
export function confirmLeaderReads(state: State, leader: LeaderRole): void {
  const { attempt } = state.reads
  if (attempt?.kind !== 'quorum' || confirmedSequence(state, leader) <= attempt.sequence) return
  for (const { from: to, sequence } of attempt.remotes) {
    const envelope = { from: state.id, to, term: state.currentTerm, sequence }
    const { readIndex } = attempt
    sendNow(state, { ...envelope, type: 'ReadIndexResponse', success: true, readIndex })
  }
  // On a slow network every read would need the second round.
  state.reads.quickest = []
  if (state.options.thriftyReads && state.tick === attempt.beganTick) {
    const hasConfirmed = (id: NodeId) =>
      (leader.progress.get(id)?.ackedSequence ?? 0) > attempt.sequence
    state.reads.quickest = voterIds(state.configurations.current).filter(hasConfirmed)
  }
  state.reads.confirm(attempt.readIndex)
}

/** Whether a read waits for followers that may have been asked alone. Then the next tick asks all. */
export function awaitsQuickest({ reads }: State): boolean {
  return reads.attempt !== null && reads.quickest.length > 0
}

/** The newest of our messages for which a majority has confirmed that we were still the leader when we sent it. */
function confirmedSequence(state: State, leader: LeaderRole): number {
  const acked = (id: NodeId) => {
    if (id === state.id) return Number.MAX_SAFE_INTEGER
    const progress = leader.progress.get(id)
    return progress === undefined || progress.recovery !== null ? 0 : progress.ackedSequence
  }
  return majorityIndex(voterIds(state.configurations.current).map(acked))
}

/** A follower asks the leader for all waiting reads at once. */
export function flushFollowerReads(state: State): void {
  const { reads, role } = state
  if (role.kind !== 'follower' || role.leaderId === null) return
  if (reads.attempt !== null || reads.waiting === 0) return
  const sequence = nextSequence(state)
  const { locals } = reads.takeWaiting()
  if (locals.length > 0) askLeader(state, role.leaderId, sequence, locals)
}

/** For how long this follower has asked its leader in vain. 0: it waits for no answer. */
export function unansweredTicks({ reads: { attempt }, tick }: State): number {
  return attempt?.kind === 'asked' ? tick - attempt.sinceTick : 0
}

function askLeader(state: State, to: NodeId, sequence: number, locals: readonly LocalRead[]): void {
  const retryTick = state.tick + state.options.electionTimeoutMinTicks
  const sinceTick = state.tick - unansweredTicks(state)
  state.reads.attempt = { kind: 'asked', sequence, retryTick, sinceTick, locals }
  const envelope = { from: state.id, to, term: state.currentTerm, sequence }
  sendNow(state, { ...envelope, type: 'ReadIndex' })
}

/** Refuses reads that have waited too long, and retries if no response came. */
export function tickReads(state: State): void {
  const { reads, tick } = state
  const { readTimeoutTicks, electionTimeoutMaxTicks } = state.options
  const timeoutTicks = Math.max(readTimeoutTicks, READ_TIMEOUT_ELECTIONS * electionTimeoutMaxTicks)
  for (const requestId of reads.takeExpired(tick - timeoutTicks)) {
    state.output.refuse(requestId, 'readTimeout', leaderHint(state))
  }
  const { attempt } = reads
  if (attempt?.kind !== 'asked' || tick < attempt.retryTick) return
  // The same request again, so that a late response to it still counts. On a slow network every response is late.
  // It goes on when its reads have timed out, because only a response shows that the link works again.
  const leaderId = leaderHint(state)
  if (leaderId === null) reads.restart()
  else askLeader(state, leaderId, attempt.sequence, attempt.locals)
}
