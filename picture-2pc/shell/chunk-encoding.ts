// The usual encoder allocates two buffers for each chunk of a picture, and again for each receiver. Collecting them
// took more CPU time than anything else in a transfer.
import protobuf from 'protobufjs'
import { pictureService } from './wire.ts'

/** The tag of `bytes data = 2`, which UploadChunk, StageChunk and DownloadChunk all have. */
const DATA_TAG = (2 << 3) | 2

interface Chunk {
  readonly data?: Buffer
}

type Serialize = (chunk: Chunk) => Buffer

/** For each result of `joinChunk`, the encoded message of which it is the end. */
const encoded = new WeakMap<Buffer, Buffer>()

/** Like `Buffer.concat`. The result can be sent to any number of participants without being encoded again. */
export function joinChunk(parts: readonly Buffer[]): Buffer {
  const size = parts.reduce((sum, part) => sum + part.byteLength, 0)
  const prefix = protobuf.Writer.create().uint32(DATA_TAG).uint32(size).finish()
  const message = Buffer.concat([prefix, ...parts])
  const data = message.subarray(prefix.byteLength)
  encoded.set(data, message)
  return data
}

const writer: protobuf.Writer = protobuf.Writer.create()

/** The result is valid only until the next call. A grpc-js server copies it at once, but a client does not. */
function encodeInPlace(data: Buffer): Buffer {
  return writer.reset().uint32(DATA_TAG).bytes(data).finish(true) as Buffer
}

/** Uses `encode` for a message that has nothing but data. */
function withShortcut(usual: Serialize, encode: (data: Buffer) => Buffer | undefined): Serialize {
  return (chunk) => {
    const data = Object.keys(chunk).length === 1 ? chunk.data : undefined
    return (data && encode(data)) ?? usual(chunk)
  }
}

/**
 * Of two parts of a `oneof` in one message, a decoder keeps only the last. Such a chunk gets no `part`, so that it is
 * refused. `fields` are the numbers of the parts.
 */
function withOnePart<C extends object>(usual: (bytes: Buffer) => C, fields: readonly number[]) {
  return (bytes: Buffer): C => {
    const chunk = usual(bytes)
    const reader = protobuf.Reader.create(bytes)
    let parts = 0
    while (reader.pos < reader.len) {
      const tag = reader.uint32()
      if (fields.includes(tag >>> 3)) parts += 1
      reader.skipType(tag & 7)
    }
    return parts > 1 ? { ...chunk, part: undefined } : chunk
  }
}

const { definition } = pictureService
const { Stage, UploadStream, DownloadStream } = definition
const joined = (data: Buffer) => encoded.get(data)

/** `pictureService` for those who send many pictures. Its messages are the same, byte for byte. */
export const transferService = {
  ...pictureService,
  definition: {
    ...definition,
    Stage: {
      ...Stage,
      requestSerialize: withShortcut(Stage.requestSerialize, joined),
      requestDeserialize: withOnePart(Stage.requestDeserialize, [1, 2, 3]),
    },
    UploadStream: {
      ...UploadStream,
      requestSerialize: withShortcut(UploadStream.requestSerialize, joined),
      requestDeserialize: withOnePart(UploadStream.requestDeserialize, [1, 2, 3, 5]),
    },
    DownloadStream: {
      ...DownloadStream,
      responseSerialize: withShortcut(DownloadStream.responseSerialize, encodeInPlace),
    },
  },
} as typeof pictureService
