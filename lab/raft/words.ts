import { type Message, NOOP } from '../../music-raft/raft/messages.ts'
import type { VoteReason } from '../../music-raft/raft/ready.ts'
import { actionWords as commonWords } from '../run/action-words.ts'
import type { Line, Pill, Rule } from '../run/line.ts'
import { secondsOf } from '../run/time-words.ts'
import type { Name } from '../world/process.ts'
import type { Recording, TimedEvent } from '../world/recording.ts'
import type { TimedAction } from '../world/world.ts'
import type { Inference } from './inference.ts'
import { eventsOfKind, splitVotes } from './queries.ts'
import type { LabRaftEvent, RaftTypes } from './raft-process.ts'
import { capitalized } from './requests.ts'
import { songOf } from './songs.ts'

type Words = Pick<Line, 'text' | 'weight' | 'rule'>

const rule = (term: string, section: string | null, file: string, name: string): Rule => ({
  term,
  source:
    section === null
      ? 'A rule of this project'
      : `${section} of “Consensus: Bridging Theory and Practice” (Ongaro 2014)`,
  code: { file: `music-raft/raft/${file}`, name },
})

export const RULES = {
  timeout: rule('election timeout', '§3.4', 'election.ts', 'electionTimeout'),
  suspected: rule('fast failover', null, 'election.ts', 'suspectLeader'),
  preVote: rule('pre-vote', '§9.6', 'election.ts', 'campaignPreVote'),
  campaign: rule('candidate', '§3.4', 'election.ts', 'campaign'),
  vote: rule('one vote a term', '§3.4', 'election.ts', 'decideVote'),
  logs: rule('election restriction', '§3.6.1', 'quorum.ts', 'isUpToDate'),
  won: rule('majority', '§3.4', 'quorum.ts', 'tally'),
  commit: rule('commitment', '§3.6.2', 'replication.ts', 'advanceCommit'),
  propose: rule('log replication', '§3.5', 'leader.ts', 'handlePropose'),
  conflict: rule('log matching', '§3.5', 'follower.ts', 'handleAppendEntries'),
  quorumLost: rule('check quorum', '§6.2', 'step-down.ts', 'isQuorumActive'),
  higherTerm: rule('term', '§3.3', 'role.ts', 'becomeFollower'),
  recovery: rule('lost disk', null, 'recovery.ts', 'noteRecovery'),
} as const

/** A recording holds the log, and not the answers of the queue. A vote for a song that has just been played is committed too. */
const MAY_REFUSE = 'The queue may still refuse it.'

export function nodeWords(name: Name): string {
  return `Node ${name.slice(1)}`
}

/** Describes an event in words. Null if it is not important enough for a line. */
export function wordsOf(
  { at, node, event }: TimedEvent<LabRaftEvent>,
  recording: Recording<RaftTypes>,
): Words | null {
  const who = nodeWords(node)
  const { size } = recording.moments
  const isReal = recording.real !== null
  switch (event.kind) {
    case 'electionTimeout': {
      const timer = recording.moment(node, at - 1)?.view.timer
      const waited =
        timer == null
          ? ''
          : ` for ${secondsOf(recording.clockAt(at) - recording.clockAt(timer.from))}`
      const text = `${who} heard no leader${waited}, so it wants to lead.`
      return { text, weight: 'main', rule: RULES.timeout }
    }
    case 'leaderSuspected': {
      const text = `${who} has lost the connection to its leader, node ${event.leaderId}, so it shortens its election timeout.`
      return { text, weight: 'main', rule: RULES.suspected }
    }
    case 'roleChanged':
      return roleWords(who, event, recording.moment(node, at - 1)?.view.role === 'leader')
    case 'voteCast':
      return voteWords(who, event)
    case 'voteReceived': {
      const split = event.granted ? splitVotes(recording, event.term, at) : null
      if (split === null) return null
      const counts = split.map(
        ({ name, view }) => `${nodeWords(name).toLowerCase()} has ${view.votes}`,
      )
      const text = `Split vote, nobody wins term ${event.term}: ${counts.join(', ')}, and ${split[0]?.view.quorum} are needed.`
      return { text, weight: 'main', rule: RULES.won }
    }
    case 'becameLeader': {
      const { term } = event
      const votes = eventsOfKind({ recording }, 'voteReceived', 0).filter(
        (each) =>
          each.node === node &&
          each.event.term === term &&
          each.event.granted &&
          !each.event.preVote,
      )
      const text = `${who} has ${votes.length + 1} of ${size} votes: it leads term ${term}.`
      return { text, weight: 'main', rule: RULES.won }
    }
    case 'taken': {
      const text = `${who} took ${event.asked.what} and sends it to the others. It is not ${isReal ? 'committed' : 'safe'} yet.`
      return { text, weight: 'main', rule: RULES.propose }
    }
    case 'acknowledged': {
      const { index, term, asked } = event
      const logs = [...recording.moments.keys()].map((name) => {
        const moment = recording.moment(name, at)
        return moment?.health === 'unknown' ? undefined : moment?.view.log
      })
      const having = logs.filter((log) =>
        log?.some((cell) => cell.index === index && cell.term === term),
      )
      // Of a long log, only the last entries are known here, and nothing of a node without a part.
      const known = logs.filter((log) => log !== undefined && (log[0]?.index ?? 0) <= index)
      const isCounted = having.length > size / 2 || known.length === size
      const disks = isCounted ? `${having.length} of ${size}` : 'most'
      const verdict = isReal ? `has committed the request. ${MAY_REFUSE}` : 'calls it safe.'
      const text = `${capitalized(asked.what)} is on ${disks} disks. ${who} ${verdict}`
      return { text, weight: 'main', rule: RULES.commit }
    }
    case 'inference':
      return inferenceWords(event)
    case 'truncated': {
      const text = `${who} throws away place ${event.from} and all after it: the leader has something else there.`
      return { text, weight: 'main', rule: RULES.conflict }
    }
    case 'recovering':
      if (`n${event.id}` === node) return null
      return {
        text: `${who} learns that node ${event.id} lost its disk, and does not count it for now.`,
        weight: 'plain',
        rule: RULES.recovery,
      }
    case 'recovered':
      if (`n${event.id}` !== node) return null
      return {
        text: `${who} has caught up with what its old disk knew, and may vote again.`,
        weight: 'plain',
        rule: RULES.recovery,
      }
    default:
      return null
  }
}

/** What the others know of a node whose part is missing. */
function inferenceWords(event: Inference): Words {
  const who = `node ${event.id}`
  switch (event.what) {
    case 'leads':
      return {
        text: `The others hear that ${who} leads term ${event.term}.`,
        weight: 'main',
        rule: null,
      }
    case 'follows':
      return {
        text: `The leader of term ${event.term} gets answers from ${who}.`,
        weight: 'plain',
        rule: null,
      }
    case 'took':
      return {
        text: `The others get ${event.asked.what} from ${who}.`,
        weight: 'main',
        rule: RULES.propose,
      }
    case 'committed':
      return {
        text: `The others hear from ${who} that ${event.asked.what} is committed. ${MAY_REFUSE}`,
        weight: 'main',
        rule: RULES.commit,
      }
    case 'silent': {
      const why = event.wasLeader ? ' It has stopped, or it is cut off.' : ''
      return {
        text: `From here on, no recorded node hears from ${who}.${why}`,
        weight: 'deed',
        rule: null,
      }
    }
  }
}

function roleWords(
  who: string,
  { role, term, reason }: Extract<LabRaftEvent, { kind: 'roleChanged' }>,
  hasLed: boolean,
): Words | null {
  if (role === 'candidate') {
    const text = `${who} begins term ${term}, votes for itself, and asks for the other votes.`
    return { text, weight: 'main', rule: RULES.campaign }
  }
  if (role !== 'follower') return null
  if (reason === 'quorumLost') {
    const text = `${who} heard too few of the others for a whole election timeout, so it stops leading.`
    return { text, weight: 'main', rule: RULES.quorumLost }
  }
  if (hasLed) {
    const text = `${who} hears that term ${term} has begun, so it stops leading.`
    return { text, weight: 'main', rule: RULES.higherTerm }
  }
  return null
}

const REFUSALS: Partial<Record<VoteReason, { readonly why: string; readonly rule: Rule }>> = {
  alreadyVoted: { why: 'it has voted in this term already', rule: RULES.vote },
  logBehind: { why: 'its own playlist is newer', rule: RULES.logs },
  leaderAlive: { why: 'it still hears its leader', rule: RULES.preVote },
  recovering: { why: 'it lost its disk and does not know whom it voted for', rule: RULES.recovery },
  staleTerm: { why: 'that term is over', rule: RULES.higherTerm },
}

function voteWords(who: string, event: Extract<LabRaftEvent, { kind: 'voteCast' }>): Words | null {
  const { candidateId, granted, preVote, reason, term } = event
  if (granted) {
    if (preVote) return null
    const text = `${who} votes for node ${candidateId} in term ${term}.`
    return { text, weight: 'plain', rule: RULES.vote }
  }
  const refusal = REFUSALS[reason]
  if (refusal === undefined) return null
  const what = preVote ? 'would not vote' : 'does not vote'
  const text = `${who} ${what} for node ${candidateId}: ${refusal.why}.`
  return { text, weight: 'plain', rule: refusal.rule }
}

/** Describes an action of the viewer in words. Null if an event of a node says the same. */
export function actionWords(action: TimedAction<RaftTypes['request']>): string | null {
  if (action.kind !== 'ask') return commonWords(action, nodeWords)
  if (action.request.kind === 'add') return null
  return `You let the time of ${nodeWords(action.node).toLowerCase()} run out.`
}

/** How a message looks while it is in flight. */
export function pillOf(message: Message): Pill {
  switch (message.type) {
    case 'RequestVote':
      return message.preVote
        ? { text: 'may I?', tone: 'ask', title: 'Would you vote for me?' }
        : { text: 'vote?', tone: 'ask', title: `Vote for me in term ${message.term}` }
    case 'RequestVoteResponse':
      return message.voteGranted
        ? { text: 'yes', tone: 'yes', title: message.preVote ? 'I would vote for you' : 'My vote' }
        : { text: 'no', tone: 'no', title: 'No vote for you' }
    case 'AppendEntries': {
      const songs = message.entries.flatMap((entry) => songOf(entry) ?? [])
      if (songs.length > 0) {
        const all = songs.join(' ')
        const text = all.length > 14 ? `♪ ${all.slice(0, 13)}…` : `♪ ${all}`
        return { text, tone: 'data', title: `Take song ${songs.join(', ')}` }
      }
      if (message.entries.some(({ command }) => command === NOOP)) {
        return { text: 'I lead', tone: 'data', title: `I lead term ${message.term}` }
      }
      if (message.entries.some(({ command }) => command === 'ADDS')) {
        return { text: '♪ songs', tone: 'data', title: 'Take a list of songs' }
      }
      if (message.entries.length > 0)
        return { text: 'note it', tone: 'data', title: 'Write this into your copy of the log' }
      return { text: '♥', tone: 'quiet', title: 'I am still here (heartbeat)' }
    }
    case 'AppendEntriesResponse':
      return message.success
        ? { text: '', tone: 'quiet', title: `I have everything up to place ${message.matchIndex}` }
        : { text: 'no', tone: 'no', title: 'My playlist or my term is another one' }
    default:
      return { text: '', tone: 'quiet', title: message.type }
  }
}
