// What the terminal of `start` reads in the log line of a node.
import { HEARTBEAT } from '../../music-raft/shell/message-words.ts'
import { shortId } from '../../picture-2pc/shell/message-words.ts'

export interface NodeLine {
  /** Milliseconds since 1970. */
  readonly at: number
  /** Its level is a warning or worse. */
  readonly isWarning: boolean
  /** With its details, as in plain text. */
  readonly message: string
  /** The name of its level. Null: the line is JSON. */
  readonly level: string | null
}

const PLAIN = /^(\d{4}-\d\d-\d\dT[\d:.]{12}Z) ([A-Z]+) +(.*)$/s
const JSON_WARNING = 40

/** Null: it is no log line. It may be a stack trace of Node.js, for example. */
export function readLine(line: string): NodeLine | null {
  if (line.startsWith('{')) return readJson(line)
  const [, time = '', level = '', message = ''] = PLAIN.exec(line) ?? []
  const at = Date.parse(time)
  if (Number.isNaN(at)) return null
  return { at, level, message, isWarning: !['TRACE', 'DEBUG', 'INFO'].includes(level) }
}

function readJson(line: string): NodeLine | null {
  try {
    const { time, level, msg, details } = JSON.parse(line)
    if (typeof time !== 'number') return null
    const message = details ? `${msg} · ${details}` : String(msg)
    return { at: time, level: null, message, isWarning: level >= JSON_WARNING }
  } catch {
    return null
  }
}

/**
 * `readIndex` is housekeeping too, unless a client has asked for it with a `read`: nodes also read in order to probe
 * their readiness, and pages in order to show the queue.
 */
export type LineKind = 'heartbeat' | 'housekeeping' | 'read' | 'readIndex' | 'story'

/** It must match from the start, because the name of a picture can be any text. */
const RPC = /^Node \S+ (?:sends|runs) RPC (\w+) /
/** `Check` is the health check of gRPC. */
const HOUSEKEEPING = new Set(['Position', 'Hello', 'Watch', 'Trace', 'Status', 'Health', 'Check'])
const READS = new Set(['GetQueue', 'GetHistory', 'GetMetadata'])

export function kindOf({ message, isWarning }: NodeLine): LineKind {
  const rpc = isWarning ? '' : (RPC.exec(message)?.[1] ?? '')
  if (rpc === 'AppendEntries' && message.endsWith(` · ${HEARTBEAT}`)) return 'heartbeat'
  if (rpc === 'ReadIndex') return 'readIndex'
  if (READS.has(rpc)) return 'read'
  return HOUSEKEEPING.has(rpc) ? 'housekeeping' : 'story'
}

/** The places where a line names its transaction. A picture may have such a name too, and keeps it. */
const TRANSACTION_ID =
  /(?<=^--- Starting 2PC Transaction |^In doubt about |^No longer in doubt: | · )[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}\b/

/** The message with the short id of its transaction, and that id. Null: it names none. */
export function withShortId(message: string): {
  readonly text: string
  readonly id: string | null
} {
  const [whole] = TRANSACTION_ID.exec(message) ?? []
  if (whole === undefined) return { text: message, id: null }
  return { text: message.replace(TRANSACTION_ID, shortId(whole)), id: shortId(whole) }
}
