import type { Refusal } from '../../picture-2pc/protocol/messages.ts'
import { actionWords as commonWords } from '../run/action-words.ts'
import type { Line, Pill, Rule } from '../run/line.ts'
import type { Name } from '../world/process.ts'
import type { Recording, TimedEvent } from '../world/recording.ts'
import type { TimedAction } from '../world/world.ts'
import { COORDINATOR } from './coordinator-driver.ts'
import { eventsOf, receivedDecision, votesIn, type Watched } from './queries.ts'
import { labelOf, type Transaction } from './transactions.ts'
import type { CommitEvent, CommitMessage, CommitRequest } from './types.ts'

type Words = Pick<Line, 'text' | 'weight' | 'rule'>

const PRESUMED_ABORT =
  '“Transaction Management in the R* Distributed Database Management System” (Mohan, Lindsay, Obermarck 1986)'
const TERMINATION =
  '§7.4 of “Concurrency Control and Recovery in Database Systems” (Bernstein, Hadzilacos, Goodman 1987)'

const rule = (term: string, file: string, name: string, source = PRESUMED_ABORT): Rule => ({
  term,
  source,
  code: { file: `picture-2pc/protocol/${file}`, name },
})

export const RULES = {
  ask: rule('phase 1: voting', 'coordinator.ts', '#onBegin'),
  yes: rule('prepared', 'participant.ts', '#onVoteRequest'),
  no: rule('vote abort', 'participant.ts', '#onVoteRequest'),
  decide: rule('commit point', 'coordinator.ts', '#decide'),
  told: rule('phase 2: decision', 'participant.ts', '#onDecision'),
  doubt: rule('in doubt', 'participant.ts', '#onAnswer'),
  asked: rule('cooperative termination', 'participant.ts', '#answer', TERMINATION),
} as const

export function nodeWords(name: Name): string {
  if (name === COORDINATOR) return 'The coordinator'
  return `${name.startsWith('c') ? 'Coordinator' : 'Node'} ${name.slice(1)}`
}

/** Real pictures have a file name extension. */
export function pictureWords(filename: string): string {
  return filename.includes('.') ? filename : `the ${filename}`
}

/** What a transaction asks for, and what a node does after each decision. Recordings also have uploads and likes. */
const OPERATIONS = {
  delete: { asks: 'delete', commit: 'deletes', abort: 'keeps' },
  upload: { asks: 'store', commit: 'stores', abort: 'does not store' },
  like: { asks: 'like', commit: 'likes', abort: 'does not like' },
} as const

/** For example `T2: delete boat.png`. */
export function transactionWords({ label, operation, filename }: Transaction): string {
  const asks = operation === null ? '' : `${OPERATIONS[operation].asks} `
  return `${label}: ${asks}${pictureWords(filename)}`
}

const REASONS: Partial<Record<Refusal, string>> = {
  DISK_FULL: 'its disk is full, so it has no room for a promise',
  PICTURE_NOT_FOUND: 'it has no such picture',
  PICTURE_LOCKED: 'another transaction holds the picture',
  TRANSACTION_ABORTED: 'it promised another node to say no',
  NODE_RESTARTED: 'it was off, and does not know what it said before',
}

/** Describes an event in words. Null if it is not important enough for a line. */
export function wordsOf(
  { at, node, event }: TimedEvent<CommitEvent>,
  recording: Recording<Watched>,
): Words | null {
  const who = nodeWords(node)
  switch (event.kind) {
    case 'began': {
      const text = `${who} begins ${labelOf(recording, event.transactionId)} and asks all three: can you ${OPERATIONS[event.operation].asks} ${pictureWords(event.filename)}?`
      return { text, weight: 'main', rule: RULES.ask }
    }
    case 'prepared': {
      const text = `${who} says yes and locks ${pictureWords(event.filename)}. From now on it must wait for the decision.`
      return { text, weight: 'plain', rule: RULES.yes }
    }
    case 'votedNo': {
      const text = `${who} says no: ${REASONS[event.reason] ?? 'it cannot'}.`
      return { text, weight: 'main', rule: RULES.no }
    }
    case 'stillInDoubt': {
      const text = `${who} is in doubt. It asked, and nobody could tell the decision. It keeps ${pictureWords(event.filename)} locked and asks again.`
      return { text, weight: 'main', rule: RULES.doubt }
    }
    default:
      return (
        inferenceWords({ at, node, event }, recording) ??
        decisionWords(who, { at, node, event }, recording)
      )
  }
}

/** What the coordinator knows of a participant whose part is missing from a recording. */
function inferenceWords(
  { at, event }: TimedEvent<CommitEvent>,
  recording: Recording<Watched>,
): Words | null {
  if (!('from' in event) || recording.moment(event.from, at)?.health !== 'unknown') return null
  const hears = (what: string): Words => {
    const text = `The coordinator hears from ${nodeWords(event.from).toLowerCase()}: ${what}.`
    return { text, weight: 'plain', rule: null }
  }
  if (event.kind === 'acknowledged') return hears('done')
  if (event.kind !== 'voted' || event.vote.vote === 'none') return null
  return hears(event.vote.vote === 'commit' ? 'yes' : 'no')
}

function decisionWords(
  who: string,
  { at, node, event }: TimedEvent<CommitEvent>,
  recording: Recording<Watched>,
): Words | null {
  switch (event.kind) {
    case 'voted':
      if (event.vote.vote !== 'none') return null
      return {
        text: `${who} heard nothing from ${nodeWords(event.from).toLowerCase()} in time, and takes that for a no.`,
        weight: 'plain',
        rule: RULES.decide,
      }
    case 'decided': {
      const events = eventsOf(recording, event.transactionId, at)
      // Without the recording of its coordinator, a transaction counts as a delete.
      const began = events.find((each) => each.kind === 'began')
      const operation = OPERATIONS[began?.operation ?? 'delete']
      if (!('by' in event)) {
        const heard = `${who} heard ${votesIn(events)}.`
        const text =
          event.decision === 'commit'
            ? `${heard} It writes “commit” to its disk: now it is decided.`
            : `${heard} So nobody may ${operation.asks}.`
        return { text, weight: 'main', rule: RULES.decide }
      }
      const does = `${operation[event.decision]} ${pictureWords(event.filename)}`
      if (!event.asked) return { text: `${who} ${does}.`, weight: 'plain', rule: RULES.told }
      const asked = receivedDecision(recording, event.transactionId, node, at)
        ? `asked ${nodeWords(event.by).toLowerCase()} and`
        : 'got no decision, guesses, and'
      return { text: `${who} ${asked} ${does}.`, weight: 'main', rule: RULES.asked }
    }
    default:
      return null
  }
}

/** Describes an action of the viewer in words. Null if an event of a node says the same. */
export function actionWords(
  action: TimedAction<CommitRequest | { readonly kind: 'timeout' }>,
): string | null {
  if (action.kind !== 'ask') return commonWords(action, nodeWords)
  const who = nodeWords(action.node).toLowerCase()
  switch (action.request.kind) {
    case 'fill':
      return `You filled the disk of ${who}.`
    case 'empty':
      return `You made room on the disk of ${who}.`
    case 'timeout':
      return `You let the time of ${who} run out.`
    case 'deleteAll':
      return null
  }
}

/** How a message looks while it is in flight. */
export function pillOf(message: CommitMessage): Pill {
  switch (message.kind) {
    case 'VoteRequest':
      return {
        text: 'can you?',
        tone: 'ask',
        title: `Can you ${OPERATIONS[message.operation.kind].asks} ${pictureWords(message.filename)}? (VoteRequest)`,
      }
    case 'Vote':
      return message.vote.granted
        ? { text: 'yes', tone: 'yes', title: 'Yes, I can (vote commit)' }
        : { text: 'no', tone: 'no', title: 'No, I cannot (vote abort)' }
    case 'GlobalCommit':
      return {
        text: 'do it!',
        tone: 'data',
        title: `Do as you promised with ${pictureWords(message.filename)} (GlobalCommit)`,
      }
    case 'GlobalAbort':
      return {
        text: 'keep it',
        tone: 'data',
        title: `Leave ${pictureWords(message.filename)} as it is (GlobalAbort)`,
      }
    case 'Ack':
      return { text: 'done', tone: 'quiet', title: 'Done (Ack)' }
    case 'Refused':
      return { text: '??', tone: 'no', title: `I cannot do that: ${message.reason}` }
    case 'DecisionRequest':
      return { text: 'and now?', tone: 'ask', title: 'What was decided? (DecisionRequest)' }
    case 'DecisionReply':
      return ANSWERS[message.answer]
    case 'Hello':
      return message.supersedes === null
        ? { text: 'hello', tone: 'quiet', title: 'Whom have you listened to so far? (Hello)' }
        : { text: 'hello', tone: 'quiet', title: 'Listen to me from now on (Hello)' }
    case 'HelloReply':
      return { text: 'hello', tone: 'quiet', title: 'This is whom I listen to (HelloReply)' }
    case 'Started':
      return { text: 'hello', tone: 'quiet', title: 'I am back' }
  }
}

const ANSWERS = {
  commit: { text: 'do it!', tone: 'data', title: 'It was decided: commit' },
  abort: { text: 'keep it', tone: 'data', title: 'It was decided: abort' },
  pending: { text: 'wait', tone: 'quiet', title: 'It is not decided yet' },
  inDoubt: { text: 'no idea', tone: 'no', title: 'I am in doubt myself' },
  unknown: { text: 'no idea', tone: 'no', title: 'I cannot know' },
} as const
