import type { ClientDuplexStream, ServerDuplexStream } from '@grpc/grpc-js'
import { CorruptLog, DiskFull } from '../../../common/disk/storage-errors.ts'
import { CodedError } from '../../../common/errors.ts'
import type { Logger } from '../../../common/process/logger.ts'
import type { RpcClient } from '../../../common/rpc/client.ts'
import { growingWindow, remoteWindow } from '../../../common/rpc/flow-control.ts'
import type { SnapshotArgs, SnapshotArgs__Output } from '../../../protos/types/raft/SnapshotArgs.ts'
import type {
  SnapshotReply,
  SnapshotReply__Output,
} from '../../../protos/types/raft/SnapshotReply.ts'
import type { Request, SnapshotMetadata } from '../../raft/messages.ts'
import type { SnapshotFile } from '../storage/snapshot-file.ts'
import type { Sender } from './wire.ts'
import {
  decodeSnapshotMetadata,
  encodeSnapshotHeader,
  invalid,
  type RaftDefinition,
} from './wire.ts'

type InstallSnapshot = Extract<Request, { type: 'InstallSnapshot' }>
type SendingStream = ClientDuplexStream<SnapshotArgs, SnapshotReply__Output>
type ReceivingStream = ServerDuplexStream<SnapshotArgs__Output, SnapshotReply>

/** A transfer without progress for this long is aborted. The core then begins another. */
const IDLE_TIMEOUT_MS = 30_000
const MIN_MESSAGE_BYTES = 64 * 1024

export interface SnapshotSenderDependencies {
  readonly client: RpcClient<RaftDefinition>
  readonly snapshot: Pick<SnapshotFile, 'openChecked'>
  readonly log: Logger
  readonly sender: Sender
  onReply(reply: SnapshotReply__Output): void
  /** The snapshot is no longer there. The core then sends the newest one. */
  unavailable(): void
  /** The snapshot on disk is corrupt. */
  damaged(): void
}

/** Sends the node's snapshot to one peer, one transfer at a time. */
export class SnapshotSender {
  readonly #deps: SnapshotSenderDependencies
  #sending: AbortController | null = null
  /** The last transfer has failed, so the link may be slower than its window says. */
  #hasFailed = false

  constructor(deps: SnapshotSenderDependencies) {
    this.#deps = deps
  }

  /** The core sends this message again if no response comes. While a transfer is in flight, that changes nothing. */
  send(message: InstallSnapshot): void {
    if (this.#sending !== null) return
    const sending = new AbortController()
    this.#sending = sending
    this.#send(message, sending.signal)
      .catch((error: unknown) => this.#failed(error))
      .finally(() => {
        this.#sending = null
      })
  }

  close(): void {
    this.#sending?.abort()
  }

  async #send(message: InstallSnapshot, signal: AbortSignal): Promise<void> {
    const file = await this.#deps.snapshot.openChecked(message.snapshot)
    if (file === null) {
      this.#deps.unavailable()
      return
    }
    try {
      await this.#stream(message, file.chunks, signal)
    } finally {
      await file.close()
    }
  }

  async #stream(
    message: InstallSnapshot,
    chunks: AsyncIterable<Uint8Array>,
    signal: AbortSignal,
  ): Promise<void> {
    const { client, sender, onReply } = this.#deps
    // A transfer may take as long as it needs. But if it makes no progress for IDLE_TIMEOUT_MS, it ends.
    const deadlineMs = Number.POSITIVE_INFINITY
    const stream = client.bidirectional('InstallSnapshot', { deadlineMs, signal })
    stream.on('data', onReply)
    const over = new Promise<void>((resolve) => {
      stream.on('error', () => resolve())
      stream.on('end', () => resolve())
    })
    let isOver = false
    void over.then(() => {
      isOver = true
    })
    try {
      await withIdleTimeout(over, written(stream, encodeSnapshotHeader(message, sender)))
      for await (const data of this.#messages(chunks, stream)) {
        if (isOver) return
        await withIdleTimeout(over, written(stream, { data: data as Buffer }))
      }
      stream.end()
      await withIdleTimeout(over)
      this.#hasFailed = false
    } finally {
      stream.cancel()
    }
  }

  /** A message takes a turn of the event loop, so small ones would be slower than the writes of a busy leader. */
  async *#messages(
    chunks: AsyncIterable<Uint8Array>,
    stream: SendingStream,
  ): AsyncGenerator<Uint8Array> {
    for await (let rest of chunks) {
      while (rest.length > 0) {
        const bytes = Math.max(MIN_MESSAGE_BYTES, this.#hasFailed ? 0 : remoteWindow(stream) >> 2)
        yield rest.subarray(0, bytes)
        rest = rest.subarray(bytes)
      }
    }
  }

  #failed(error: unknown): void {
    this.#hasFailed = true
    const { log, damaged, unavailable } = this.#deps
    if (error instanceof CorruptLog) {
      log.error({ err: error }, 'the snapshot on this disk is damaged: a new one takes its place')
      damaged()
    } else {
      log.warn({ err: error }, 'a snapshot could not be sent')
    }
    unavailable()
  }
}

function written(stream: SendingStream, message: SnapshotArgs): Promise<void> {
  return new Promise((resolve) => {
    stream.write(message, () => resolve())
  })
}

/** Resolves when one of the steps does. Rejects if that takes longer than IDLE_TIMEOUT_MS. */
function withIdleTimeout(...steps: readonly Promise<void>[]): Promise<void> {
  return new Promise((resolve, reject) => {
    const late = setTimeout(
      () => reject(new Error('the transfer made no progress')),
      IDLE_TIMEOUT_MS,
    )
    void Promise.race(steps).then(() => {
      clearTimeout(late)
      resolve()
    })
  })
}

/** Receives a snapshot from a leader. Throws CodedError if it differs from its metadata. */
export async function receiveSnapshot(
  call: ReceivingStream,
  snapshot: Pick<SnapshotFile, 'receive'>,
  accept: (header: SnapshotArgs__Output) => Omit<InstallSnapshot, 'snapshot'>,
): Promise<InstallSnapshot> {
  // If the loop destroyed the stream at its end, the status of the call would never be sent.
  const messages: AsyncIterator<SnapshotArgs__Output> = call.iterator({ destroyOnReturn: false })
  const first = await messages.next()
  if (first.done === true) throw new CodedError('CALLER_GONE')
  const header = accept(first.value)
  const announced = decodeSnapshotMetadata(first.value.snapshot)
  try {
    const received = await snapshot.receive(
      announced,
      chunksOf(messages, announced, growingWindow(call)),
    )
    if (received !== null) return { ...header, snapshot: received }
  } catch (error) {
    // A node that stops cancels its calls, and then gives up its directory.
    if (call.cancelled) throw new CodedError('CALLER_GONE')
    throw error instanceof DiskFull ? new CodedError('DISK_FULL') : error
  }
  return invalid('the snapshot is not what was announced')
}

async function* chunksOf(
  messages: AsyncIterator<SnapshotArgs__Output>,
  { size }: SnapshotMetadata,
  onBytes: (count: number) => void,
): AsyncGenerator<Uint8Array> {
  let received = 0
  for (let next = await messages.next(); next.done !== true; next = await messages.next()) {
    received += next.value.data.length
    if (received > size) invalid('the snapshot is longer than announced')
    onBytes(next.value.data.length)
    yield next.value.data
  }
}
