import { voterIds } from './configuration.ts'
import { isRecentlyActive } from './membership.ts'
import type { NodeId } from './messages.ts'
import { quorum } from './quorum.ts'
import { becomeFollower } from './role.ts'
import { hasCommittedInTerm, type LeaderRole, type State } from './state.ts'
import { bestSuccessor, byProgress, sendTimeoutNow } from './transfer.ts'

// While a leader sends heartbeats, the others elect no new one. So a leader that cannot do its work must step down by
// itself.

/**
 * A leader that has handed over because of its links does not campaign for so many election timeouts. A slow one waits
 * longer: if its TimeoutNow is lost, the entries that are still in flight keep the followers from campaigning.
 */
const ABSTAIN_ELECTIONS = { unreachable: 2, commitStalled: 3 }

type LinkTrouble = keyof typeof ABSTAIN_ELECTIONS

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
  if (reason === null) return false
  const successor = betterLeader(state, leader, reason)
  if (successor === null) return false
  handOver(state, successor, reason)
  // It has the longest log, so it would often win again.
  state.abstainUntilTick = state.tick + ABSTAIN_ELECTIONS[reason] * electionTimeoutMaxTicks
  return true
}

function handOver(
  state: State,
  successor: NodeId | null,
  reason: 'diskStalled' | LinkTrouble,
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

/** Why this leader serves no majority, although a majority answers it. */
function linkTrouble(state: State, leader: LeaderRole): LinkTrouble | null {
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

/** The follower to hand over to. null: no other leader would do better. */
function betterLeader(state: State, leader: LeaderRole, reason: LinkTrouble): NodeId | null {
  const ranked = byProgress(state, leader)
  // If the followers that hold up the commit are a majority, they can elect one of themselves and go on without the
  // backlog. A follower that has the backlog would have to send it too, perhaps over the same slow link.
  const lagging = ranked.filter((id) => holdsUpCommit(state, leader, id))
  const needed = quorum(voterIds(state.configurations.current).length)
  if (reason === 'commitStalled' && lagging.length >= needed) return lagging[0] ?? null
  // Otherwise a new leader may be sending committed entries, which the next leader would have to send as well.
  if (!hasCommittedInTerm(state) || !othersCouldLead(state, leader)) return null
  // A node that reaches this leader may be behind the same firewall.
  return ranked.find((id) => isCutOff(state, leader, id)) ?? ranked[0] ?? null
}

/** Whether this follower answers and takes entries, but lacks the next one that this leader could commit (§3.6.2). */
function holdsUpCommit(state: State, leader: LeaderRole, id: NodeId): boolean {
  const progress = leader.progress.get(id)
  if (progress?.mode.kind !== 'replicate' || !activeVoters(state, leader).includes(id)) return false
  return progress.matchIndex < Math.max(state.commitIndex + 1, leader.termStart)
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
