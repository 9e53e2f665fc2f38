import { CorruptLog } from '../../../common/disk/storage-errors.ts'
import { loadMessage } from '../../../common/rpc/proto.ts'
import type {
  SnapshotPart,
  SnapshotPart__Output,
} from '../../../protos/types/queue/SnapshotPart.ts'
import type { QueueSnapshot, Session } from '../../queue/queue.ts'
import type { KeptTrack } from '../../queue/track.ts'

/** The generated types ask for mutable lists, but the encoder only reads them. */
type DeepReadonly<T> = { readonly [Key in keyof T]: DeepReadonly<T[Key]> }

const codec = loadMessage<DeepReadonly<SnapshotPart>, SnapshotPart__Output>(
  'queue-state.proto',
  'queue.SnapshotPart',
)

/** Tracks or client sessions in one part. To encode or decode a part takes about a millisecond. */
const ITEMS_PER_PART = 500
/** Bytes of the length before each part. */
const PREFIX_BYTES = 4

/** The parts of a snapshot. They are encoded lazily, so the caller can do other work between them. */
export function* encodeSnapshot(snapshot: QueueSnapshot): Generator<Buffer, void, undefined> {
  const { hash, lastOrder, queue, history, sessions } = snapshot
  yield encodePart({ hash, lastOrder })
  for (let at = 0; at < queue.length; at += ITEMS_PER_PART) {
    yield encodePart({ queue: queue.slice(at, at + ITEMS_PER_PART) })
  }
  for (let at = 0; at < history.length; at += ITEMS_PER_PART) {
    yield encodePart({ history: history.slice(at, at + ITEMS_PER_PART) })
  }
  for (let at = 0; at < sessions.length; at += ITEMS_PER_PART) {
    // A type error here means that `Answer.Word` or `Answer.Code` in queue-state.proto lacks a value.
    yield encodePart({ sessions: sessions.slice(at, at + ITEMS_PER_PART) })
  }
}

function encodePart(part: DeepReadonly<SnapshotPart>): Buffer {
  const body = codec.serialize(part)
  const prefix = Buffer.alloc(PREFIX_BYTES)
  prefix.writeUInt32BE(body.length)
  return Buffer.concat([prefix, body])
}

/** Splits chunks of any length into the parts of a snapshot. It keeps only the part that is not complete. */
export class PartReader {
  #pending: Uint8Array[] = []
  /** The bytes of the part that is not complete. */
  pendingBytes = 0
  /** With fewer pending bytes, no part can end. The chunks are joined only then, so a long part is copied once. */
  #neededBytes = 0

  /** Takes the next chunk, and returns the parts that end in it. The chunk must not change later. Throws CorruptLog. */
  push(chunk: Uint8Array): SnapshotPart__Output[] {
    this.#pending.push(chunk)
    this.pendingBytes += chunk.length
    if (this.pendingBytes < this.#neededBytes) return []
    let bytes = Buffer.concat(this.#pending)
    const parts: SnapshotPart__Output[] = []
    for (;;) {
      this.#neededBytes = PREFIX_BYTES + (bytes.length < PREFIX_BYTES ? 0 : bytes.readUInt32BE())
      if (bytes.length < this.#neededBytes) break
      parts.push(decodePart(bytes.subarray(PREFIX_BYTES, this.#neededBytes)))
      bytes = bytes.subarray(this.#neededBytes)
    }
    this.#pending = [bytes]
    this.pendingBytes = bytes.length
    return parts
  }
}

function decodePart(body: Buffer): SnapshotPart__Output {
  try {
    return codec.deserialize(body)
  } catch (error) {
    throw corrupt(String(error))
  }
}

/** Reads a snapshot from chunks of any length. */
export class SnapshotReader {
  readonly #parts = new PartReader()
  #hash = 0
  #lastOrder = 0
  readonly #queue: KeptTrack[] = []
  readonly #history: KeptTrack[] = []
  readonly #sessions: Session[] = []

  /** Takes the next chunk. Throws CorruptLog. */
  push(chunk: Uint8Array): void {
    for (const part of this.#parts.push(chunk)) this.#add(part)
  }

  /** The whole snapshot. Throws CorruptLog if the last part is not complete. */
  finish(): QueueSnapshot {
    if (this.#parts.pendingBytes > 0) throw corrupt('it ends too early')
    return {
      hash: this.#hash,
      lastOrder: this.#lastOrder,
      queue: this.#queue,
      history: this.#history,
      sessions: this.#sessions,
    }
  }

  #add(part: SnapshotPart__Output): void {
    this.#hash ||= part.hash
    this.#lastOrder ||= part.lastOrder
    this.#queue.push(...part.queue)
    this.#history.push(...part.history)
    for (const { clientId, requestId, asked, answer } of part.sessions) {
      if (answer === null) throw corrupt('a client session has no cached response')
      this.#sessions.push({ clientId, requestId, asked, answer })
    }
  }
}

function corrupt(why: string): CorruptLog {
  return new CorruptLog('the snapshot of the queue', null, why)
}
