import type { CodedError, ErrorCode } from '../../../common/errors.ts'
import type { HttpResponse } from '../../../common/http/response.ts'
import { SessionExpired } from '../../shell/requests/errors.ts'

export function problem(status: number, code: string, message: string): HttpResponse {
  return { status, body: { code, message } }
}

export function refusal({ httpStatus, code, message }: CodedError): HttpResponse {
  return problem(httpStatus, code, message)
}

/** After these errors the same call may succeed later, or at another node. */
const RETRYABLE: ReadonlySet<ErrorCode> = new Set([
  ...(['NO_LEADER', 'NOT_LEADER', 'OVERLOADED', 'TOO_MANY_CALLS', 'DISK_FULL'] as const),
  ...(['STARTING', 'STOPPING', 'REQUEST_TIMEOUT', 'MEMBERSHIP_REFUSED'] as const),
  ...(['TRANSFER_FAILED', 'CALLER_GONE', 'DATA_DIR_LOST'] as const),
])

/** After these errors a write may have taken effect, or may still do so. */
const UNKNOWN: ReadonlySet<ErrorCode> = new Set(['OUTCOME_UNKNOWN', 'INTERNAL'])

interface Failed {
  /** The call can change something. */
  readonly mutates: boolean
  /** It has an idempotency key (client id and request id), so a retry is safe. */
  readonly isIdempotent: boolean
  readonly headers: Readonly<Record<string, string>>
}

/** The response to a call that failed. It says whether the client may retry. */
export function failure(
  error: CodedError,
  { mutates, isIdempotent, headers }: Failed,
): HttpResponse {
  const { code, message, httpStatus: status } = error
  const unknown = mutates && UNKNOWN.has(code)
  const retryable = unknown
    ? isIdempotent && !(error instanceof SessionExpired)
    : RETRYABLE.has(code) || (!mutates && UNKNOWN.has(code))
  return {
    status,
    headers: code === 'TOO_MANY_CALLS' ? { ...headers, 'retry-after': '1' } : headers,
    body: {
      code,
      message,
      outcome: unknown ? 'unknown' : 'refused',
      retryable,
      leader: headers['x-leader'] ?? null,
      term: headers['x-term'] ?? null,
    },
  }
}
