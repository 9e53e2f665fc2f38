import type { CoordinatorInput } from '../../picture-2pc/protocol/coordinator-io.ts'
import type { ParticipantInput } from '../../picture-2pc/protocol/participant-io.ts'
import type { Envelope, Name, ReplayTurn } from '../world/process.ts'
import { COORDINATOR } from './coordinator-driver.ts'
import type { CommitMessage } from './types.ts'

/* Recorded messages have keys that sender and receiver both derive. A retransmission has the same key. */

export function messageKey({ from, to, message }: Envelope<CommitMessage>): string {
  const { transactionId = '' } =
    'decisionRequest' in message ? message.decisionRequest : { transactionId: '', ...message }
  return nameOf(from, to, message.kind, transactionId)
}

function nameOf(from: Name, to: Name, kind: string, transactionId: string): string {
  return `${from} ${to} ${kind} ${transactionId}`
}

/** The keys of the messages that a coordinator sent, from its recorded outputs. Handshakes are left out. */
export function sentWith(answer: readonly string[]): readonly string[] {
  return answer.flatMap((word) => {
    const [, kind = '', id = '', to = ''] = /^(\w+) (\S+) to (\S+)$/.exec(word) ?? []
    return to === '' ? [] : nameOf(COORDINATOR, to, kind, id)
  })
}

/** The key of the message in an input of this node, if there is one. */
export function receivedBy(
  to: Name,
  input: CoordinatorInput | ParticipantInput,
): ReplayTurn['received'] {
  const received = (from: Name, kind: CommitMessage['kind'], id = '') => [
    { name: nameOf(from, to, kind, id), from },
  ]
  switch (input.kind) {
    case 'vote':
      return input.vote.vote === 'none' ? [] : received(input.from, 'Vote', input.transactionId)
    case 'ack':
      return received(input.from, 'Ack', input.transactionId)
    case 'helloReply':
      return received(input.from, 'HelloReply')
    case 'hello':
      return received(COORDINATOR, 'Hello')
    case 'voteRequest':
    case 'decision':
      return received(COORDINATOR, input.message.kind, input.message.transactionId)
    case 'decisionRequest':
      return received(
        input.decisionRequest.from.name,
        'DecisionRequest',
        input.decisionRequest.transactionId,
      )
    case 'answered':
      return input.answer === null ? [] : received(input.from, 'DecisionReply', input.transactionId)
    default:
      return []
  }
}
