import type { Request, Response } from 'express'
import { CodedError } from '../../../common/errors.ts'
import type { CountedVote, Outcome } from '../../protocol/coordinator-io.ts'
import { findParticipant, type TransactionView } from '../history.ts'
import { tooSlowToVote } from '../slow-participants.ts'

const UNMET_CONDITION: ReadonlySet<string> = new Set(['PICTURE_EXISTS', 'PRECONDITION_FAILED'])

/**
 * Tells a client the outcome of its transaction. The status is 200 for committed and 409 for aborted, or 412 if a
 * participant has voted no because of If-Match or If-None-Match.
 */
export function answerOutcome(
  response: Response,
  outcome: Outcome,
  added: Readonly<Record<string, unknown>> = {},
): void {
  const committed = outcome.decision === 'commit'
  const body = {
    ...added,
    transaction_id: outcome.transactionId,
    status: committed ? 'COMMITTED' : 'ABORTED',
    details: outcome.details,
    votes: outcome.votes.map(([node, vote]) => voteOf(node, vote)),
  }
  const isUnmet = outcome.votes.some(
    ([, vote]) => vote.vote === 'abort' && UNMET_CONDITION.has(vote.reason),
  )
  answerJson(response, committed ? 200 : isUnmet ? 412 : 409, JSON.stringify(body))
}

/** The field `message` for an abort because votes came too late; nothing for other outcomes. */
export function lateVotes({ votes }: Outcome, voteTimeoutMs: number): { message?: string } {
  const late = votes
    .filter(([, vote]) => vote.vote === 'none' && vote.reason.startsWith('no answer within'))
    .map(([node]) => node)
  return late.length === 0 ? {} : { message: tooSlowToVote(late, voteTimeoutMs) }
}

/** Does the same as Express's `json`, but faster. */
function answerJson(response: Response, status: number, body: string): void {
  response.statusCode = status
  response.setHeader('content-type', 'application/json; charset=utf-8')
  response.setHeader('content-length', Buffer.byteLength(body))
  response.end(body)
}

/** A transaction as `GET /transactions` shows it. */
export function viewBody(view: TransactionView, names: readonly string[]) {
  return {
    transaction_id: view.transactionId,
    filename: view.filename,
    operation: view.operation,
    state: stateOf(view),
    began_at: time(view.beganAt),
    decision: view.decision,
    decided_at: time(view.decidedAt),
    ended_at: time(view.endedAt),
    participants: names.map((node) => {
      const progress = findParticipant(view, node)
      const vote = progress?.vote ?? null
      return {
        node,
        ...(vote === null
          ? { vote }
          : { ...voteBody(vote), voted_at: time(progress?.votedAt ?? null) }),
        acknowledged_at: time(progress?.acknowledgedAt ?? null),
        last_failure: progress?.lastFailure ?? null,
      }
    }),
  }
}

function stateOf({ decision, endedAt }: TransactionView): string {
  if (decision === null) return 'preparing'
  if (endedAt === null) return decision === 'commit' ? 'committing' : 'aborting'
  return decision === 'commit' ? 'committed' : 'aborted'
}

const VOTE_NAMES = { commit: 'VoteCommit', abort: 'VoteAbort', none: 'none' } as const

function voteOf(node: string, vote: CountedVote) {
  const name = VOTE_NAMES[vote.vote]
  return vote.vote === 'commit' ? { node, vote: name } : { node, vote: name, reason: vote.reason }
}

function voteBody(vote: CountedVote) {
  const name = VOTE_NAMES[vote.vote]
  return vote.vote === 'commit' ? { vote: name } : { vote: name, reason: vote.reason }
}

function time(at: number | null): string | null {
  return at === null ? null : new Date(at).toISOString()
}

/** The one value of a query parameter. Throws CodedError INVALID_ARGUMENT for several. */
export function single(name: string, value: unknown): string | null {
  if (value === undefined) return null
  if (typeof value === 'string') return value
  throw new CodedError('INVALID_ARGUMENT', `give ${name} once`)
}

/** All values of a query parameter. Throws CodedError INVALID_ARGUMENT if two are the same. */
export function several(name: string, value: unknown): readonly string[] {
  const values = value === undefined ? [] : [value].flat().map(String)
  if (new Set(values).size === values.length) return values
  throw new CodedError('INVALID_ARGUMENT', `give each ${name} once`)
}

/** At most this many pictures or transactions are in one answer. */
export const MAX_LISTED = 1000

/** How many items of a list the client wants. Null: it does not say. Throws CodedError INVALID_ARGUMENT. */
export function listLimit({ query }: Request): number | null {
  const text = single('limit', query['limit'])
  if (text === null) return null
  const limit = /^\d{1,4}$/.test(text) ? Number(text) : 0
  if (limit >= 1 && limit <= MAX_LISTED) return limit
  throw new CodedError('INVALID_ARGUMENT', `limit is a whole number from 1 to ${MAX_LISTED}`)
}
