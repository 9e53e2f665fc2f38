import type { Operation, Refusal } from '../../picture-2pc/protocol/messages.ts'
import { actionWords as commonWords } from '../run/action-words.ts'
import { lastEvent } from '../run/details.ts'
import type { Pill, Rule, Words } from '../run/line.ts'
import { withNodeNames } from '../run/names.ts'
import type { Name } from '../world/process.ts'
import type { Recording, TimedEvent } from '../world/recording.ts'
import type { TimedAction } from '../world/world.ts'
import { COORDINATOR } from './coordinator-driver.ts'
import { eventsOf, isGuess, lastVotes, participants, votesIn, type Watched } from './queries.ts'
import { labelOf, type Transaction, transactionsOf } from './transactions.ts'
import type { Answer, CommitEvent, CommitMessage, CommitRequest, ShownRecord } from './types.ts'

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
  presumed: rule('presumed abort', 'coordinator.ts', '#answer'),
  askedAgain: rule('decision request', 'coordinator.ts', '#answer'),
  asked: rule('cooperative termination', 'participant.ts', '#answer', TERMINATION),
} as const

export function nodeWords(name: Name): string {
  if (name === COORDINATOR) return 'The coordinator'
  return `${name.startsWith('c') ? 'Coordinator' : 'Node'} ${name.slice(1)}`
}

/** A sentence of a core or of a checker, with the names that the page gives to transactions and nodes. */
export function withNames(text: string, recording: Recording<Watched>): string {
  const labelled = text.replace(
    /\w[\w.-]*\w/g,
    (word) => transactionsOf(recording).get(word)?.label ?? word,
  )
  return withNodeNames(labelled, nodeWords)
}

/** Real pictures have a file name extension. */
export function pictureWords(filename: string): string {
  return filename.includes('.') ? filename : `the ${filename}`
}

/** What a transaction asks for, and what a node does after each decision. Recordings also have uploads and likes. */
const OPERATIONS: Record<Operation['kind'], Record<'asks' | 'commit' | 'abort', string>> = {
  delete: { asks: 'delete', commit: 'deletes', abort: 'keeps' },
  upload: { asks: 'store', commit: 'stores', abort: 'does not store' },
  like: { asks: 'like', commit: 'likes', abort: 'does not like' },
}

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
      const why = `Yes: I can do it, and nobody else held the lock. ${writeWords({ at, node, event }, 'prepare', recording)}`
      return { text, why, weight: 'plain', rule: RULES.yes }
    }
    case 'votedNo': {
      const text = `${who} says no: ${REASONS[event.reason] ?? 'it cannot'}.`
      return { text, weight: 'main', rule: RULES.no }
    }
    case 'stillInDoubt': {
      const text = `${who} is in doubt: nobody could tell it the decision. It keeps ${pictureWords(event.filename)} locked and asks again.`
      return { text, why: doubtWords(event.answers), weight: 'main', rule: RULES.doubt }
    }
    case 'logged': {
      if (event.type !== 'end') return null
      const text = `${who} has heard “done” (Ack) from all, and writes “end”.`
      const why = event.isForced
        ? 'It is forced.'
        : 'Not forced: if it is lost, I only send the decision again.'
      return { text, why, weight: 'main', rule: null }
    }
    default:
      return (
        inferenceWords({ at, node, event }, recording) ??
        decisionWords(who, { at, node, event }, recording)
      )
  }
}

/** How the node wrote its record of this type: forced or not. Empty if it wrote none. */
function writeWords(
  { at, node, event }: TimedEvent<{ readonly transactionId: string }>,
  type: string,
  recording: Recording<Watched>,
): string {
  const logged = lastEvent(recording, node, at, (any) => {
    const each = any as CommitEvent
    return each.kind === 'logged' && each.transactionId === event.transactionId
  }) as CommitEvent | null
  if (logged?.kind !== 'logged' || logged.type !== type) return ''
  return logged.isForced
    ? `I forced “${type}” to my disk.`
    : `I write “${type}”, but do not wait for the disk.`
}

/** Why each node that was asked could not end the doubt. */
function doubtWords(answers: readonly Answer[]): string {
  const reasons = answers
    .toSorted((a, b) => a.from.localeCompare(b.from))
    .map(({ from, answer }) => {
      const who = nodeWords(from)
      if (answer === null) return `${who} did not answer in time.`
      if (answer === 'inDoubt') return `${who} is in doubt too.`
      if (answer === 'pending') return `${who} has not decided yet.`
      if (answer !== 'unknown')
        return `${who} said ${answer}, but I have had no handshake with it yet.`
      return from === COORDINATOR
        ? `${who} knows of no decision. It may presume abort only when a handshake (Hello) with all three shows that its disk lacks nothing.`
        : `${who} does not know.`
    })
  return reasons.join(' ')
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
        text: `${who} ${silenceWords(nodeWords(event.from).toLowerCase(), event.vote.reason)}, and takes that for a no.`,
        weight: 'plain',
        rule: RULES.decide,
      }
    case 'decided': {
      const events = eventsOf(recording, event.transactionId, at)
      // Without the recording of its coordinator, a transaction counts as a delete.
      const began = events.find((each) => each.kind === 'began')
      const operation = OPERATIONS[began?.operation ?? 'delete']
      const written = writeWords({ at, node, event }, event.decision, recording)
      if ('by' in event) {
        const does = `${operation[event.decision]} ${pictureWords(event.filename)}`
        const { text, why, weight, rule } = toldWords({ at, node, event }, recording)
        return { text: `${who} ${text}${does}.`, why: `${why} ${written}`.trim(), weight, rule }
      }
      const counted = `${who} counts ${votesIn(events)}.`
      const all = participants(recording, at).length
      const yes = lastVotes(events).filter((vote) => vote === 'commit')
      const count = `${yes.length} of ${all} said yes`
      if (event.decision === 'commit') {
        const text = `${counted} It writes “commit” to its disk: now it is decided.`
        const verdict = yes.length < all ? `Commit, although only ${count}.` : `Commit: ${count}.`
        const why = `${verdict} ${written} This is the point of no return.`
        return { text, why, weight: 'main', rule: RULES.decide }
      }
      const verdict =
        yes.length < all
          ? `Abort: ${count}, but a commit needs a yes from all.`
          : `Abort, although ${count}.`
      const why = `${verdict} I write no record of that (presumed abort).`
      return {
        text: `${counted} So nobody may ${operation.asks}.`,
        why,
        weight: 'main',
        rule: RULES.decide,
      }
    }
    default:
      return null
  }
}

/** Why the coordinator has no vote of a node. `reason` is in the words of the core. */
function silenceWords(node: string, reason: string): string {
  if (reason === 'it has restarted') return `learns that ${node} has restarted during the vote`
  return reason.startsWith('no answer')
    ? `heard nothing from ${node} in time`
    : `has no vote of ${node} (${withNodeNames(reason, nodeWords)})`
}

/** How a participant came to know the decision. `text` stands between its name and what it does. */
function toldWords(
  { at, event }: TimedEvent<Extract<CommitEvent, { by: string }>>,
  recording: Recording<Watched>,
): Required<Words> {
  const { by, asked, decision, transactionId } = event
  if (!asked) {
    const why = `The coordinator said ${decision}.`
    return { text: '', why, weight: 'plain', rule: RULES.told }
  }
  if (by !== COORDINATOR && !recording.moments.has(by)) {
    const why = `A heuristic decision: ${by} said ${decision}.`
    return { text: '', why, weight: 'main', rule: null }
  }
  if (isGuess(event)) {
    const why = `Decided on ${decision}, although nobody told me the decision.`
    return { text: 'got no decision, guesses, and ', why, weight: 'main', rule: RULES.doubt }
  }
  const text = `asked ${nodeWords(by).toLowerCase()} and `
  if (by !== COORDINATOR) {
    const isPresumed = eventsOf(recording, transactionId, at).some(
      (each) =>
        'asked' in each && each.asked && each.by === COORDINATOR && each.decision === 'abort',
    )
    const source = isPresumed ? ', which the coordinator has presumed since (presumed abort)' : ''
    const why = `The coordinator could not tell me, but ${nodeWords(by).toLowerCase()} said ${decision}${source}.`
    return { text, why, weight: 'main', rule: RULES.asked }
  }
  const label = labelOf(recording, transactionId)
  if (decision === 'commit') {
    const why = `The coordinator has a commit record of ${label}.`
    return { text, why, weight: 'main', rule: RULES.askedAgain }
  }
  return {
    text,
    why: presumedWords(recording, transactionId, at),
    weight: 'main',
    rule: RULES.presumed,
  }
}

/** Of several coordinators, only the active one answers. */
interface LogView {
  readonly kind: string
  readonly records: readonly ShownRecord[]
  readonly isActive?: boolean
}

/** Why the coordinator said abort. With a rule switched off, its log may say otherwise. */
function presumedWords(recording: Recording<Watched>, id: string, at: number): string {
  const label = labelOf(recording, id)
  const types = [...recording.moments.keys()].flatMap((node) => {
    const view = recording.moment(node, at)?.view as LogView | undefined
    if (view === undefined || view.kind === 'participant' || view.isActive === false) return []
    return view.records.flatMap(({ transactionId, type }) => (transactionId === id ? type : []))
  })
  if (types.includes('end'))
    return `The coordinator has forgotten ${label}, because all had said “done”. For what it does not know, it says abort (presumed abort).`
  if (types.includes('commit'))
    return `The coordinator said abort, although its log has a commit record of ${label}: it has not read that far.`
  return `The coordinator has no commit record of ${label}, and no record means abort (presumed abort).`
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
        ? { text: 'yes', tone: 'yes', title: 'Yes, I can (VoteCommit)' }
        : { text: 'no', tone: 'no', title: 'No, I cannot (VoteAbort)' }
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
      return { text: '??', tone: 'no', title: `I cannot do that: ${message.reason} (Refused)` }
    case 'DecisionRequest':
      return { text: 'and now?', tone: 'ask', title: 'What was decided? (DecisionRequest)' }
    case 'DecisionReply':
      return {
        ...ANSWERS[message.answer],
        title: `${ANSWERS[message.answer].title} (DecisionReply)`,
      }
    case 'Hello':
      return message.supersedes === null
        ? { text: 'hello', tone: 'quiet', title: 'Who is your coordinator? (Hello)' }
        : { text: 'hello', tone: 'quiet', title: 'Listen to me from now on (Hello)' }
    case 'HelloReply':
      return { text: 'hello', tone: 'quiet', title: 'This is my coordinator (HelloReply)' }
    case 'Started':
      return { text: 'hello', tone: 'quiet', title: 'I am back (Started)' }
  }
}

const ANSWERS = {
  commit: { text: 'do it!', tone: 'data', title: 'It was decided: commit' },
  abort: { text: 'keep it', tone: 'data', title: 'It was decided: abort' },
  pending: { text: 'wait', tone: 'quiet', title: 'It is not decided yet' },
  inDoubt: { text: 'no idea', tone: 'no', title: 'I am in doubt myself' },
  unknown: { text: 'no idea', tone: 'no', title: 'I cannot know' },
} as const
