import { truncate } from '../../../common/event-stream/event.ts'
import type { RpcTap } from '../../../common/rpc/logging.ts'
import { fieldsOf } from '../../../common/web/model/json.ts'
import { operationName, replyName } from '../log-formatter.ts'
import { storedKind } from '../stored-names.ts'
import type { TransactionTracer } from './tracer.ts'
import type { ForcedEvent, MessageEvent } from './types.ts'

/** Only the messages of these RPCs are shown. */
const SHOWN: ReadonlySet<string> = new Set([
  ...['VoteRequest', 'GlobalCommit', 'GlobalAbort', 'DecisionRequest'],
])
const MAX_RECORDS = 32

interface MessageLog {
  readonly node: string
  readonly active: boolean
  emit(event: MessageEvent): void
}

/**
 * Makes an event of each message of two-phase commit that is logged. Replies that this node receives are not logged:
 * `replyReceived` makes their events.
 */
export function messageTap(log: MessageLog, tracer: TransactionTracer): RpcTap {
  return (way, { rpc, node, peer, callId, request }, reply) => {
    // A refusal has no type. The node that asked shows in its own events why it has no answer.
    if (!SHOWN.has(rpc) || (way === 'replied' && 'code' in fieldsOf(reply))) return
    const { transactionId: id, filename, operation } = fieldsOf(request)
    const transactionId = truncate(String(id))
    const type = way === 'replied' ? replyName(rpc, reply) : rpc
    const direction = way === 'received' ? 'received' : 'sent'
    const isKept = tracer.wants(transactionId, type, direction)
    if (!isKept && !log.active) return
    const [from, to] = direction === 'received' ? [peer, node] : [node, peer]
    const number = callId ?? numberOf(request)
    const event = { kind: 'message', direction, type, from, to, number, transactionId } as const
    if (log.active) log.emit(event)
    if (!isKept) return
    const fields =
      type === 'VoteRequest'
        ? { operation: operationName(operation), filename: truncate(String(filename ?? '')) }
        : type === 'VoteAbort' && { reason: String(fieldsOf(reply)['reason'] ?? '') }
    tracer.keep(transactionId, { ...event, ...fields })
  }
}

/** A DecisionRequest has its call id in it. Original clients send none. */
function numberOf(request: unknown): number {
  return Number((request as { callId?: unknown }).callId ?? 0)
}

/** A reply that has arrived. */
export type Reply = Pick<MessageEvent, 'type' | 'from' | 'number' | 'transactionId'>

export function replyReceived(log: MessageLog, tracer: TransactionTracer, reply: Reply): void {
  const isKept = tracer.wants(reply.transactionId, reply.type)
  if (!isKept && !log.active) return
  const event = { kind: 'message', direction: 'received', to: log.node, ...reply } as const
  if (log.active) log.emit(event)
  if (isKept) tracer.keep(reply.transactionId, event)
}

/** The event of a forced write. `idOf` returns the transaction of a record. */
export function forcedEvent<R extends { readonly type: string }>(
  records: readonly R[],
  tookMs: number,
  idOf: (record: R) => string,
): ForcedEvent {
  return {
    kind: 'forced',
    tookMs: Math.round(tookMs * 1000) / 1000,
    count: records.length,
    records: records
      .slice(0, MAX_RECORDS)
      .map((record) => ({ type: storedKind(record.type), transactionId: idOf(record) })),
  }
}
