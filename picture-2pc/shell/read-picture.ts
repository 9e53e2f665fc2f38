import { createHash } from 'node:crypto'
import { status } from '@grpc/grpc-js'
import { CodedError } from '../../common/errors.ts'
import { hasStatus } from '../../common/rpc/client.ts'
import { widenWindow } from '../../common/rpc/flow-control.ts'
import type { DownloadChunk__Output } from '../../protos/types/DownloadChunk.ts'
import { LARGE_CHUNK_BYTES, TRANSFER_MS, TRANSFER_WINDOW_BYTES } from './limits.ts'
import { toCodedError } from './reason.ts'
import type { PictureClient } from './wire.ts'

/**
 * With this priority the participant sends all other answers first, and shares the connection between the downloads (RFC
 * 9218). Otherwise Node.js 24 would finish the oldest download first, and new calls would wait.
 */
const LOWEST_PRIORITY = { priority: 'u=7, i' }

/** A participant that may hold the picture. */
export interface Source {
  readonly name: string
  readonly client: PictureClient
}

/** Some bytes of a picture, and what its first participant says about it. */
export interface PictureChunk {
  readonly from: string
  readonly picture: Pick<DownloadChunk__Output, 'size' | 'likes' | 'uploadTime' | 'sha256'>
  readonly data: Buffer
}

/**
 * Reads a picture. Each participant sends it only if its copy is not corrupt. If one does not have it, or breaks off,
 * the next one goes on at the same byte. Throws CodedError PICTURE_NOT_FOUND if none has it. Throws another one if
 * some participant may have it and none could send all of it. Then the last chunk was not returned.
 */
export async function* readPicture(
  sources: readonly Source[],
  filename: string,
  signal: AbortSignal,
): AsyncGenerator<PictureChunk> {
  const hash = createHash('sha256')
  let picture: PictureChunk['picture'] | null = null
  let done = 0
  let failure = new CodedError('PICTURE_NOT_FOUND', filename)
  const toAsk = [...sources]
  for (let source = toAsk.shift(); source !== undefined; source = toAsk.shift()) {
    const { name, client } = source
    const doneBefore = done
    let last: PictureChunk | null = null
    try {
      let position = 0
      for await (const chunk of download(client, filename, signal)) {
        if (last !== null) break
        const { size, likes, uploadTime, sha256 } = chunk
        picture ??= { size, likes, uploadTime, sha256 }
        // This participant has other bytes under the name.
        if (position === 0 && !sha256.equals(picture.sha256)) break
        const data = chunk.data.subarray(Math.max(0, done - position))
        position += chunk.data.byteLength
        if (data.byteLength === 0) continue
        hash.update(data)
        done += data.byteLength
        if (done < picture.size) yield { from: name, picture, data }
        // The last chunk waits for the end of the call. A caller that stops at it then leaves nothing to cancel.
        else if (hash.digest().equals(picture.sha256)) last = { from: name, picture, data }
        else throw new CodedError('DAMAGED_PICTURE')
      }
    } catch (error) {
      const { code, detail } = toCodedError(error)
      if (code === 'PICTURE_NOT_FOUND') continue
      // A slow reader needs longer for a large picture than one call may take.
      if (done > doneBefore && hasStatus(error, status.DEADLINE_EXCEEDED)) toAsk.unshift(source)
      failure = new CodedError(code, `${filename} on ${name}${detail === '' ? '' : `: ${detail}`}`)
      // Corruption may show only in the hash at the end. Then the bytes before it may be wrong too.
      if (last === null && (signal.aborted || (done > 0 && code === 'DAMAGED_PICTURE'))) break
    }
    if (last !== null) {
      yield last
      return
    }
  }
  throw failure
}

/**
 * The messages of one call. It is cancelled if the caller stops early or the signal is aborted, but not before its first
 * message. Until then the participant verifies the picture, and would go on with that. So the limit on downloads also
 * limits the work that abandoned ones leave behind.
 */
async function* download(
  client: PictureClient,
  filename: string,
  signal: AbortSignal,
): AsyncGenerator<DownloadChunk__Output> {
  signal.throwIfAborted()
  const options = { deadlineMs: TRANSFER_MS, metadata: LOWEST_PRIORITY }
  const request = { filename, maxChunkBytes: LARGE_CHUNK_BYTES }
  const call = client.serverStream('DownloadStream', request, options)
  const cancel = () => call.cancel()
  let hasStarted = false
  let hasEnded = false
  try {
    for await (const chunk of call) {
      signal.throwIfAborted()
      if (!hasStarted) {
        signal.addEventListener('abort', cancel)
        widenWindow(call, TRANSFER_WINDOW_BYTES, LARGE_CHUNK_BYTES)
      }
      hasStarted = true
      yield chunk
    }
    hasEnded = true
  } finally {
    signal.removeEventListener('abort', cancel)
    if (!hasEnded) cancel()
  }
}
