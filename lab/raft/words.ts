import { actionWords as commonWords } from '../run/action-words.ts'
import type { Words } from '../run/line.ts'
import { secondsOf } from '../run/time-words.ts'
import type { Name } from '../world/process.ts'
import type { Recording, TimedEvent } from '../world/recording.ts'
import type { TimedAction } from '../world/world.ts'
import { compared, decisionWords, nodesWords } from './decision-words.ts'
import type { Inference } from './inference.ts'
import { eventsOfKind, splitVotes } from './queries.ts'
import type { LabRaftEvent, RaftTypes, RaftView } from './raft-process.ts'
import { RULES } from './rules.ts'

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
      return roleWords(who, event, recording.moment(node, at - 1)?.view)
    case 'voteDecided':
    case 'appendDecided':
    case 'replaced':
    case 'backedUp':
    case 'counted':
    case 'commitLearned':
      return decisionWords(who, event, isReal)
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
      const voters = [Number(node.slice(1)), ...votes.map((each) => each.event.from)]
      const quorum = recording.moment(node, at)?.view.quorum ?? 0
      const by = `Elected by ${nodesWords(voters.toSorted((a, b) => a - b))}`
      const why = `${by}, ${voters.length < quorum ? 'although' : 'and'} a majority is ${quorum}.`
      return { text, why, weight: 'main', rule: RULES.won }
    }
    case 'taken': {
      const text = `${who} took ${event.asked.what} and sends it to the others. It is not ${isReal ? 'committed' : 'safe (committed)'} yet.`
      return { text, weight: 'main', rule: RULES.propose }
    }
    case 'acknowledged': {
      const end = isReal ? `. ${MAY_REFUSE}` : ', and answers the client: it is safe.'
      const text = `${who} carries out (applies) ${event.asked.what}${end}`
      return { text, weight: 'plain', rule: null }
    }
    case 'inference':
      return inferenceWords(event)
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
  before: RaftView | undefined,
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
  if (before?.role === 'leader') {
    const text = `${who} hears that term ${term} has begun, so it stops leading.`
    const why = `Term ${compared(term, before.term)}.`
    return { text, why, weight: 'main', rule: RULES.higherTerm }
  }
  return null
}

/** Describes an action of the viewer in words. Null if an event of a node says the same. */
export function actionWords(action: TimedAction<RaftTypes['request']>): string | null {
  if (action.kind !== 'ask') return commonWords(action, nodeWords)
  if (action.request.kind === 'add') return null
  return `You let the time of ${nodeWords(action.node).toLowerCase()} run out.`
}
