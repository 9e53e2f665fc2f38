import { status } from '@grpc/grpc-js'
import { wasNeverSent, whyUnreachable } from '../../common/rpc/why-unreachable.ts'

/**
 * What a failed attempt says about its request.
 * - `refused`: the request itself is wrong. A retry would fail in the same way.
 * - `later`: it took no effect. Retry, at another node or after a backoff.
 * - `unsure`: the outcome is unknown. It may have taken effect, or may still do so.
 */
export type Verdict = 'refused' | 'later' | 'unsure'

/** How a call failed, as far as the client can tell. */
export interface Failure {
  readonly verdict: Verdict
  /** Name of the gRPC status. */
  readonly status: string
  /** The node's own error code, if it sent one. */
  readonly code: string
  readonly message: string
  /** There was no connection: the node does not run or cannot be reached. */
  readonly unreachable: boolean
}

/** The response of a node while there is no leader. Clients rely on these words. */
export const NO_LEADER = 'No Leader Elected Yet'

/**
 * The client session has expired: the cluster cannot tell whether an earlier attempt took effect, and will not apply
 * this one. Nodes say that with these words.
 */
export function isSessionExpired({ code, message }: Failure): boolean {
  return code === 'OUTCOME_UNKNOWN' && message.includes('its answer is forgotten')
}

const ERROR_CODE = 'x-error-code'

const REFUSALS: ReadonlySet<status> = new Set([
  status.INVALID_ARGUMENT,
  status.NOT_FOUND,
  status.ALREADY_EXISTS,
  status.PERMISSION_DENIED,
  status.UNAUTHENTICATED,
  status.FAILED_PRECONDITION,
  status.OUT_OF_RANGE,
  status.UNIMPLEMENTED,
])

/** With these codes a node or the gateway says that the request took no effect and may be retried. */
const NOTHING_PROPOSED: ReadonlySet<string> = new Set([
  'NO_LEADER',
  'NOT_LEADER',
  'OVERLOADED',
  'DISK_FULL',
  'DATA_DIR_LOST',
  'STARTING',
  'STOPPING',
  'NOTHING_SENT',
])

/**
 * Classifies a failed call. In case of doubt the verdict is `unsure`, because a write that is called refused must
 * not have taken effect.
 */
export function failureOf(error: unknown): Failure {
  const { grpcStatus, details, code } = errorFields(error)
  const unreachable = wasNeverSent(grpcStatus, details)
  const words = code === '' ? (MESSAGES[grpcStatus] ?? details) : details
  return {
    verdict: unreachable ? 'later' : verdict(grpcStatus, details, code),
    status: status[grpcStatus] ?? 'UNKNOWN',
    code,
    message: unreachable ? whyUnreachable(details) : words,
    unreachable,
  }
}

/** If the call ended on this side, grpc-js only has messages for its own developers. */
const MESSAGES: Readonly<Partial<Record<status, string>>> = {
  [status.DEADLINE_EXCEEDED]: 'no answer in time',
  [status.CANCELLED]: 'interrupted',
}

function verdict(grpcStatus: status, details: string, code: string): Verdict {
  if (NOTHING_PROPOSED.has(code)) return 'later'
  if (code === 'OUTCOME_UNKNOWN') return 'unsure'
  if (code === 'TRANSFER_FAILED' || REFUSALS.has(grpcStatus)) return 'refused'
  if (grpcStatus === status.RESOURCE_EXHAUSTED) {
    if (/message.*(larger|size)/i.test(details)) return 'refused'
    // Without a node's code, this is how grpc-js reports a stream that was reset, perhaps after the request arrived.
    return code === '' ? 'unsure' : 'later'
  }
  return grpcStatus === status.UNAVAILABLE && details.startsWith(NO_LEADER) ? 'later' : 'unsure'
}

function errorFields(error: unknown): { grpcStatus: status; details: string; code: string } {
  if (!(error instanceof Error) || !('code' in error) || typeof error.code !== 'number') {
    return { grpcStatus: status.UNKNOWN, details: String(error), code: '' }
  }
  const details = 'details' in error ? String(error.details) : error.message
  return { grpcStatus: error.code, details, code: trailer(error, ERROR_CODE) }
}

function trailer(error: Error, key: string): string {
  if (!('metadata' in error)) return ''
  const { metadata } = error as { metadata?: { get(key: string): readonly unknown[] } }
  return String(metadata?.get(key)[0] ?? '')
}
