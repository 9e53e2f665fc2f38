import {
  defaultFormatter,
  type EmbeddedRpc,
  type LogFormatter,
  type RpcInfo,
  type RpcLine,
} from '../../../common/rpc/logging.ts'
import type { AppendBytes__Output } from '../../../protos/types/raft/AppendBytes.ts'
import type { ForwardedWrites } from '../../../protos/types/raft/ForwardedWrites.ts'
import type { SnapshotArgs__Output } from '../../../protos/types/raft/SnapshotArgs.ts'
import type { VoteArgs__Output } from '../../../protos/types/raft/VoteArgs.ts'
import { describeMessage } from '../message-words.ts'

/** The log lines of a node. Every message on a stream is logged like a call of its own. */
export const raftFormatter: LogFormatter = {
  sends: (seen) => withFields(defaultFormatter.sends(seen), seen),
  receives: (seen) => withFields(defaultFormatter.receives(seen), seen),
  unpack,
}

const PER_MESSAGE: ReadonlySet<string> = new Set([
  'RequestVote',
  'AppendEntries',
  'TimeoutNow',
  'ReadIndex',
])

/** Called for requests only, because replies are not logged. null: the whole stream is logged as one RPC. */
function unpack(rpc: string, message: unknown): readonly EmbeddedRpc[] | null {
  if (PER_MESSAGE.has(rpc)) return [{ callId: 0, rpc, body: message }]
  if (rpc !== 'Forward') return null
  const { writes = [] } = message as ForwardedWrites
  return writes.map(({ method = '' }) => {
    return { callId: 0, rpc: method.slice(0, 32), body: undefined }
  })
}

function withFields(line: RpcLine, { rpc, request }: RpcInfo): RpcLine {
  // A forwarded write has no request here, whatever name its sender gives it.
  const fields = request === undefined ? null : decidingFields(rpc, request)
  return fields === null ? line : { text: line.text, fields }
}

/** null: the RPC is not one of Raft's. */
function decidingFields(type: string, request: unknown): Record<string, unknown> | null {
  switch (type) {
    case 'AppendEntries': {
      const append = request as AppendBytes__Output
      const { term, prevLogIndex, prevLogTerm, leaderCommit } = append
      const entries = append.entries.length
      const details = describeMessage({
        type,
        term,
        prevLogIndex,
        prevLogTerm,
        entries,
        leaderCommit,
      })
      return { term, prevLogIndex, prevLogTerm, entries, leaderCommit, details }
    }
    case 'RequestVote': {
      const { term, preVote, lastLogIndex, lastLogTerm } = request as VoteArgs__Output
      const fields = { term, preVote, lastLogIndex, lastLogTerm }
      return { ...fields, details: describeMessage({ type, ...fields }) }
    }
    case 'InstallSnapshot': {
      const { term, snapshot } = request as SnapshotArgs__Output
      const details = describeMessage({ type, term, snapshot: snapshot ?? undefined })
      const { lastIncludedIndex, lastIncludedTerm } = snapshot ?? {}
      return { term, lastIncludedIndex, lastIncludedTerm, details }
    }
    case 'TimeoutNow':
    case 'ReadIndex': {
      const { term } = request as { readonly term: number }
      return { term, details: describeMessage({ type, term }) }
    }
    default:
      return null
  }
}
