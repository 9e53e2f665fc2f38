import { isMember, isVoter, voterIds } from './configuration.ts'
import { becomeLeader } from './leader.ts'
import type { NodeId, RequestVote, RequestVoteResponse, TimeoutNow } from './messages.ts'
import { replyTo, sendAfterSave, sendNow } from './outbox.ts'
import { isUpToDate, tally } from './quorum.ts'
import type { VoteReason } from './ready.ts'
import { becomeFollower, emitRoleChanged, leaderIsAlive, resetElectionTimer } from './role.ts'
import { nextSequence, type State } from './state.ts'

// Sections (§) and figures are those of Diego Ongaro's dissertation, "Consensus: Bridging Theory and Practice".

/** After a hint that the leader is down, the first candidate waits this share of the time between two candidates. */
const FIRST_WAIT_SHARE = 1 / 5

/**
 * May this node lead? It must be a voter of the committed configuration, or of a later one in its log. So a node
 * that is to be removed can still lead until the entry that removes it is committed (§4.2.2). A node that lost its
 * disk may not lead, because it may lack committed entries. A node that is about to stop may not lead either.
 */
export function isPromotable(state: State): boolean {
  if (state.recovering !== 0 || state.retired) return false
  const open = state.configurations.since(state.commitIndex)
  return open.some((configuration) => isVoter(configuration, state.id))
}

/** The election timeout has elapsed without contact from a leader. */
export function electionTimeout(state: State): void {
  resetElectionTimer(state)
  if (!isPromotable(state) || state.tick < state.abstainUntilTick) return
  state.output.events.push({ kind: 'electionTimeout', term: state.currentTerm })
  if (state.options.preVote) campaignPreVote(state)
  else campaign(state, false)
}

/**
 * If `peer` is this node's leader, its lease ends here, and the election timeout ends early. The voters campaign in the
 * order of their ids, so that they do not split the vote. Only timing changes, on which safety never depends. If the
 * leader is alive, the nodes within its lease reject the pre-vote, and its next message undoes all this. Without
 * pre-vote a false alarm would raise the term, so then the hint is ignored.
 */
export function suspectLeader(state: State, peer: NodeId, staggerTicks: number): void {
  const { role, options, currentTerm: term } = state
  if (!options.preVote || role.kind !== 'follower' || role.leaderId !== peer) return
  if (state.leaderContactTick === null) return // it is suspected already
  state.leaderContactTick = null
  state.output.events.push({ kind: 'leaderSuspected', leaderId: peer, term })
  const earlier = voterIds(state.configurations.current).filter(
    (id) => id !== peer && id < state.id,
  )
  // The first one waits a little, too: the others reject its pre-vote until they have got the same hint.
  const waitTicks = Math.ceil((earlier.length + FIRST_WAIT_SHARE) * staggerTicks)
  state.electionDeadline = Math.min(state.electionDeadline, state.tick + waitTicks)
}

/** The process stops soon. A leader stays until it has transferred leadership. A candidate steps down. */
export function retire(state: State): void {
  state.retired = true
  const { role, currentTerm } = state
  if (role.kind === 'preCandidate' || role.kind === 'candidate') {
    becomeFollower(state, currentTerm, null, 'retired')
  }
}

/**
 * Pre-vote: asks the others whether they would vote for this node. It starts a new term only if a
 * majority would, because a new term disrupts a healthy leader (§9.6).
 */
function campaignPreVote(state: State): void {
  const votes = new Map([[state.id, true]])
  state.role = { kind: 'preCandidate', votes, sinceSequence: state.sequence }
  state.reads.restart()
  emitRoleChanged(state, 'electionTimeout')
  requestVotes(state, { preVote: true, leadershipTransfer: false })
  countVotes(state)
}

/** Begins a new term and votes for itself. That vote counts when it is on disk (§3.4). */
function campaign(state: State, leadershipTransfer: boolean): void {
  state.currentTerm += 1
  state.votedFor = state.id
  state.leaderContactTick = null
  state.verifiedIndex = 0
  state.leaderCommit = 0
  state.role = { kind: 'candidate', votes: new Map(), sinceSequence: state.sequence }
  state.reads.restart()
  resetElectionTimer(state)
  emitRoleChanged(state, leadershipTransfer ? 'transfer' : 'electionTimeout')
  requestVotes(state, { preVote: false, leadershipTransfer })
}

/** Sends RequestVote to all voters in parallel. */
function requestVotes(
  state: State,
  kind: Pick<RequestVote, 'preVote' | 'leadershipTransfer'>,
): void {
  const { term: lastLogTerm, index: lastLogIndex } = state.log.last
  for (const to of voterIds(state.configurations.current)) {
    if (to === state.id) continue
    const message: RequestVote = {
      type: 'RequestVote',
      from: state.id,
      to,
      term: state.currentTerm + (kind.preVote ? 1 : 0),
      sequence: nextSequence(state),
      lastLogIndex,
      lastLogTerm,
      ...kind,
    }
    if (kind.preVote) sendNow(state, message)
    else sendAfterSave(state, message) // after a crash, this node must know that it voted for itself
  }
}

/** A save is on disk. It may hold this node's vote for itself in the current term. */
export function countOwnVote(state: State): void {
  const { role, id } = state
  if (role.kind !== 'candidate' || !isVoteSaved(state)) return
  if (role.votes.get(id) === true) return
  role.votes.set(id, true)
  countVotes(state)
}

function countVotes(state: State): void {
  const { role, currentTerm, configurations } = state
  if (role.kind !== 'preCandidate' && role.kind !== 'candidate') return
  const outcome = tally(role.votes, voterIds(configurations.current))
  if (outcome === 'pending') return
  if (outcome === 'lost') becomeFollower(state, currentTerm, null, 'lost')
  else if (role.kind === 'preCandidate') campaign(state, false)
  else if (isVoteSaved(state)) becomeLeader(state)
}

/**
 * A candidate leads only when its own disk holds the new term. Otherwise it could crash, ask for votes in the
 * same term again, get them again, and append other entries with the same indexes.
 */
function isVoteSaved({ saves, currentTerm, id }: State): boolean {
  const saved = saves.savedHardState
  return saved.currentTerm === currentTerm && saved.votedFor === id
}

/**
 * Figure 3.1, RequestVote, receiver: decides about a vote. A node answers even if it does not know yet that it is a
 * voter. receive.ts has already rejected stale terms. It has also adopted a higher term, but not from a pre-vote.
 */
export function handleRequestVote(state: State, message: RequestVote): void {
  const reason = decideVote(state, message)
  const voteGranted = reason === 'granted'
  if (reason === 'leaderAlive' && isVoter(state.configurations.current, message.from)) {
    state.candidateTick = state.tick
  }
  if (voteGranted && !message.preVote) {
    // RaftNode.ready() (node.ts) hands the vote to the loop. The loop (shell/loop.ts) saves it before the response
    // leaves.
    state.votedFor = message.from
    resetElectionTimer(state) // gives the candidate time to win (§3.4)
  }
  respondToVote(state, message, reason)
}

function decideVote(state: State, message: RequestVote): VoteReason {
  const { lastLogIndex: index, lastLogTerm: term } = message
  if (state.recovering !== 0) return 'recovering'
  if (message.preVote && leaderIsAlive(state)) return 'leaderAlive'
  // Only a pre-vote can have a higher term here. This node has not voted in that term yet.
  const newTerm = message.term > state.currentTerm
  const repeated = !newTerm && state.votedFor === message.from
  const free = newTerm || state.votedFor === null || repeated
  if (!free) return 'alreadyVoted'
  const following = state.role.kind === 'follower' && state.role.leaderId !== null
  if (following && !newTerm && !repeated) return 'leaderAlive' // this term has its leader
  return isUpToDate({ term, index }, state.log.last) ? 'granted' : 'logBehind'
}

/**
 * A response that grants a pre-vote carries the term of the request. Every other response carries our own term, so that
 * a candidate whose term is too low learns a higher one and can win next time.
 */
export function respondToVote(state: State, message: RequestVote, reason: VoteReason): void {
  const { preVote, from: candidateId, term } = message
  const granted = reason === 'granted'
  state.output.events.push({ kind: 'voteCast', candidateId, term, preVote, granted, reason })
  const reply = replyTo(state, message)
  const response: RequestVoteResponse = {
    ...reply,
    type: 'RequestVoteResponse',
    term: granted && preVote ? term : reply.term,
    preVote,
    voteGranted: granted,
  }
  if (preVote) sendNow(state, response)
  else sendAfterSave(state, response)
}

/** A vote counts only once, and only in the election that asked for it. */
export function handleRequestVoteResponse(state: State, message: RequestVoteResponse): void {
  const { role } = state
  const { from, preVote, voteGranted: granted, term } = message
  const kind = preVote ? 'preCandidate' : 'candidate'
  if (role.kind !== kind || role.votes.has(from)) return
  if (message.sequence <= role.sinceSequence || message.sequence > state.sequence) return
  const asked = preVote && granted ? state.currentTerm + 1 : state.currentTerm
  if (term !== asked) return
  role.votes.set(from, granted)
  state.output.events.push({ kind: 'voteReceived', from, term, preVote, granted })
  countVotes(state)
}

/**
 * The leader transfers leadership to this node. There is no pre-vote, because the others are still in the old leader's
 * lease and would reject it (§3.10).
 */
export function handleTimeoutNow(state: State, message: TimeoutNow): void {
  const { role } = state
  const isFromLeader = role.kind === 'follower' && (role.leaderId ?? message.from) === message.from
  const ours = message.onRequest ? role.kind !== 'leader' : isFromLeader
  if (!ours || !isVoter(state.configurations.current, state.id) || !isPromotable(state)) return
  campaign(state, true)
}

/** Whether another voter is looking for a leader. Such a node asks again in each election timeout. */
export function hearsCandidate({ candidateTick, tick, options }: State): boolean {
  return candidateTick !== null && tick - candidateTick <= options.electionTimeoutMaxTicks
}

/** Whether we trust the responses and the terms of node `id`. */
export function isKnown(state: State, id: NodeId): boolean {
  const { role } = state
  if (role.kind === 'leader' && role.progress.has(id)) return true
  if (role.kind === 'follower' && role.leaderId === id) return true
  const open = state.configurations.since(state.commitIndex)
  return open.some((configuration) => isMember(configuration, id))
}
