import { CodedError } from '../../../common/errors.ts'
import type { Refusal } from '../../raft/ready.ts'
import { Refused } from './pending-requests.ts'

/**
 * The request may have taken effect when it was first tried, and its client session has expired (§6.3). Another attempt
 * would end in the same way.
 */
export class SessionExpired extends CodedError {
  constructor(advice = 'read the state') {
    super('OUTCOME_UNKNOWN')
    // Omits the error code's standard message, which advises a retry. Clients look for "its answer is forgotten".
    this.message = `The outcome is unknown: if an earlier attempt took effect, its answer is forgotten. So the request was not applied now, and repeating it will not help; ${advice}.`
  }
}

/** Tells another node that the client session has expired. */
export const FORGOTTEN = 'FORGOTTEN'

/** The error for the client if the core refused a request. An unexpected error is thrown again. */
export function codedError(error: unknown, noLeader: 'NO_LEADER' | 'NOT_LEADER'): CodedError {
  if (error instanceof CodedError) return error
  if (!(error instanceof Refused)) throw error
  switch (error.reason) {
    case 'tailFull':
    case 'logFull':
    case 'tooManyReads':
      return new CodedError('OVERLOADED')
    case 'entryTooLarge':
      return new CodedError('INVALID_ARGUMENT', 'the request is too large')
    default:
      return new CodedError(noLeader)
  }
}

/** Why a read failed. A read changes nothing, so the client may simply retry. */
export function readError(error: unknown): CodedError {
  const coded = codedError(error, 'NO_LEADER')
  return coded.code === 'OUTCOME_UNKNOWN' ? new CodedError('NO_LEADER') : coded
}

/** Why the leader refuses a change of the members, or a transfer of leadership. */
export const REFUSAL_TEXT: Partial<Record<Refusal, string>> = {
  transferring: 'leadership is being handed over; try again in a moment',
  changePending: 'the previous change is not committed yet; try again in a moment',
  noOwnTermCommit: 'the leader was elected just now; try again in a moment',
  notCaughtUp: 'the node has not caught up with the log yet; try again later',
  tooFewAnswer:
    'too few of the nodes that would vote then are answering; start them, or first remove those that are down',
  unknownServer: 'there is no such member',
  alreadyMember: 'the node is a member already',
  notLearner: 'the node votes already',
  notVoter: 'the node does not vote',
  lastVoter: 'the node is the only one that votes',
  alreadyLeader: 'this node leads already',
}
