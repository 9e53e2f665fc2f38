import { NOOP, type NodeId } from '../../music-raft/raft/messages.ts'
import { describeRejection, listNodes } from '../../music-raft/shell/message-words.ts'
import type { Rule, Words } from '../run/line.ts'
import type {
  AppendDecided,
  BackedUp,
  CommitLearned,
  Counted,
  Decision,
  Replaced,
  VoteDecided,
} from './decisions.ts'
import { capitalized } from './requests.ts'
import { RULES } from './rules.ts'
import { cellOf, entryWords } from './songs.ts'

/*
 * Each decision in a sentence, and its comparison in the voice of the node. The verdict is always that of the core. If
 * the operands speak against it, the comparison says "although".
 */

/** `isReal`: the run replays a real cluster, whose queue may refuse a committed request. So it is not called safe. */
export function decisionWords(who: string, decision: Decision, isReal: boolean): Words | null {
  const safe = isReal ? 'committed' : 'safe (committed)'
  switch (decision.kind) {
    case 'voteDecided':
      return voteWords(who, decision)
    case 'appendDecided':
      return appendWords(who, decision)
    case 'replaced':
      return replacedWords(who, decision)
    case 'backedUp':
      return backedUpWords(who, decision)
    case 'counted':
      return decision.committed ? commitWords(who, decision, safe) : waitWords(who, decision, safe)
    case 'commitLearned':
      return learnedWords(who, decision, safe)
  }
}

/** For example `3 is higher than my 2`. */
export function compared(theirs: number, mine: number): string {
  if (theirs === mine) return `${theirs} is the same as mine`
  return `${theirs} is ${theirs > mine ? 'higher' : 'lower'} than my ${mine}`
}

/** For example `nodes 1, 2 and 4`. */
export function nodesWords(ids: readonly NodeId[]): string {
  return `${ids.length === 1 ? 'node' : 'nodes'} ${listNodes(ids)}`
}

function voteWords(who: string, decision: VoteDecided): Words {
  const { from, term, preVote } = decision.request
  const [yes, no] = preVote ? ['would vote', 'would not vote'] : ['votes', 'does not vote']
  const when = preVote ? '(pre-vote)' : `in term ${term}`
  const text = `${who} ${decision.granted ? yes : no} for node ${from} ${when}.`
  return { text, weight: 'plain', ...(decision.granted ? grant(decision) : refusal(decision)) }
}

interface Reason {
  readonly why: string
  readonly rule: Rule
}

function logsCompared({ request, before: { last } }: VoteDecided): string {
  const { lastLogIndex, lastLogTerm } = request
  if (lastLogIndex === 0 && last.index === 0) return 'both our logs are empty'
  if (last.index === 0) return `my log is empty, and its log ends at index ${lastLogIndex}`
  if (lastLogTerm !== last.term) return `its last term ${compared(lastLogTerm, last.term)}`
  return `our last terms are both ${last.term}, and its last index ${compared(lastLogIndex, last.index)}`
}

function grant(decision: VoteDecided): Reason {
  const { request, before } = decision
  const lead = request.lastLogTerm - before.last.term || request.lastLogIndex - before.last.index
  if (lead < 0) return { why: `Granted, although ${logsCompared(decision)}.`, rule: RULES.logs }
  if (before.recovering) return { why: 'Granted, although I lost my disk.', rule: RULES.recovery }
  const why = `Granted: ${logsCompared(decision)}.`
  if (request.preVote) return { why, rule: RULES.preVote }
  const earlier = before.term === request.term ? before.votedFor : null
  if (earlier !== null && earlier !== request.from) {
    return { why: `Granted, although I voted for node ${earlier} in this term.`, rule: RULES.vote }
  }
  const vote = earlier === null ? 'I had not voted in this term.' : 'It had my vote already.'
  return { why: `${why} ${vote}`, rule: before.last.index === 0 ? RULES.vote : RULES.logs }
}

function refusal(decision: VoteDecided): Reason {
  const { request, before, reason } = decision
  const named = (id: NodeId | null) => (id === request.to ? 'myself' : `node ${id}`)
  switch (reason) {
    case 'staleTerm':
      return {
        why: `Refused: its term ${compared(request.term, before.term)}.`,
        rule: RULES.higherTerm,
      }
    case 'alreadyVoted':
      return {
        why: `Refused: in term ${before.term}, I voted for ${named(before.votedFor)} already.`,
        rule: RULES.vote,
      }
    case 'leaderAlive': {
      const leader = before.leaderId === null ? 'a leader' : `my leader, node ${before.leaderId}`
      const fact = before.leaderId === request.to ? 'I lead' : `I still hear ${leader},`
      return { why: `Refused: ${fact} in term ${before.term}.`, rule: RULES.preVote }
    }
    case 'recovering':
      return {
        why: 'Refused: I lost my disk, and do not know whom I voted for.',
        rule: RULES.recovery,
      }
    default:
      return { why: `Refused: ${logsCompared(decision)}.`, rule: RULES.logs }
  }
}

function appendWords(who: string, decision: AppendDecided): Words {
  const { request, before, success } = decision
  const isStale = request.term < before.term
  const fact = isStale ? `its term ${compared(request.term, before.term)}` : logMatch(decision)
  const rule = isStale ? RULES.higherTerm : RULES.conflict
  const last = request.entries.at(-1)
  if (!success || last === undefined) {
    const text = `${who} says no to node ${request.from} (AppendEntries).`
    return { text, why: `Rejected: ${fact}.`, weight: 'plain', rule }
  }
  const what =
    request.entries.length === 1
      ? `${entryWords(cellOf(last))} at index ${last.index}`
      : `the entries ${request.prevLogIndex + 1} to ${last.index}`
  const why = `Accepted${isStale || !hasPrevious(decision) ? ', although' : ':'} ${fact}.`
  return { text: `${who} takes ${what}.`, why, weight: 'plain', rule }
}

function hasPrevious({ request, before, heldTerm }: AppendDecided): boolean {
  if (heldTerm === null) return request.prevLogIndex < before.firstIndex
  return heldTerm === request.prevLogTerm
}

function logMatch(decision: AppendDecided): string {
  const { request, before, heldTerm } = decision
  const { prevLogIndex, prevLogTerm } = request
  const entry = `entry ${prevLogIndex} of term ${prevLogTerm}`
  if (prevLogIndex === 0) return 'no entry comes before it'
  if (hasPrevious(decision)) {
    return heldTerm === null ? `my snapshot covers ${entry}` : `I have ${entry}, which comes before`
  }
  const instead =
    heldTerm === null ? `My log ends at index ${before.last.index}` : `Mine is of term ${heldTerm}`
  return `I have no ${entry}. ${instead}`
}

function replacedWords(who: string, { index, heldTerm, leaderTerm }: Replaced): Words {
  const why =
    heldTerm === leaderTerm
      ? `Deleted, although my entry ${index} and the leader’s are both of term ${heldTerm}.`
      : `Conflict: my entry ${index} is of term ${heldTerm}, and the leader’s is of term ${leaderTerm}.`
  const text = `${who} throws away its entries from place (index) ${index} on.`
  return { text, why, weight: 'main', rule: RULES.conflict }
}

function backedUpWords(who: string, { response, from, to }: BackedUp): Words {
  const peer = response.from
  const why = `Node ${peer} said no: “${describeRejection(response)}”.`
  const text = `${who} tries earlier: its nextIndex for node ${peer} goes back from ${from} to ${to}.`
  return { text, why, weight: 'main', rule: RULES.backUp }
}

function disksWords({ holders, voters }: Counted): string {
  const known = holders.length === 0 ? '' : ` (${nodesWords(holders)})`
  return `on ${holders.length} of ${voters} disks${known}`
}

function commitWords(who: string, decision: Counted, safe: string): Words {
  const { entry, currentTerm, holders, quorum, commitIndexBefore } = decision
  const disks = disksWords(decision)
  let why = `Committed: known to be ${disks}, a majority, and of this term, ${currentTerm}.`
  if (holders.length < quorum) why = `Committed, although only ${disks}. A majority is ${quorum}.`
  else if (entry.term !== currentTerm) {
    why = `Committed: ${disks}, although of term ${entry.term}, and this is term ${currentTerm}.`
  }
  const isAlone = entry.index === commitIndexBefore + 1
  const earlier = isAlone ? '' : ', and with it all entries before it'
  const text = `${who} calls ${entryWords(entry)} at index ${entry.index} ${safe}${earlier}.`
  const weight = isAlone && entry.command === NOOP ? 'plain' : 'main'
  return { text, why, weight, rule: RULES.commit }
}

function waitWords(who: string, decision: Counted, safe: string): Words {
  const { entry, currentTerm, holders, quorum } = decision
  const disks = disksWords(decision)
  const what = `${entryWords(entry)} at index ${entry.index}`
  if (holders.length >= quorum && entry.term !== currentTerm) {
    const text = `${capitalized(what)} is on most disks, but ${who.toLowerCase()} does not call it ${safe}.`
    const why = `Not committed: ${disks}, but of term ${entry.term}, and this is term ${currentTerm}. It takes an entry of term ${currentTerm} on ${quorum} disks.`
    return { text, why, weight: 'main', rule: RULES.commit }
  }
  const why = `Not committed: known to be ${disks}, and a majority is ${quorum}.`
  const text = `${who} counts the disks that have ${what}.`
  return { text, why, weight: 'plain', rule: RULES.commit }
}

function learnedWords(who: string, decision: CommitLearned, safe: string): Words | null {
  const { entry, leaderCommit, commitIndexBefore } = decision
  if (entry.command === NOOP && entry.index === commitIndexBefore + 1) return null
  const text = `${who} learns that ${entryWords(entry)} at index ${entry.index} is ${safe}.`
  const why = `leaderCommit ${leaderCommit} is higher than my commitIndex ${commitIndexBefore}.`
  return { text, why, weight: 'plain', rule: RULES.conflict }
}
