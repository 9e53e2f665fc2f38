import { setTimeout as sleep } from 'node:timers/promises'
import type { Metadata } from '@grpc/grpc-js'
import type { RpcClient } from '../../common/rpc/client.ts'
import type { MethodName, RequestOf, ResponseOf } from '../../common/rpc/proto.ts'
import { type Cluster, type NodeChannels, Route } from './cluster.ts'
import { type Failure, failureOf, isSessionExpired, NO_LEADER } from './verdict.ts'

/**
 * An attempt takes at most this long, and at most half of the whole time. So a single paused node cannot use up all of
 * the time.
 */
export const ATTEMPT_TIMEOUT_MS = 3000
/**
 * If there is no connection after this time, the next node is tried. The kernel accepts connections for a
 * paused process, so no error comes.
 */
const CONNECT_TIMEOUT_MS = 300
/**
 * An attempt begins only if this much time is left, or a quarter of the whole time if that is less. If an attempt times
 * out, the outcome is unknown, although it was known before.
 */
const MIN_ATTEMPT_MS = 500

/** A request to whichever node can answer it. */
export interface RpcCall<D, M extends MethodName<D>> {
  readonly rpc: M
  readonly request: RequestOf<D, M>
  /** Whether it can change something. Then an attempt without a response makes the outcome unknown. */
  readonly mutates: boolean
  /** Sent with every attempt. */
  readonly metadata: Readonly<Record<string, string>>
  /** The request has an idempotency key. It was first tried this many milliseconds ago. 0: never before. */
  readonly triedAgo?: number
  /** The service that has the method. */
  channel(node: NodeChannels): RpcClient<D>
  /** Some responses say in a message that nothing was done. null: this one does not. */
  failureIn?(answer: ResponseOf<D, M>): Failure | null
}

/** How long to try, and what ends the attempts earlier. */
export interface RetryOptions {
  readonly timeoutMs: number
  readonly signal?: AbortSignal
}

/** A response. The node that gave it also names the leader and the term. */
export interface CallResult<A> {
  readonly answer: A
  readonly leader: number | null
  readonly term: number | null
}

/** A request that did not succeed. */
export class CallFailed extends Error {
  readonly rpc: string
  /** `refused`: it took no effect. `unknown`: it may have taken effect, or may still do so. */
  readonly outcome: 'refused' | 'unknown'
  readonly failure: Failure
  /** What to do after a refusal, or ''. */
  readonly remedy: string

  constructor(rpc: string, outcome: 'refused' | 'unknown', failure: Failure, remedy = '') {
    super(failure.message)
    this.name = 'CallFailed'
    this.rpc = rpc
    this.outcome = outcome
    this.failure = failure
    this.remedy = remedy
  }
}

/**
 * Retries until there is a response or a refusal, or until the deadline. Every attempt sends the same request and
 * idempotency key, so that the cluster detects a duplicate and returns the cached response. Rejects with CallFailed.
 */
export async function callWithRetries<D, M extends MethodName<D>>(
  cluster: Cluster,
  call: RpcCall<D, M>,
  { timeoutMs, signal }: RetryOptions,
): Promise<CallResult<ResponseOf<D, M>>> {
  const began = performance.now()
  const until = began + timeoutMs
  const minAttemptMs = Math.min(MIN_ATTEMPT_MS, timeoutMs / 4)
  const route = new Route(cluster)
  let ambiguous: Failure | null = null
  let bestFailure: Failure | null = null
  let namedLeader: number | null = null
  let { triedAgo } = call
  for (;;) {
    const index = route.current
    const left = Math.max(1, until - performance.now())
    const deadlineMs = Math.min(left, ATTEMPT_TIMEOUT_MS, timeoutMs / 2)
    const metadata = { ...call.metadata }
    // The attempt may arrive just before its deadline.
    if (triedAgo) metadata['x-first-tried-ms'] = String(Math.ceil(triedAgo + deadlineMs))
    const result = await attempt(cluster.at(index), { ...call, metadata }, deadlineMs, signal)
    if (result.failure === null) {
      cluster.learn(index, result.leader)
      return result
    }
    const { failure } = result
    // Another node may know better when the request was first tried, so the attempts go on. If none does, this is the
    // reason to report.
    const isExplained: boolean = ambiguous !== null && isSessionExpired(ambiguous)
    if (call.mutates && failure.verdict === 'unsure' && !isExplained) ambiguous = failure
    // A request stays new as long as no attempt can have taken effect.
    if (triedAgo !== undefined && (ambiguous !== null || triedAgo > 0)) {
      triedAgo = (call.triedAgo ?? 0) + performance.now() - began
    }
    if (failure.verdict === 'refused') throw failed(call, failure, ambiguous)
    if (bestFailure === null || informativeness(failure) >= informativeness(bestFailure))
      bestFailure = failure
    namedLeader = result.leader ?? namedLeader
    cluster.discover(result.leader)
    const backoffMs = route.next(result.leader)
    if (signal?.aborted === true || performance.now() + backoffMs + minAttemptMs >= until) {
      throw failed(call, bestFailure, ambiguous, leaderAdvice(bestFailure, namedLeader))
    }
    // After an abort the next attempt ends before anything is sent.
    await sleep(backoffMs, undefined, signal === undefined ? {} : { signal }).catch(() => undefined)
  }
}

function leaderAdvice({ code }: Failure, leader: number | null): string {
  if (code !== 'NOT_LEADER' || leader === null) return ''
  return `Node ${leader} was named as the leader. If it listens elsewhere, give its address for clients: --endpoints ${leader}=HOST:PORT`
}

/** Which failure is reported: a response of a node says more than a node that cannot be reached. */
function informativeness({ code, message, unreachable }: Failure): number {
  if (unreachable) return 0
  return code === '' && message !== NO_LEADER ? 1 : 2
}

type Attempt<A> =
  | (CallResult<A> & { readonly failure: null })
  | { readonly failure: Failure; readonly leader: number | null }

async function attempt<D, M extends MethodName<D>>(
  node: NodeChannels,
  { rpc, request, metadata, channel, failureIn }: RpcCall<D, M>,
  deadlineMs: number,
  signal: AbortSignal | undefined,
): Promise<Attempt<ResponseOf<D, M>>> {
  let leader: number | null = null
  let term: number | null = null
  const onTrailers = (trailers: Metadata) => {
    leader = wholeNumber(trailers.get('x-leader')[0])
    term = wholeNumber(trailers.get('x-term')[0])
  }
  const client = channel(node)
  const until = performance.now() + deadlineMs
  // This is decided before the call begins. Later the state of the channel proves nothing: a node that stops closes its
  // connection to new calls (GOAWAY), and still applies those that it has.
  const isLate = await client.stillConnecting(Math.min(CONNECT_TIMEOUT_MS, deadlineMs))
  if (signal?.aborted === true) return { failure: INTERRUPTED, leader }
  if (isLate) return { failure: NOT_CONNECTED, leader }
  const options = { deadlineMs: Math.max(1, until - performance.now()), metadata, onTrailers }
  try {
    const answer = await client.unary(
      rpc,
      request,
      signal === undefined ? options : { ...options, signal },
    )
    const failure = failureIn?.(answer) ?? null
    return failure === null ? { failure, answer, leader, term } : { failure, leader }
  } catch (error) {
    return { failure: failureOf(error), leader }
  }
}

/** There was no connection, so the call was not begun. */
const NOT_CONNECTED: Failure = {
  verdict: 'later',
  status: 'UNAVAILABLE',
  code: '',
  message: 'no connection in time',
  unreachable: true,
}

const INTERRUPTED: Failure = {
  verdict: 'later',
  status: 'CANCELLED',
  code: '',
  message: 'interrupted before it was sent',
  unreachable: false,
}

/**
 * A wrong argument is wrong in every attempt. Any other refusal says nothing about earlier attempts, also not about
 * those of an earlier command.
 */
function failed(
  { rpc, triedAgo = 0 }: { readonly rpc: string; readonly triedAgo?: number },
  failure: Failure,
  ambiguous: Failure | null,
  remedy = '',
): CallFailed {
  const isProven = (ambiguous === null && triedAgo === 0) || failure.status === 'INVALID_ARGUMENT'
  if (isProven) return new CallFailed(rpc, 'refused', failure, remedy)
  return new CallFailed(rpc, 'unknown', ambiguous ?? failure)
}

function wholeNumber(value: string | Buffer | undefined): number | null {
  return typeof value === 'string' && /^\d{1,15}$/.test(value) && value !== '0'
    ? Number(value)
    : null
}
