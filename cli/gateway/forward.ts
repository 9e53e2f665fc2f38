// Passes a request to a node. It goes on to another node only if it takes effect once anyway, or with proof that it had
// no effect: there was no connection, or the node has said that it refused it.
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { CodedError } from '../../common/errors.ts'
import { fieldsOf, parsed } from '../../common/web/model/json.ts'
import type { Pool } from './pool.ts'
import { NoAnswer, Refusal } from './refusal.ts'
import { NotSent, type Outgoing, type Upstream } from './upstream.ts'

/** A whole answer of a node. */
export interface Answer {
  readonly status: number
  readonly headers: IncomingHttpHeaders
  readonly body: Buffer
}

/** How often it looks whether the node that it waits for has become silent. */
const WATCH_MS = 250
/** After this time a refusal is passed on, so that the caller gets it before it gives up. */
const SECOND_OPINION_MS = 2000

/**
 * Resolves with the whole answer. `changes`: the request is no read. Rejects with Refusal NOTHING_SENT, NoAnswer, or
 * CodedError CALLER_GONE.
 */
export async function call(
  pool: Pool,
  outgoing: Outgoing,
  changes: boolean,
  signal: AbortSignal,
): Promise<Answer> {
  const began = performance.now()
  let refused: Answer | null = null
  let isUnknown = false
  for await (const node of candidates(pool, signal)) {
    const elapsed = performance.now() - began
    if (refused !== null && (!pool.isReady(node) || elapsed > SECOND_OPINION_MS)) break
    if (elapsed > outgoing.idleMs) break
    try {
      const sent = isUnknown ? asRetry(outgoing, elapsed) : outgoing
      const answer = await ask(pool, node, sent, signal, whole)
      pool.leader = String(answer.headers['x-leader'] ?? pool.leader)
      const { outcome, retryable, code } =
        answer.status === 200 ? {} : fieldsOf(parsed(`${answer.body}`))
      // A refusal says nothing about an earlier attempt.
      if (outcome !== 'refused' || (retryable !== true && !isUnknown)) return answer
      // Only the leader knows why a change is refused.
      if (refused === null || code !== 'NOT_LEADER') refused = answer
    } catch (error) {
      if (error instanceof NotSent) continue
      isUnknown = changes
      if (!outgoing.isRepeatable || outgoing.body instanceof Readable) break
    }
  }
  if (isUnknown) throw new NoAnswer(outgoing.isRepeatable)
  if (refused === null) throw new Refusal('NOTHING_SENT')
  return refused
}

/**
 * For reads of any length. Resolves when the head of an answer has come. If `accepts` refuses that answer, the next node
 * is asked. Rejects as `call` does.
 */
export async function open(
  pool: Pool,
  outgoing: Outgoing,
  signal: AbortSignal,
  accepts: (answer: IncomingMessage) => Promise<boolean> = async () => true,
): Promise<{ readonly node: Upstream; readonly answer: IncomingMessage }> {
  for await (const node of candidates(pool, signal)) {
    const accepted = async (head: IncomingMessage) => ((await accepts(head)) ? head : null)
    const answer = await ask(pool, node, outgoing, signal, accepted).catch(() => null)
    if (answer !== null) return { node, answer }
  }
  throw new Refusal('NOTHING_SENT')
}

/** Each node that runs, once. The next one is always the best of those that are left. */
async function* candidates(pool: Pool, signal: AbortSignal): AsyncGenerator<Upstream> {
  const tried = new Set<Upstream>()
  for (;;) {
    const node = (await pool.ranked()).find((each) => !tried.has(each))
    if (signal.aborted) throw new CodedError('CALLER_GONE')
    if (node === undefined) return
    tried.add(node)
    yield node
  }
}

/** One attempt. If the request can be repeated, it does not wait for a silent node while another one answers. */
async function ask<T>(
  pool: Pool,
  node: Upstream,
  outgoing: Outgoing,
  signal: AbortSignal,
  read: (answer: IncomingMessage) => Promise<T>,
): Promise<T> {
  const attempt = new AbortController()
  signal.addEventListener('abort', () => attempt.abort(), { once: true })
  const watch = setInterval(() => {
    if (outgoing.isRepeatable && pool.hasBetter(node) && pool.isSilent(node)) attempt.abort()
  }, WATCH_MS)
  try {
    return await read(await node.send(outgoing, attempt.signal))
  } finally {
    clearInterval(watch)
  }
}

async function whole(answer: IncomingMessage): Promise<Answer> {
  return { status: answer.statusCode ?? 502, headers: answer.headers, body: await buffer(answer) }
}

/** A retry says when it was first sent, rather too early than too late, because its session may have expired since. */
function asRetry(outgoing: Outgoing, elapsedMs: number): Outgoing {
  const before = Number(outgoing.headers['x-first-tried-ms'] ?? 0)
  const ago = Math.ceil(before + elapsedMs + outgoing.idleMs)
  return { ...outgoing, headers: { ...outgoing.headers, 'x-first-tried-ms': String(ago) } }
}
