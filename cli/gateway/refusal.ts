import { CodedError } from '../../common/errors.ts'
import type { HttpResponse } from '../../common/http/response.ts'

/** The errors that only a gateway has: their status, whether a retry makes sense, and their sentence. */
export const REFUSALS = {
  NOTHING_SENT: [503, true, 'No node can be reached from the gateway; nothing was sent.'],
  NOT_HERE: [403, false, 'This concerns one node, so ask that node itself.'],
  NOT_FOR_GUESTS: [403, false, 'Guests may look, search, add, vote, upload and like.'],
  ALLOWANCE_USED: [429, false, 'This device has added as much as a guest may; try again later.'],
  LENGTH_REQUIRED: [411, false, 'The upload of a guest needs a Content-Length.'],
} as const

/** The gateway has not passed a request on. */
export class Refusal extends Error {
  readonly code: keyof typeof REFUSALS

  constructor(code: Refusal['code']) {
    super(REFUSALS[code][2])
    this.code = code
  }
}

/** A node may have got the request, and none has said what became of it. */
export class NoAnswer extends CodedError {
  /** Whether the request takes effect once, however often it is sent. */
  readonly isRepeatable: boolean

  constructor(isRepeatable: boolean) {
    super('OUTCOME_UNKNOWN', 'the node did not answer the gateway')
    this.isRepeatable = isRepeatable
  }
}

const PASSING: ReadonlySet<string> = new Set(['OVERLOADED', 'REQUEST_TIMEOUT', 'TOO_MANY_VIEWERS'])

/** The answer has the fields of both halves: a music node's `message`, and the coordinator's `error`. */
export function responseOf(error: Refusal | CodedError): HttpResponse {
  const { code, message } = error
  const [status, retryable] =
    error instanceof CodedError
      ? [error.httpStatus, error instanceof NoAnswer ? error.isRepeatable : PASSING.has(code)]
      : REFUSALS[error.code]
  const outcome = code === 'OUTCOME_UNKNOWN' || code === 'INTERNAL' ? 'unknown' : 'refused'
  return {
    status,
    body: { code, message, error: message, outcome, retryable, leader: null, term: null },
  }
}
