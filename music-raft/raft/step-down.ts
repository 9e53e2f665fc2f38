import { voterIds } from './configuration.ts'
import { isRecentlyActive } from './membership.ts'
import type { NodeId } from './messages.ts'
import { quorum } from './quorum.ts'
import { becomeFollower } from './role.ts'
import { hasCommittedInTerm, type LeaderRole, type State } from './state.ts'
import { bestSuccessor, sendTimeoutNow, successors } from './transfer.ts'

// While a leader sends heartbeats, the others elect no new one. So a leader that cannot do its work must step down by
// itself.

/** A leader that has handed over because of its links does not campaign for so many election timeouts. */
const ABSTAIN_ELECTIONS = 2

/** Runs at each tick. True: this node leads no more. */
export function stepDownIfUnfit(state: State, leader: LeaderRole): boolean {
  const { checkQuorum, electionTimeoutMaxTicks } = state.options
  if (checkQuorum && !isQuorumActive(state, leader)) {
    becomeFollower(state, state.currentTerm, null, 'quorumLost')
    return true
  }
  if (diskStalled(state)) {
    handOver(state, bestSuccessor(state, leader), 'diskStalled')
    return true
  }
  const reason = checkQuorum ? linkTrouble(state, leader) : null
  if (reason === null || !othersCouldLead(state, leader)) return false
  // A node that reaches this leader may be behind the same firewall.
  const ranked = successors(state, leader)
  handOver(state, ranked.find((id) => isCutOff(state, leader, id)) ?? ranked[0] ?? null, reason)
  // It has the longest log, so it would often win again.
  state.abstainUntilTick = state.tick + ABSTAIN_ELECTIONS * electionTimeoutMaxTicks
  return true
}

function handOver(
  state: State,
  successor: NodeId | null,
  reason: 'diskStalled' | 'unreachable' | 'commitStalled',
): void {
  if (successor !== null) sendTimeoutNow(state, successor)
  becomeFollower(state, state.currentTerm, null, reason)
}

/**
 * Check quorum (§6.2): whether a majority has responded within the longest election timeout. With the shortest one, 1.5
 * s, a single lost heartbeat would end its leadership. With `ticksAhead`: whether that still holds this many ticks from
 * now.
 */
export function isQuorumActive(state: State, leader: LeaderRole, ticksAhead = 0): boolean {
  const voters = voterIds(state.configurations.current)
  return activeVoters(state, leader, ticksAhead).length >= quorum(voters.length)
}

function activeVoters(state: State, leader: LeaderRole, ticksAhead = 0): NodeId[] {
  const timeoutTicks = state.options.electionTimeoutMaxTicks - ticksAhead
  const voters = voterIds(state.configurations.current)
  return voters.filter((id) => isRecentlyActive(state, leader, id, timeoutTicks))
}

function diskStalled(state: State): boolean {
  const since = state.saves.pendingSince
  return since !== null && state.tick - since >= state.options.electionTimeoutMaxTicks
}

/**
 * Why this leader serves no majority, although a majority answers it. Until it has committed an entry, it may still be
 * bringing the followers up to date. Then the next leader would only have to begin again.
 */
function linkTrouble(state: State, leader: LeaderRole): 'unreachable' | 'commitStalled' | null {
  if (!hasCommittedInTerm(state)) return null
  const served = activeVoters(state, leader).filter((id) => !isCutOff(state, leader, id))
  if (served.length < quorum(voterIds(state.configurations.current).length)) return 'unreachable'
  const waited = leader.uncommitted.age(state.commitIndex, state.tick)
  return waited >= state.options.stallTicks ? 'commitStalled' : null
}

/**
 * Whether all responses of this follower have said, for the shortest election timeout, that its requests do not reach
 * this leader. A longer time would be too slow if the successor cannot be reached either.
 */
export function isCutOff(state: State, leader: LeaderRole, id: NodeId): boolean {
  const progress = leader.progress.get(id)
  if (progress === undefined || progress.cutOffSince === null) return false
  return progress.lastContactTick - progress.cutOffSince >= state.options.electionTimeoutMinTicks
}

/**
 * A leader that half works is better than none. So it stays, unless a majority without it answers, or a follower knows
 * of a voter that lives and has no leader.
 */
function othersCouldLead(state: State, leader: LeaderRole): boolean {
  const others = activeVoters(state, leader).flatMap((id) => leader.progress.get(id) ?? [])
  const able = others.filter(({ mode }) => mode.kind !== 'snapshot')
  const needed = quorum(voterIds(state.configurations.current).length)
  return able.length >= needed || others.some(({ hearsCandidate }) => hearsCandidate)
}
