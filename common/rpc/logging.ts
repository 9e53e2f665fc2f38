import * as grpc from '@grpc/grpc-js'
import { STREAM_CUT } from '../faults/partition.ts'
import { countRpc } from '../process/compile-early.ts'
import type { Logger } from '../process/logger.ts'
import { RateLimiter } from '../rate-limiter.ts'
import { CALLER } from './proto.ts'

/** A log line: the text for people, and the same facts as fields. */
export interface RpcLine {
  readonly text: string
  /** In plain text, the field `details` follows the text. */
  readonly fields?: Readonly<Record<string, unknown>>
  /** A rejected call, logged at `warn`. */
  readonly refused?: true
}

/** One RPC, for the log. */
export interface RpcInfo {
  readonly rpc: string
  /** This process. */
  readonly node: string
  /** The peer; `unknown` for a client that gives no name. */
  readonly peer: string
  /** Only of an RPC inside a message: its call id, which its reply repeats. */
  readonly callId?: number
  readonly request: unknown
}

/** Makes the log lines of RPCs. A protocol can have its own lines. */
export interface LogFormatter {
  sends(seen: RpcInfo): RpcLine
  receives(seen: RpcInfo): RpcLine
  /** Null: this reply is not logged. If the function is missing, no replies are logged. */
  replies?(seen: RpcInfo, reply: unknown): RpcLine | null
  /**
   * The RPCs in a message of a stream. Each is logged as if it were a call of its own. Null: the whole call is one RPC,
   * and is logged once.
   */
  unpack?(rpc: string, message: unknown): readonly EmbeddedRpc[] | null
  readonly tap?: RpcTap
}

/** Gets every RPC, at any log level. It gets replies only if the formatter has `replies`. */
export type RpcTap = (
  direction: 'sent' | 'received' | 'replied',
  seen: RpcInfo,
  reply?: unknown,
) => void

/** An RPC, or the reply to one, inside a message. */
export interface EmbeddedRpc {
  /** A reply has the same call id as its request. */
  readonly callId: number
  /** Null in a reply. */
  readonly rpc: string | null
  readonly body: unknown
}

/** The log lines of RPCs for which a protocol has none of its own. */
export const defaultFormatter: LogFormatter = {
  sends: ({ rpc, node, peer }) => ({ text: `Node ${node} sends RPC ${rpc} to Node ${peer}` }),
  receives: ({ rpc, node, peer }) => ({
    text: `Node ${node} runs RPC ${rpc} called by Node ${peer}`,
  }),
}

/** Logs every RPC that this process sends, and tells the peer the name of this one. Every channel has this. */
export function logSent(
  log: Logger,
  node: string,
  peer: string,
  formatter: LogFormatter,
): grpc.Interceptor {
  return (options, nextCall) => {
    const { path } = options.method_definition
    const rpc = rpcName(path)
    const level = levelOf(path)
    const logRpc = (seen: RpcInfo) => {
      countRpc()
      formatter.tap?.('sent', seen)
      if (!log.isLevelEnabled(level)) return
      const { text, fields } = formatter.sends(seen)
      log[level]({ peer, rpc: seen.rpc, direction: 'out', ...fields }, text)
    }
    let sent = false
    return new grpc.InterceptingCall(nextCall(options), {
      start(metadata, _listener, next) {
        metadata.set(CALLER, node)
        next(metadata, {})
      },
      sendMessage(message, next) {
        const embedded = formatter.unpack?.(rpc, message) ?? null
        if (embedded !== null) {
          for (const { callId, rpc: name, body } of embedded) {
            logRpc({ rpc: name ?? rpc, node, peer, callId, request: body })
          }
        } else if (!sent) logRpc({ rpc, node, peer, request: message })
        sent = true
        next(message)
      },
    })
  }
}

/** The rate limit of log lines about unknown callers. Otherwise they could fill the disk. */
const MAX_UNKNOWN_CALLER_LINES = 10
const UNKNOWN_CALLER_WINDOW_MS = 10_000

/**
 * Logs every RPC that this process receives, the replies that have a log line, and every refusal. With `isKnownCaller`,
 * the lines about unknown callers are rate-limited, and the suppressed ones are counted.
 */
export function logReceived(
  log: Logger,
  node: string,
  formatter: LogFormatter,
  isKnownCaller: (caller: string) => boolean = () => true,
): grpc.ServerInterceptor {
  const unknownCallers = new RateLimiter(MAX_UNKNOWN_CALLER_LINES, UNKNOWN_CALLER_WINDOW_MS)
  return (method, call) => {
    const seen = new LoggedCall(log, node, formatter, method.path)
    return new grpc.ServerInterceptingCall(call, {
      start: (next) =>
        next({
          onReceiveMetadata: (metadata, pass) => {
            seen.from(metadata.get(CALLER)[0])
            if (!isKnownCaller(seen.peer)) seen.limit = unknownCallers
            pass(metadata)
          },
          onReceiveMessage: (message, pass) => {
            seen.received(message)
            pass(message)
          },
        }),
      sendMessage: (message, next) => {
        seen.replied(message)
        next(message)
      },
      sendStatus: (sent, next) => {
        const isRefusal = sent.code !== grpc.status.OK && sent.details !== STREAM_CUT.details
        if (isRefusal) logRefusal(log, seen, sent)
        next(sent)
      },
    })
  }
}

/** A call at the server, and the RPCs in its messages that are not answered yet. */
class LoggedCall implements RpcInfo {
  readonly rpc: string
  readonly node: string
  peer = 'unknown'
  request: unknown = undefined
  /** Null: all its lines are logged. */
  limit: RateLimiter | null = null
  readonly #log: Logger
  readonly #formatter: LogFormatter
  readonly #level: 'info' | 'debug'
  #open: Map<number, RpcInfo> | null = null
  #received = false
  #replied = false

  constructor(log: Logger, node: string, formatter: LogFormatter, path: string) {
    this.#log = log
    this.#formatter = formatter
    this.#level = levelOf(path)
    this.rpc = rpcName(path)
    this.node = node
  }

  from(caller: unknown): void {
    if (typeof caller === 'string') this.peer = caller.slice(0, 64)
  }

  received(message: unknown): void {
    const embedded = this.#formatter.unpack?.(this.rpc, message) ?? null
    if (embedded === null) {
      if (!this.#received) {
        this.request = message
        this.#receive(this)
      }
    } else {
      for (const { callId, rpc, body } of embedded) {
        const { node, peer } = this
        const seen = { rpc: rpc ?? this.rpc, node, peer, callId, request: body }
        this.#receive(seen)
        if (this.#formatter.replies === undefined) continue
        this.#open ??= new Map()
        this.#open.set(callId, seen)
      }
    }
    this.#received = true
  }

  replied(message: unknown): void {
    if (this.#formatter.replies === undefined) return
    const embedded = this.#formatter.unpack?.(this.rpc, message) ?? null
    if (embedded === null) {
      if (!this.#replied) this.#reply(this, message)
    } else {
      for (const { callId, body } of embedded) {
        const seen = this.#open?.get(callId)
        this.#open?.delete(callId)
        if (seen !== undefined) this.#reply(seen, body)
      }
    }
    this.#replied = true
  }

  #receive(seen: RpcInfo): void {
    countRpc()
    this.#formatter.tap?.('received', seen)
    if (!this.#log.isLevelEnabled(this.#level)) return
    const others = this.others()
    if (others === null) return
    const { text, fields } = this.#formatter.receives(seen)
    const { peer, rpc } = seen
    this.#log[this.#level]({ peer, rpc, direction: 'in', ...fields }, text + others)
  }

  /** What a line says about the lines that were suppressed before it. Null: this one is suppressed, too. */
  others(): string | null {
    if (this.limit === null) return ''
    if (!this.limit.allows(performance.now())) return null
    const count = this.limit.takeSuppressed()
    return count === 0 ? '' : ` · and ${count} other lines about callers that are no members`
  }

  #reply(seen: RpcInfo, reply: unknown): void {
    this.#formatter.tap?.('replied', seen, reply)
    const line = this.#formatter.replies?.(seen, reply) ?? null
    if (line === null) return
    const { peer, rpc } = seen
    const level = line.refused === true ? 'warn' : this.#level
    this.#log[level]({ peer, rpc, direction: 'reply', ...line.fields }, line.text)
  }
}

function logRefusal(
  log: Logger,
  seen: LoggedCall,
  sent: { code?: grpc.status | undefined; details?: string | null | undefined },
): void {
  const others = seen.others()
  if (others === null) return
  const { rpc, node, peer } = seen
  const name = grpc.status[sent.code ?? grpc.status.UNKNOWN]
  log.warn(
    { peer, rpc, direction: 'reply', status: name },
    `Node ${node} refuses RPC ${rpc} called by Node ${peer} · ${name}: ${sent.details}${others}`,
  )
}

function rpcName(path: string): string {
  return path.slice(path.lastIndexOf('/') + 1)
}

/**
 * Health checks come every few seconds, so they are only logged at the level `debug`. The coordinator answers its own by
 * asking the participants for their status.
 */
function levelOf(path: string): 'info' | 'debug' {
  return path.startsWith('/grpc.') || path === '/PictureService/Status' ? 'debug' : 'info'
}
