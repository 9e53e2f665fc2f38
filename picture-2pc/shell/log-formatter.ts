import { status } from '@grpc/grpc-js'
import { catalogue, isErrorCode } from '../../common/errors.ts'
import { truncate } from '../../common/event-stream/event.ts'
import {
  defaultFormatter,
  type EmbeddedRpc,
  type LogFormatter,
  type RpcInfo,
  type RpcLine,
} from '../../common/rpc/logging.ts'
import { OPERATIONS } from '../protocol/messages.ts'
import { describeMessage } from './message-words.ts'

type Formatter = Required<Omit<LogFormatter, 'tap'>>

/** The phase of two-phase commit to which an RPC belongs. Other RPCs belong to none. */
const PHASE: Readonly<Record<string, 'Voting' | 'Decision'>> = {
  VoteRequest: 'Voting',
  GlobalCommit: 'Decision',
  GlobalAbort: 'Decision',
  DecisionRequest: 'Decision',
}

/** The log lines of a participant, in the words of the original system. */
export const participantLogFormatter: Formatter = {
  unpack,
  sends: (seen) => phased(seen, 'sends', 'to') ?? defaultFormatter.sends(seen),
  receives: (seen) => phased(seen, 'received', 'from') ?? defaultFormatter.receives(seen),
  replies(seen, reply) {
    const phase = PHASE[seen.rpc]
    if (phase === undefined) return null
    const { reason, code, details } = fieldsOf(reply)
    if (code !== undefined) return refusal(seen, String(code), String(details))
    const answer = replyName(seen.rpc, reply)
    const why = typeof reason === 'string' && reason !== '' ? ` · ${reason}` : ''
    return {
      text: `Phase ${phase} of Node ${seen.node} sends RPC ${answer} to Phase ${phase} of Node ${peerOf(seen)}${why}${aboutOf(seen)}`,
      fields: { phase, reply: answer, ...transactionOf(seen.request) },
    }
  },
}

/** The log lines of a coordinator, in the words of the original system. */
export const coordinatorLogFormatter: Formatter = {
  ...defaultFormatter,
  unpack,
  sends: (seen) => ({
    text: `${defaultFormatter.sends(seen).text}${aboutOf(seen)}`,
    fields: requestFields(seen),
  }),
  receives: (seen) => phased(seen, 'received', 'from') ?? defaultFormatter.receives(seen),
  replies: (seen, reply) =>
    seen.rpc === 'DecisionRequest' ? participantLogFormatter.replies(seen, reply) : null,
}

function phased(seen: RpcInfo, verb: string, preposition: string): RpcLine | null {
  const phase = PHASE[seen.rpc]
  if (phase === undefined) return null
  const me = `Phase ${phase} of Node ${seen.node}`
  return {
    text: `${me} ${verb} RPC ${seen.rpc} ${preposition} Phase ${phase} of Node ${peerOf(seen)}${aboutOf(seen)}`,
    fields: { phase, ...requestFields(seen) },
  }
}

/** A refused request in an Exchange is logged like a refused call. */
function refusal(seen: RpcInfo, code: string, details: string): RpcLine {
  const name = isErrorCode(code) ? status[catalogue[code].grpc] : code
  return {
    text: `Node ${seen.node} refuses RPC ${seen.rpc} called by Node ${peerOf(seen)} · ${name}: ${details}`,
    fields: { status: name, code, ...transactionOf(seen.request) },
    refused: true,
  }
}

/** One request or reply in an Exchange. */
interface Carrier {
  readonly callId: number
  readonly voteRequest?: unknown
  readonly globalCommit?: unknown
  readonly globalAbort?: unknown
  readonly hello?: unknown
  readonly welcome?: unknown
  readonly vote?: unknown
  readonly ack?: unknown
  readonly refused?: unknown
}

/** The requests and replies in a message of an Exchange. Null: the message is of another RPC. */
function unpack(rpc: string, message: unknown): readonly EmbeddedRpc[] | null {
  if (rpc !== 'Exchange') return null
  const { messages } = message as { messages: readonly Carrier[] }
  const embedded: EmbeddedRpc[] = []
  for (const each of messages) {
    const name = requestIn(each)
    const body =
      name === null ? (each.vote ?? each.ack ?? each.refused ?? each.welcome) : each[name.field]
    if (body) embedded.push({ callId: Number(each.callId), rpc: name?.rpc ?? null, body })
  }
  return embedded
}

const REQUESTS = {
  vote: { field: 'voteRequest', rpc: 'VoteRequest' },
  commit: { field: 'globalCommit', rpc: 'GlobalCommit' },
  abort: { field: 'globalAbort', rpc: 'GlobalAbort' },
  hello: { field: 'hello', rpc: 'Hello' },
} as const

function requestIn(message: Carrier) {
  if (message.voteRequest) return REQUESTS.vote
  if (message.globalCommit) return REQUESTS.commit
  if (message.hello) return REQUESTS.hello
  return message.globalAbort ? REQUESTS.abort : null
}

/** The name of the other node. A client of the original system gives it only inside the message. */
function peerOf({ peer, request }: RpcInfo): string {
  const names = fieldsOf(request)
  const named = names['nodeId'] ?? names['coordinatorId']
  return typeof named === 'string' && named !== '' && peer === 'unknown' ? named : peer
}

export function replyName(rpc: string, reply: unknown): string {
  const fields = fieldsOf(reply)
  if (rpc === 'VoteRequest') return fields['voteGranted'] === true ? 'VoteCommit' : 'VoteAbort'
  if (rpc === 'DecisionRequest') return `DecisionReply ${String(fields['decision'])}`
  return 'Ack'
}

/** The id of the transaction, for the end of a line. Several are in flight at once, so it must be there. */
function aboutOf({ rpc, request }: RpcInfo): string {
  const { transactionId } = fieldsOf(request)
  return PHASE[rpc] === undefined || typeof transactionId !== 'string' ? '' : ` · ${transactionId}`
}

/** A VoteRequest also says what is to be done. Otherwise the lines of a delete would be those of an upload. */
function requestFields({ rpc, request }: RpcInfo): Record<string, unknown> {
  if (rpc !== 'VoteRequest') return transactionOf(request)
  const { transactionId, filename, operation: onWire } = fieldsOf(request)
  const operation = operationName(onWire)
  // The request is not checked yet, so its name can have any length.
  const details = describeMessage({
    type: rpc,
    operation,
    filename: truncate(String(filename ?? '')),
  })
  return { transactionId, filename, operation, details }
}

const KIND_OF = new Map<unknown, string>([['UPLOAD_NEW', 'upload']])
for (const [kind, { onWire }] of Object.entries(OPERATIONS)) {
  KIND_OF.set(onWire, kind).set(`${onWire}_IF_MATCH`, kind)
}

/** The kind of an operation, such as `like`. A VoteRequest without an operation is a delete. */
export function operationName(onWire: unknown = 'DELETE'): string {
  return KIND_OF.get(onWire) ?? String(onWire)
}

function transactionOf(request: unknown): Record<string, unknown> {
  const { transactionId, filename } = fieldsOf(request)
  return transactionId === undefined ? {} : { transactionId, filename }
}

function fieldsOf(message: unknown): Record<string, unknown> {
  return typeof message === 'object' && message !== null ? (message as Record<string, unknown>) : {}
}
