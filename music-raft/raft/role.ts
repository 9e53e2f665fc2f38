import type { LogIndex, NodeId, Term } from './messages.ts'
import type { RoleReason, TransferOutcome } from './ready.ts'
import { leaderHint, type State } from './state.ts'

/** The election timeout is randomized each time, so that split votes are rare (§3.4). */
export function resetElectionTimer(state: State): void {
  const { electionTimeoutMinTicks: min, electionTimeoutMaxTicks: max, random } = state.options
  state.electionDeadline = state.tick + min + Math.floor(random() * (max - min + 1))
}

export function emitRoleChanged(state: State, reason: RoleReason): void {
  state.output.events.push({
    kind: 'roleChanged',
    role: state.role.kind,
    term: state.currentTerm,
    leaderId: leaderHint(state),
    reason,
  })
}

/** Makes this node a follower. If the term is higher, the node has not voted in it yet (§3.3). */
export function becomeFollower(
  state: State,
  term: Term,
  leaderId: NodeId | null,
  reason: RoleReason,
): void {
  const was = state.role
  const newTerm = term > state.currentTerm
  if (newTerm) {
    state.currentTerm = term
    state.votedFor = null
    state.leaderContactTick = null
  }
  endTransfer(state, newTerm ? 'transferred' : 'leadershipLost')
  const sameLeader = !newTerm && was.kind === 'follower' && was.leaderId === leaderId
  if (sameLeader) return
  state.role = { kind: 'follower', leaderId }
  // Our log was compared with the last leader's. The next leader may have another one.
  state.verifiedIndex = 0
  state.reads.restart()
  state.leaderCommit = 0
  if (newTerm || was.kind !== 'follower') {
    resetElectionTimer(state)
    emitRoleChanged(state, reason)
  } else {
    state.output.events.push({ kind: 'leaderChanged', leaderId, term })
  }
}

/** The transfer has succeeded or failed. The leader takes commands again (§3.10). */
export function endTransfer(state: State, outcome: TransferOutcome): void {
  if (state.role.kind !== 'leader' || state.role.transfer === null) return
  const { target, requestId } = state.role.transfer
  state.role.transfer = null
  state.output.events.push({ kind: 'transferEnded', target, outcome })
  if (requestId === null) return
  if (outcome === 'transferred') state.output.answers.push({ kind: 'transferred', requestId })
  else state.output.refuse(requestId, outcome, leaderHint(state))
}

/** A message of this term's leader came. For a while there is no election and no vote for others (§4.2.3). */
export function noteLeaderContact(state: State): void {
  state.leaderContactTick = state.tick
  resetElectionTimer(state)
}

/**
 * Leader lease (leader stickiness): while in contact with its leader, a node grants no vote and keeps its term (§4.2.3,
 * §9.6).
 */
export function leaderIsAlive(state: State): boolean {
  if (!state.options.checkQuorum) return false
  if (state.role.kind === 'leader') return true
  if (state.role.kind !== 'follower' || state.role.leaderId === null) return false
  const { leaderContactTick } = state
  return (
    leaderContactTick !== null &&
    state.tick - leaderContactTick < state.options.electionTimeoutMinTicks
  )
}

/** The index that this leader may count for itself: the last one on its own disk. */
export function ownMatchIndex(state: State): LogIndex {
  return state.saves.savedIndex
}
