import type { MethodDefinition } from '@grpc/proto-loader'
import type { Service } from '../proto.ts'

export type Method = MethodDefinition<Buffer, Buffer, Buffer, Buffer>
const same = (bytes: Buffer) => bytes

/** A method whose messages are plain bytes. */
export const method = (name: string, requestStream: boolean, responseStream = requestStream) => ({
  path: `/Test/${name}`,
  requestStream,
  responseStream,
  requestSerialize: same,
  requestDeserialize: same,
  responseSerialize: same,
  responseDeserialize: same,
})

/** The sizes are those of a photo between coordinator and participant. */
export const CHUNK = Buffer.alloc(256 * 1024)
export const CONNECTION_WINDOW_BYTES = 32 * 1024 * 1024

export const transfers = {
  definition: {
    Peer: method('Peer', true),
    Download: method('Download', false, true),
    Upload: method('Upload', true),
  },
} as unknown as Service<Record<'Peer' | 'Download' | 'Upload', Method>>
