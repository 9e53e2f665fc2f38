import { MultiplexClient } from '../../common/rpc/multiplex-client.ts'
import type { Ack__Output } from '../../protos/types/Ack.ts'
import type { CoordinatorBatch } from '../../protos/types/CoordinatorBatch.ts'
import type { CoordinatorMessage } from '../../protos/types/CoordinatorMessage.ts'
import type { ParticipantBatch__Output } from '../../protos/types/ParticipantBatch.ts'
import type { ParticipantMessage__Output } from '../../protos/types/ParticipantMessage.ts'
import type { VoteReply__Output } from '../../protos/types/VoteReply.ts'
import type { DecisionMessage, Hello, HelloReply, VoteRequest } from '../protocol/messages.ts'
import {
  decodeHelloReply,
  encodeDecision,
  encodeHello,
  encodeVoteRequest,
  type PictureClient,
} from '../shell/wire.ts'

/** When an Exchange has ended, a new one is opened after this time. */
const REOPEN_MS = 200

/** The reply to a request, and the call id of both. */
export interface WithCallId<R> {
  readonly callId: number
  readonly reply: R
}

/** A participant refused a request. */
export class Refused extends Error {
  readonly code: string

  constructor(code: string, details: string) {
    super(details)
    this.code = code
  }
}

type Exchange = MultiplexClient<
  CoordinatorMessage,
  ParticipantMessage__Output,
  CoordinatorBatch,
  ParticipantBatch__Output
>

/**
 * Sends the requests of two-phase commit to one participant. It uses one stream, an Exchange, and opens a new one when
 * that ends. While there is no stream, each request fails at once. participant/exchange.ts answers them.
 */
export class ParticipantLink {
  readonly #client: PictureClient
  #exchange: Exchange | null = null
  #reopening: NodeJS.Timeout | null = null
  #closed = false

  constructor(client: PictureClient) {
    this.#client = client
  }

  /** Connects. `changed` is called with null when there is a new connection, and with the reason when it is lost. */
  open(changed: (failure: Error | null) => void): void {
    // The stream may live as long as the process. If the participant vanishes, keepalive ends the stream.
    // The call does not wait for a connection. While a call waits, grpc-js does not look up an unknown name again, and
    // would not find a container that starts later than this process. Each new stream makes it look again.
    const stream = this.#client.bidirectional('Exchange', { deadlineMs: Number.POSITIVE_INFINITY })
    const exchange: Exchange = new MultiplexClient({
      stream,
      pack: (messages) => ({ messages }),
      unpack: ({ messages }) => messages,
      onStateChange: () => {
        if (exchange.error !== null && !this.#closed) {
          this.#reopening = setTimeout(() => this.open(changed), REOPEN_MS)
        }
        changed(exchange.error)
      },
    })
    this.#exchange = exchange
  }

  get connected(): boolean {
    return this.#exchange?.isReady === true
  }

  /** Rejects when the participant does not answer within the deadline, or refuses. */
  async vote(message: VoteRequest, deadlineMs: number): Promise<WithCallId<VoteReply__Output>> {
    const request = { voteRequest: encodeVoteRequest(message) }
    const { callId, vote } = await this.#ask(request, deadlineMs)
    return { callId, reply: vote ?? nothing() }
  }

  /** Rejects when the participant does not answer within the deadline, or refuses. */
  async decide(message: DecisionMessage, deadlineMs: number): Promise<WithCallId<Ack__Output>> {
    const args = encodeDecision(message)
    const request = message.kind === 'GlobalCommit' ? { globalCommit: args } : { globalAbort: args }
    const { callId, ack } = await this.#ask(request, deadlineMs)
    return { callId, reply: ack ?? nothing() }
  }

  /** Rejects when the participant does not answer within the deadline, or refuses. */
  async handshake(message: Hello, deadlineMs: number): Promise<HelloReply> {
    const { welcome } = await this.#ask({ hello: encodeHello(message) }, deadlineMs)
    return decodeHelloReply(welcome ?? nothing())
  }

  close(): void {
    this.#closed = true
    if (this.#reopening !== null) clearTimeout(this.#reopening)
    this.#exchange?.cancel()
  }

  async #ask(request: CoordinatorMessage, deadlineMs: number): Promise<ParticipantMessage__Output> {
    if (this.#exchange?.isReady !== true) throw new Error('it is not connected')
    const reply = await this.#exchange.call(request, deadlineMs)
    const { refused } = reply
    if (refused) throw new Refused(refused.code, refused.details)
    return reply
  }
}

function nothing(): never {
  throw new Error('the answer is empty')
}
