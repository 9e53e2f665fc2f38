import { appendAsLeader } from './log-writes.ts'
import { finishConfigurationChange, syncProgress } from './membership.ts'
import {
  type AppendEntriesResponse,
  CONFIG,
  type InstallSnapshotResponse,
  NOOP,
} from './messages.ts'
import { awaitsQuickest, confirmLeaderReads, flushLeaderReads } from './read-index.ts'
import type { Refusal, RequestId } from './ready.ts'
import { appendRecoveryBarrier, logMembers, noteRecovery } from './recovery.ts'
import {
  advanceCommit,
  askForOverdue,
  handleAppendEntriesResponse,
  replicate,
  sendCommitNotices,
} from './replication.ts'
import { emitRoleChanged } from './role.ts'
import { handleInstallSnapshotResponse, retrySnapshot } from './snapshot.ts'
import { type LeaderRole, leaderHint, type State } from './state.ts'
import { isQuorumActive, stepDownIfDue } from './step-down.ts'
import { advanceTransfer } from './transfer.ts'

/**
 * Takes the log as it is and starts the term with a no-op entry. Entries of earlier
 * terms are committed only together with an entry of this term (§3.6.2), and the next write may come much later.
 */
export function becomeLeader(state: State): void {
  const { log, commitIndex } = state
  let uncommittedBytes = 0
  for (let index = commitIndex + 1; index <= log.lastIndex; index += 1) {
    uncommittedBytes += log.entry(index)?.encoded.length ?? 0
  }
  const leader: LeaderRole = {
    kind: 'leader',
    progress: new Map(),
    termStart: log.lastIndex + 1,
    heartbeatTick: state.tick,
    heartbeatDue: true,
    commitNoticeDue: false,
    uncommittedBytes,
    transfer: null,
    handOver: null,
    preferred: [],
    lastIndexes: [0, 0],
  }
  syncProgress(state, leader)
  state.role = leader
  state.reads.restart()
  appendAsLeader(state, leader, NOOP, new Uint8Array())
  const { currentTerm: term } = state
  state.output.events.push({ kind: 'becameLeader', term, index: leader.termStart })
  emitRoleChanged(state, 'won')
}

/** A client's command. `accepted` only means that it is in the leader's log (§3.5). */
export function handlePropose(
  state: State,
  requestId: RequestId,
  command: string,
  data: Uint8Array,
): void {
  const { role } = state
  const refusal = role.kind === 'leader' ? proposalRefusal(state, role, command, data) : 'notLeader'
  if (refusal !== null || role.kind !== 'leader') {
    state.output.refuse(requestId, refusal ?? 'notLeader', leaderHint(state))
    return
  }
  const { index, term } = appendAsLeader(state, role, command, data)
  state.output.answers.push({ kind: 'accepted', requestId, index, term })
}

function proposalRefusal(
  state: State,
  leader: LeaderRole,
  command: string,
  data: Uint8Array,
): Refusal | null {
  const { options, log, commitIndex } = state
  if (command === NOOP || command === CONFIG) return 'reservedCommand'
  if (leader.transfer !== null) return 'transferring'
  if (data.length > options.maxEntryBytes) return 'entryTooLarge'
  if (options.limitsLog && log.bytes >= options.maxLogBytes) return 'logFull'
  const entries = log.lastIndex - commitIndex
  const bytes = leader.uncommittedBytes + data.length
  const full = entries >= options.maxUncommittedEntries || bytes > options.maxUncommittedBytes
  // If nothing else is in flight, an entry is always taken. Otherwise a large one would never be taken.
  return full && entries > 0 ? 'tailFull' : null
}

/** A follower's response, in this leader's term. */
export function handleFollowerResponse(
  state: State,
  message: AppendEntriesResponse | InstallSnapshotResponse,
  leader: LeaderRole | null,
): void {
  const progress = leader?.progress.get(message.from)
  if (leader === null || progress === undefined) return
  if (message.sequence <= progress.sinceSequence || message.sequence > state.sequence) return
  if (!noteRecovery(state, progress, message)) return
  progress.lastContactTick = state.tick
  progress.expectedIndex = leader.lastIndexes[0]
  progress.ackedSequence = Math.max(progress.ackedSequence, message.sequence)
  if (message.type === 'AppendEntriesResponse') {
    handleAppendEntriesResponse(state, progress, message)
  } else {
    handleInstallSnapshotResponse(state, progress, message)
  }
  advanceCommit(state, leader)
  confirmLeaderReads(state, leader)
  const mayLackMembers = message.type === 'AppendEntriesResponse' && message.mayLackMembers
  if (mayLackMembers && progress.recovery === null) logMembers(state, leader)
}

/** Runs before each Ready. Does what follows from all inputs since the last one. */
export function flushLeader(state: State, leader: LeaderRole): void {
  advanceCommit(state, leader)
  if (finishConfigurationChange(state, leader)) return
  appendRecoveryBarrier(state, leader)
  advanceTransfer(state, leader)
  flushLeaderReads(state, leader)
  replicate(state, leader)
}

export function tickLeader(state: State, leader: LeaderRole): void {
  const { options, tick } = state
  leader.lastIndexes = [leader.lastIndexes[1], state.log.lastIndex]
  if (stepDownIfDue(state, leader)) return
  for (const progress of leader.progress.values()) {
    if (tick % options.electionTimeoutMinTicks === 0) progress.inflight.endPeriod()
    if (progress.mode.kind === 'snapshot') retrySnapshot(state, progress.mode)
    else askForOverdue(state, progress)
  }
  const isHeartbeatDue = tick - leader.heartbeatTick >= options.heartbeatTicks
  const asksAll = awaitsQuickest(state)
  if (asksAll) state.reads.quickest = []
  if (isHeartbeatDue || asksAll) leader.heartbeatDue = true
  else sendCommitNotices(state, leader)
}

/** The ticks before the next heartbeat, if the leader has no other timeout pending. Otherwise 0. */
export function idleLeaderTicks(state: State, leader: LeaderRole): number {
  if (leader.commitNoticeDue || leader.transfer !== null) return 0
  if (leader.handOver !== null || awaitsQuickest(state)) return 0
  for (const { mode, inflight, leavingSince } of leader.progress.values()) {
    if (mode.kind === 'snapshot' || inflight.count > 0 || leavingSince !== null) return 0
  }
  const ticks = leader.heartbeatTick + state.options.heartbeatTicks - state.tick - 1
  return ticks > 0 && isQuorumActive(state, leader, ticks) ? ticks : 0
}
