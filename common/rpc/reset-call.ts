import { constants } from 'node:http2'
import { streamOf } from '../private-fields.ts'

/** Cancels a call of a gRPC server, and frees what its client has not read. A status would wait behind those bytes. */
export function resetCall(call: object): void {
  const stream = streamOf(call)
  stream?.close(constants.NGHTTP2_CANCEL)
  stream?.destroy()
}
