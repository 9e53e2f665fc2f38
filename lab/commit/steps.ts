import type { Step } from '../../common/sequence/sequence.ts'
import type { PictureTraceBody, PictureTraceEvent } from '../../picture-2pc/diagram/events.ts'
import { pictureSteps } from '../../picture-2pc/diagram/steps.ts'
import { withNodeNames } from '../run/names.ts'
import type { End } from '../run/stretch.ts'
import type { Name } from '../world/process.ts'
import type { TimedEvent } from '../world/recording.ts'
import type { CommitEvent, CommitMessage } from './types.ts'
import { nodeWords } from './words.ts'

interface CommitStretch {
  readonly events: readonly TimedEvent<CommitEvent>[]
  readonly ends: readonly End<CommitMessage>[]
}

/** What happened in two-phase commit, as the steps of a sequence diagram. As on the live pages, handshakes are left out. */
export function stepsOf({ events, ends }: CommitStretch): readonly Step[] {
  const at = (node: Name, time: number, body: PictureTraceBody | null): PictureTraceEvent | [] =>
    body === null ? [] : { ...body, node: nodeWords(node), time }
  const steps = pictureSteps([
    ...events.flatMap((each) => at(each.node, each.at, bodyOf(each.event))),
    ...ends.flatMap((end) => at(end.node, end.at, messageOf(end))),
  ])
  // A real node always forces its commit record. With a rule switched off, a node of the lab may not.
  const unforced = new Set(
    events.flatMap(({ at: time, node, event }) => {
      const isUnforced = event.kind === 'logged' && event.type === 'commit' && !event.isForced
      return isUnforced ? `${nodeWords(node)} ${time}` : []
    }),
  )
  return steps.map((step) =>
    step.kind === 'note' && unforced.has(`${step.lane} ${step.time}`)
      ? { ...step, text: step.text.replace('forces “commit” to disk', 'writes “commit” unforced') }
      : step,
  )
}

function bodyOf(event: CommitEvent): PictureTraceBody | null {
  // An operator is no node.
  const inner = (name: Name) => (/^[cn]\d*$/.test(name) ? nodeWords(name).toLowerCase() : name)
  switch (event.kind) {
    case 'logged':
      return event.isForced ? { kind: 'forced', records: [event], count: 1, tookMs: 0 } : null
    case 'answered': {
      const { transactionId, decision } = event.outcome
      return { kind: 'answered', transactionId, outcome: decision }
    }
    case 'votedNo':
      return null
    case 'voted': {
      const { from, vote } = event
      const named =
        vote.vote === 'none' ? { ...vote, reason: withNodeNames(vote.reason, nodeWords) } : vote
      return { ...event, from: inner(from), vote: named }
    }
    case 'deliveryFailed':
      return { ...event, from: inner(event.from) }
    default:
      return 'by' in event ? { ...event, by: inner(event.by) } : event
  }
}

/** The answers to a DecisionRequest, as they are on the wire. */
const ANSWERS = {
  commit: 'COMMIT',
  abort: 'ABORT',
  pending: 'PENDING',
  inDoubt: 'IN_DOUBT',
  unknown: 'UNKNOWN',
} as const

function messageOf({ direction, flight }: End<CommitMessage>): PictureTraceBody | null {
  const { id: number, message } = flight
  const [from, to] = [nodeWords(flight.from), nodeWords(flight.to)]
  const end = { kind: 'message', direction, from, to, number, type: message.kind } as const
  switch (message.kind) {
    case 'Hello':
    case 'HelloReply':
    case 'Started':
      return null
    case 'DecisionRequest':
      return { ...end, transactionId: message.decisionRequest.transactionId }
    case 'DecisionReply': {
      const type = `DecisionReply ${ANSWERS[message.answer]}`
      return { ...end, type, transactionId: message.transactionId }
    }
    case 'Vote': {
      const { vote, transactionId } = message
      return vote.granted
        ? { ...end, type: 'VoteCommit', transactionId }
        : { ...end, type: 'VoteAbort', transactionId, reason: vote.reason }
    }
    default:
      return { ...end, transactionId: message.transactionId }
  }
}
