import { voterIds } from './configuration.ts'
import { isRecentlyActive } from './membership.ts'
import { quorum } from './quorum.ts'
import { becomeFollower } from './role.ts'
import type { LeaderRole, State } from './state.ts'
import { bestSuccessor, sendTimeoutNow } from './transfer.ts'

/** Runs at each tick. A leader steps down without a quorum, and when it was told to hand over. True: it has. */
export function stepDownIfDue(state: State, leader: LeaderRole): boolean {
  if (state.options.checkQuorum && !isQuorumActive(state, leader)) {
    becomeFollower(state, state.currentTerm, null, 'quorumLost')
    return true
  }
  if (leader.handOver === null) return false
  const { reason, abstainTicks } = leader.handOver
  const successor = bestSuccessor(state, leader)
  if (successor !== null) sendTimeoutNow(state, successor)
  becomeFollower(state, state.currentTerm, null, reason)
  state.abstainUntilTick = state.tick + abstainTicks
  return true
}

/**
 * Check quorum (§6.2): whether a majority has responded within the longest election timeout. With the shortest one, 1.5
 * s, a single lost heartbeat would end its leadership. With `ticksAhead`: whether that still holds this many ticks from
 * now.
 */
export function isQuorumActive(state: State, leader: LeaderRole, ticksAhead = 0): boolean {
  const timeoutTicks = state.options.electionTimeoutMaxTicks - ticksAhead
  const voters = voterIds(state.configurations.current)
  const active = voters.filter((id) => isRecentlyActive(state, leader, id, timeoutTicks))
  return active.length >= quorum(voters.length)
}
