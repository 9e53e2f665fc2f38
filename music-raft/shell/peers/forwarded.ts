import type { ServiceError } from '@grpc/grpc-js'
import { CodedError } from '../../../common/errors.ts'
import { isWrongNodeError } from '../../../common/rpc/addressee.ts'
import type { RpcClient } from '../../../common/rpc/client.ts'
import { MultiplexClient } from '../../../common/rpc/multiplex-client.ts'
import { MultiplexServer } from '../../../common/rpc/multiplex-server.ts'
import type {
  ForwardedReplies,
  ForwardedReplies__Output,
} from '../../../protos/types/raft/ForwardedReplies.ts'
import type {
  ForwardedReply,
  ForwardedReply__Output,
} from '../../../protos/types/raft/ForwardedReply.ts'
import type { ForwardedWrite } from '../../../protos/types/raft/ForwardedWrite.ts'
import type { ForwardedWrites as Sent } from '../../../protos/types/raft/ForwardedWrites.ts'
import { Refused } from '../requests/pending-requests.ts'
import type { ForwardResult } from './network.ts'
import type { RaftDefinition, WireEnvelope } from './wire.ts'

type Calls = MultiplexClient<
  Omit<ForwardedWrite, 'callId'>,
  ForwardedReply__Output,
  Sent,
  ForwardedReplies__Output
>

/** A node that has transferred leadership still answers the writes that it took. A write waits this long for that. */
const DRAIN_GRACE_MS = 300

/** Sends clients' writes to one peer, the leader. */
export class ForwardClient {
  readonly #client: RpcClient<RaftDefinition>
  readonly #envelope: () => WireEnvelope
  #calls: Calls | null = null

  constructor(client: RpcClient<RaftDefinition>, envelope: () => WireEnvelope) {
    this.#client = client
    this.#envelope = envelope
  }

  /**
   * A write without a response may have taken effect: rejects with CodedError OUTCOME_UNKNOWN. If another node has
   * answered at the leader's address, the write had no effect: rejects with Refused.
   */
  async forward(write: Omit<ForwardedWrite, 'callId'>, deadlineMs: number): Promise<ForwardResult> {
    if (this.#calls === null || this.#calls.error !== null) this.#calls = this.#open()
    try {
      return await this.#calls.call(write, deadlineMs)
    } catch (error) {
      const { metadata } = error as Partial<ServiceError>
      if (metadata !== undefined && isWrongNodeError({ metadata }))
        throw new Refused('notLeader', null)
      throw new CodedError('OUTCOME_UNKNOWN')
    }
  }

  /**
   * The peer no longer leads. It may be paused or partitioned, so writes wait only a little longer for its responses.
   */
  leaderGone(): void {
    const calls = this.#calls
    this.#calls = null
    if (calls !== null) setTimeout(() => calls.cancel(), DRAIN_GRACE_MS).unref()
  }

  close(): void {
    this.#calls?.cancel()
  }

  #open(): Calls {
    return new MultiplexClient({
      stream: this.#client.bidirectional('Forward', { deadlineMs: Number.POSITIVE_INFINITY }),
      pack: (writes) => ({ envelope: this.#envelope(), writes }),
      bytesOf: ({ data }) => data?.length ?? 0,
      unpack: ({ replies }) => replies,
    })
  }
}

/** Answers the writes that other nodes forward to this one. */
export class ForwardServer extends MultiplexServer<ForwardedReply, ForwardedReplies> {
  constructor() {
    super({ pack: (replies) => ({ replies }), bytesOf: ({ response }) => response?.length ?? 0 })
  }
}
