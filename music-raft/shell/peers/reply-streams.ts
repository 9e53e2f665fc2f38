import type { EventEmitter } from 'node:events'
import type { ServerDuplexStream } from '@grpc/grpc-js'
import { CodedError } from '../../../common/errors.ts'
import type { NodeId, Request, Response } from '../../raft/messages.ts'
import type { Sender } from './wire.ts'
import { KIND_OF, writeReply } from './wire.ts'

type Call<Args> = ServerDuplexStream<Args, object>

/** A stream on which a peer sends requests of one kind. */
interface ReplyStream {
  reply(reply: object): void
}

/**
 * Sends the replies of the core. Each goes back on the stream on which the peer's last request of that kind
 * came. If that stream has ended, the reply is dropped: Raft allows that, because the peer retries.
 */
export class ReplyStreams {
  readonly #streams: { readonly [K in Request['type']]: Map<NodeId, ReplyStream> } = {
    RequestVote: new Map(),
    AppendEntries: new Map(),
    InstallSnapshot: new Map(),
    TimeoutNow: new Map(),
    ReadIndex: new Map(),
  }
  readonly #open = new Set<() => void>()
  #isStopping = false
  #appendStreamEnded: (from: NodeId) => void = () => undefined

  /** `listener` is called when a peer's newest stream of AppendEntries has ended, unless this node is stopping. */
  onAppendStreamEnd(listener: (from: NodeId) => void): void {
    this.#appendStreamEnded = listener
  }

  hasAppendStream(from: NodeId): boolean {
    return this.#streams.AppendEntries.has(from)
  }

  send(message: Response, sender: Sender): void {
    const stream = this.#streams[KIND_OF[message.type]].get(message.to)
    if (!this.#isStopping) stream?.reply(writeReply(message, sender))
  }

  /**
   * Serves one stream until the peer ends it, a message is wrong, or this node stops. `receive` gives each
   * message to the core and returns it. If it throws, the stream ends with that error.
   */
  async serve<Args>(call: Call<Args>, receive: (args: Args) => Request): Promise<void> {
    if (this.#isStopping) throw new CodedError('STOPPING')
    let pending = 0
    let hasEnded = false
    let close: (error?: unknown) => void = () => undefined
    const closed = new Promise<void>((resolve, reject) => {
      close = (error) => (error === undefined ? resolve() : reject(error))
    })
    const stream: ReplyStream = {
      reply: (reply) => {
        pending -= 1
        // Backpressure: takes no more requests from a peer that does not read its replies.
        if (!call.write(reply)) call.pause()
        if (hasEnded && pending <= 0) close()
      },
    }
    const used = new Map<NodeId, Request['type']>()
    call.on('data', (args: Args) => {
      try {
        // Counted before the core is asked, because it may answer at once.
        pending += 1
        const { from, type } = receive(args)
        this.#streams[type].set(from, stream)
        used.set(from, type)
        if (type === 'TimeoutNow') stream.reply({})
      } catch (error) {
        close(error)
      }
    })
    call.on('drain', () => call.resume())
    // A peer may send one request and end, as in a unary call. It still gets its response.
    call.on('end', () => {
      hasEnded = true
      if (pending <= 0) close()
    })
    call.on('error', () => close())
    call.on('cancelled', () => close())
    const stop = () => close()
    this.#open.add(stop)
    try {
      await closed
    } finally {
      this.#open.delete(stop)
      for (const [from, type] of used) {
        if (this.#streams[type].get(from) !== stream) continue
        this.#streams[type].delete(from)
        if (type === 'AppendEntries' && !this.#isStopping) this.#appendStreamEnded(from)
      }
    }
  }

  /** Call it before the core can respond to the snapshot. Resolves with the response, in the form that is sent. */
  snapshotReplyTo(from: NodeId, call: Pick<EventEmitter, 'on'>): Promise<object> {
    return new Promise((resolve, reject) => {
      this.#streams.InstallSnapshot.set(from, { reply: resolve })
      call.on('cancelled', () => reject(new CodedError('CALLER_GONE')))
    })
  }

  /** Ends every stream, so that the gRPC server can close. */
  stop(): void {
    this.#isStopping = true
    for (const close of this.#open) close()
  }
}
