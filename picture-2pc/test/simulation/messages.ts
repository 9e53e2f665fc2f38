import type { ErrorCode } from '../../../common/errors.ts'
import type { ProcessIncarnation } from '../../../lab/world/incarnation.ts'
import type { Outcome } from '../../protocol/coordinator-io.ts'
import type {
  DecisionMessage,
  DecisionReply,
  DecisionRequest,
  Hello,
  HelloReply,
  NodeName,
  Operation,
  TransactionId,
  Vote,
  VoteRequest,
} from '../../protocol/messages.ts'
import type { Staged } from '../../protocol/resource.ts'

/** What one process asks another. */
export type Request =
  /** The first message of a connection. It is for one incarnation: a later one does not get it. */
  | {
      readonly kind: 'Handshake'
      readonly hello: Hello
      readonly incarnation: ProcessIncarnation | null
    }
  /** A participant that has started can be reached. */
  | { readonly kind: 'Connected'; readonly from: NodeName; readonly incarnation: string }
  | VoteRequest
  | DecisionMessage
  | {
      readonly kind: 'DecisionRequest'
      readonly from: NodeName
      readonly decisionRequest: DecisionRequest
    }
  | {
      readonly kind: 'Stage'
      readonly transactionId: TransactionId
      readonly filename: string
      readonly staged: Staged
    }
  /** The coordinator asks for a forced write, or for a picture. */
  | { readonly kind: 'Probe' }
  | { readonly kind: 'Read'; readonly filename: string }
  /** From a client to the coordinator. */
  | { readonly kind: 'Begin'; readonly filename: string; readonly operation: Operation }
  /** From a client to one participant only. */
  | { readonly kind: 'Plain'; readonly filename: string; readonly operation: Operation }

export type Reply =
  | { readonly kind: 'helloReply'; readonly helloReply: HelloReply }
  /** `incarnation`: of the participant. */
  | { readonly kind: 'vote'; readonly vote: Vote; readonly incarnation: string }
  | { readonly kind: 'ack'; readonly position: number; readonly incarnation: string }
  | ({ readonly kind: 'answer' } & DecisionReply)
  | { readonly kind: 'staged'; readonly likes: number }
  | { readonly kind: 'connected' }
  | { readonly kind: 'outcome'; readonly outcome: Outcome }
  | { readonly kind: 'done'; readonly success: boolean }
  | { readonly kind: 'refused'; readonly reason: ErrorCode }

/** For the trace. */
export function describe(message: Request | Reply): string {
  switch (message.kind) {
    case 'DecisionRequest':
      return `DecisionRequest ${message.decisionRequest.transactionId}`
    case 'VoteRequest':
    case 'GlobalCommit':
    case 'GlobalAbort':
    case 'Stage':
      return `${message.kind} ${message.transactionId}`
    case 'Handshake':
      return `Hello of ${message.hello.log.incarnation}${message.hello.supersedes === null ? '' : ', accept me'}`
    case 'helloReply':
      return `HelloReply, has accepted ${message.helloReply.accepted?.incarnation ?? 'nobody'}`
    case 'vote':
      return `vote ${message.vote.granted ? 'yes' : message.vote.reason}`
    case 'answer':
      return `answer ${message.answer}`
    case 'refused':
      return `refused ${message.reason}`
    case 'outcome':
      return `${message.outcome.transactionId} ${message.outcome.decision}`
    default:
      return message.kind
  }
}

/** Which transaction a reply is about. It does not say so itself. */
export function about(request: Request): string {
  if (request.kind === 'DecisionRequest') return ` on ${request.decisionRequest.transactionId}`
  return 'transactionId' in request ? ` on ${request.transactionId}` : ''
}
