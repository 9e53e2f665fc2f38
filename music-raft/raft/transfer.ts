import { isVoter, voterIds } from './configuration.ts'
import type { NodeId } from './messages.ts'
import { sendNow } from './outbox.ts'
import { quorumMatchIndex } from './progress.ts'
import type { Refusal, RequestId } from './ready.ts'
import { endTransfer } from './role.ts'
import { type LeaderRole, leaderHint, nextSequence, type State } from './state.ts'

/**
 * Starts a leadership transfer (§3.10). The leader takes no more commands until the target has the whole log.
 */
export function handleTransfer(state: State, requestId: RequestId, wanted: NodeId | null): void {
  const leader = state.role.kind === 'leader' ? state.role : null
  const target = wanted ?? (leader === null ? null : bestSuccessor(state, leader))
  const reason = transferRefusal(state, leader, target)
  if (leader === null || target === null || reason !== null) {
    state.output.refuse(requestId, reason ?? 'notLeader', leaderHint(state))
    return
  }
  const same = leader.transfer?.target === target
  // A retry does not give the target more time.
  const sinceTick = same ? (leader.transfer?.sinceTick ?? state.tick) : state.tick
  const sentTick = same ? (leader.transfer?.sentTick ?? null) : null
  endTransfer(state, 'superseded')
  leader.transfer = { target, requestId, sinceTick, sentTick }
  state.output.events.push({ kind: 'transferStarted', target })
}

function transferRefusal(
  state: State,
  leader: LeaderRole | null,
  target: NodeId | null,
): Refusal | null {
  if (leader === null) return 'notLeader'
  if (target === state.id) return 'alreadyLeader'
  const progress = target === null ? undefined : leader.progress.get(target)
  if (target === null || progress === undefined) return 'unknownServer'
  if (!isVoter(state.configurations.current, target)) return 'notVoter'
  return progress.recovery === null ? null : 'notCaughtUp'
}

/** Sends TimeoutNow when the target has the whole log, and again if the message may have been lost. */
export function advanceTransfer(state: State, leader: LeaderRole): void {
  const { transfer } = leader
  if (transfer === null) return
  const { heartbeatTicks, electionTimeoutMaxTicks } = state.options
  if (state.tick - transfer.sinceTick >= electionTimeoutMaxTicks) {
    endTransfer(state, 'transferTimeout')
    return
  }
  if (quorumMatchIndex(leader.progress.get(transfer.target)) < state.log.lastIndex) return
  if (transfer.sentTick !== null && state.tick - transfer.sentTick < heartbeatTicks) return
  transfer.sentTick = state.tick
  sendTimeoutNow(state, transfer.target)
}

/** The target cannot be reached, so the transfer ends and the leader takes commands again. */
export function abortTransferTo(state: State, peer: NodeId): void {
  if (state.role.kind !== 'leader' || state.role.transfer?.target !== peer) return
  endTransfer(state, 'targetUnreachable')
}

export function sendTimeoutNow(state: State, to: NodeId): void {
  const envelope = { from: state.id, to, term: state.currentTerm, sequence: nextSequence(state) }
  sendNow(state, { ...envelope, type: 'TimeoutNow' })
}

/** null: there is no other voter. */
export function bestSuccessor(state: State, leader: LeaderRole): NodeId | null {
  return successors(state, leader)[0] ?? null
}

/**
 * The other voters, the best successor first. This order serves every change of the leader: those that answer, among
 * them those that the shell prefers, then the longest log, then the latest contact.
 */
export function successors(state: State, leader: LeaderRole): NodeId[] {
  const contact = (id: NodeId): number => leader.progress.get(id)?.lastContactTick ?? 0
  const match = (id: NodeId): number => quorumMatchIndex(leader.progress.get(id))
  const rank = (id: NodeId): number => {
    if (state.tick - contact(id) >= state.options.electionTimeoutMaxTicks) return 2
    return leader.preferred.includes(id) ? 0 : 1
  }
  return voterIds(state.configurations.current)
    .filter((id) => id !== state.id)
    .sort((a, b) => rank(a) - rank(b) || match(b) - match(a) || contact(b) - contact(a) || a - b)
}
