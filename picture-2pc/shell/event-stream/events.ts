import { truncate } from '../../../common/event-stream/event.ts'
import type { RpcTap } from '../../../common/event-stream/rpc-tap.ts'
import { storedKind } from '../stored-names.ts'
import type { ForcedEvent, MessageEvent } from './types.ts'

/** Only the messages of these RPCs are shown. */
const SHOWN: ReadonlySet<string> = new Set([
  ...['VoteRequest', 'GlobalCommit', 'GlobalAbort', 'DecisionRequest'],
])
const MAX_RECORDS = 32

interface MessageLog {
  readonly active: boolean
  emit(event: MessageEvent): void
}

/**
 * Makes an event of each message of two-phase commit that is logged. Replies that this node receives are not logged:
 * `replyReceived` makes their events.
 */
export function messageTap(log: MessageLog): RpcTap {
  return {
    get active() {
      return log.active
    },
    onRpc: (direction, { rpc, node, peer, callId, request }, { fields = {} }) => {
      const { transactionId, reply } = fields
      const type = direction === 'replied' ? reply : rpc
      // A refusal has no type. The node that asked shows in its own events why it has no answer.
      if (!SHOWN.has(rpc) || typeof type !== 'string') return
      const isReceived = direction === 'received'
      log.emit({
        kind: 'message',
        direction: isReceived ? 'received' : 'sent',
        type,
        from: isReceived ? peer : node,
        to: isReceived ? node : peer,
        number: callId ?? numberOf(request),
        transactionId: truncate(String(transactionId)),
      })
    },
  }
}

/** A DecisionRequest has its call id in it. Original clients send none. */
function numberOf(request: unknown): number {
  return Number((request as { callId?: unknown }).callId ?? 0)
}

/** A reply that has arrived. */
export type Reply = Pick<MessageEvent, 'type' | 'from' | 'number' | 'transactionId'>

export function replyReceived(node: string, reply: Reply): MessageEvent {
  return { kind: 'message', direction: 'received', to: node, ...reply }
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
