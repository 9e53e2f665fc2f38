import { loadFastMessage } from '../../common/rpc/proto.ts'
import type { LogEntry, LogEntry__Output } from '../../protos/types/raft/LogEntry.ts'
import type { Entry, LogIndex, Term } from '../raft/messages.ts'
import { KIND_NAME } from './entry-kinds.ts'
import { keptBytes } from './kept-bytes.ts'

// An entry is encoded once, as raft.LogEntry, by the leader that takes the command. The same bytes are sent
// to all nodes and stored on their disks.
const codec = loadFastMessage<LogEntry, LogEntry__Output>('raft.proto', 'raft.LogEntry')

/** Every encoded entry begins with this byte, the protobuf tag of `term`. No other record on disk does. */
export const ENTRY_FIRST_BYTE = 8

const NOTHING = Buffer.alloc(0)

export function encodeEntry(entry: {
  readonly term: Term
  readonly index: LogIndex
  readonly command: string
  readonly data: Uint8Array
}): Uint8Array {
  return keptBytes(codec.serialize(entry))
}

/** null: `encodeEntry` cannot have made these bytes. `encoded` and `data` share the memory of `bytes`. */
export function decodeEntry(bytes: Uint8Array): Entry | null {
  if (bytes[0] !== ENTRY_FIRST_BYTE) return null
  try {
    const { term, index, command, data } = codec.deserialize(bytes)
    if (!isCount(term) || !isCount(index) || !KIND_NAME.test(command)) return null
    return { term, index, command, data: data.length === 0 ? NOTHING : data, encoded: bytes }
  } catch {
    return null
  }
}

function isCount(value: number): boolean {
  return Number.isSafeInteger(value) && value > 0
}
