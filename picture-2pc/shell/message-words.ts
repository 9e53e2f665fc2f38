import type { DecisionAnswer } from '../protocol/messages.ts'

// The words for the deciding fields of the messages of two-phase commit. Log lines, diagrams and the lab all take them
// from here. This file is also part of the pages, so it may import only types.

/** What is known of a message. What is missing is left out of the words. */
export interface MessageFields {
  /** Its name in the log lines: VoteRequest, VoteCommit, VoteAbort, GlobalCommit, Ack, DecisionReply, … */
  readonly type: string
  /** Its kind, such as `delete`. */
  readonly operation?: string | undefined
  readonly filename?: string | undefined
  /** The code of a no, for example PICTURE_NOT_FOUND. */
  readonly reason?: string | undefined
  readonly answer?: DecisionAnswer | undefined
}

const ANSWERS: Readonly<Record<DecisionAnswer, string>> = {
  commit: 'commit',
  abort: 'abort',
  pending: 'not decided yet',
  inDoubt: 'in doubt too',
  unknown: 'cannot tell',
}

/** The deciding fields of a message, for example `delete demo.png`. '': its name says it all. */
export function describeMessage({
  type,
  operation,
  filename,
  reason,
  answer,
}: MessageFields): string {
  switch (type) {
    case 'VoteRequest':
      return [operation, filename].filter(Boolean).join(' ')
    case 'VoteAbort':
      return reason ?? ''
    case 'DecisionReply':
      return answer === undefined ? '' : ANSWERS[answer]
    default:
      return ''
  }
}

/** The beginning of a transaction's id. It is enough to tell apart the transactions that a person looks at. */
export function shortId(transactionId: string): string {
  return transactionId.slice(0, 8)
}
