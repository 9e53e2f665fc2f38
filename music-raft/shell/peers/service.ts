import type { ServerDuplexStream, ServerWritableStream } from '@grpc/grpc-js'
import { type BoundService, bindService } from '../../../common/rpc/server.ts'
import type { PositionReply } from '../../../protos/types/raft/PositionReply.ts'
import type { WatchArgs__Output } from '../../../protos/types/raft/WatchArgs.ts'
import type { WatchReply } from '../../../protos/types/raft/WatchReply.ts'
import type { NodeId, Request } from '../../raft/messages.ts'
import type { SnapshotFile } from '../storage/snapshot-file.ts'
import type { ForwardServer } from './forwarded.ts'
import { type ClusterMembership, checkMembership, checkRecipient } from './membership-check.ts'
import type { Endpoint } from './network.ts'
import type { ReplyStreams } from './reply-streams.ts'
import { receiveSnapshot } from './snapshot-transfer.ts'
import {
  checkEnvelope,
  invalid,
  type RaftDefinition,
  raftService,
  readAppend,
  readPosition,
  readVote,
  type WireEnvelope,
  wireEnvelope,
} from './wire.ts'

export interface RaftServiceOptions {
  readonly endpoint: Pick<Endpoint, 'receive' | 'position' | 'forwarded'>
  readonly membership: ClusterMembership
  readonly snapshot: Pick<SnapshotFile, 'receive' | 'discard'>
  readonly replies: ReplyStreams
  readonly forwarded: ForwardServer
  /** Sends a peer the events of this node, until the peer ends the call. */
  watch(call: ServerWritableStream<WatchArgs__Output, WatchReply>): Promise<void>
}

type Envelope = Parameters<typeof checkEnvelope>[0]

/** What peers call. Every message is checked here before the core sees it. */
export function bindRaftService(options: RaftServiceOptions): BoundService {
  const { endpoint, membership, snapshot, replies, forwarded, watch } = options
  /** `named`: the sender's id in the message itself, if it has one. It must be that of the envelope. */
  const accept = (given: Envelope, fromLeader = false, named?: NodeId): WireEnvelope => {
    const envelope = checkEnvelope(given)
    if (named !== undefined && named !== envelope.from) {
      invalid('envelope.from is not the node that the message names')
    }
    checkMembership(membership, envelope, fromLeader)
    return envelope
  }
  /** Serves a stream. `read` turns each of its messages into a message of the core. */
  const streamOf =
    <Args>(read: (args: Args) => Request) =>
    (call: ServerDuplexStream<Args, object>) =>
      replies.serve(call, (args) => {
        const message = read(args)
        endpoint.receive(message)
        return message
      })
  return bindService<RaftDefinition>(raftService, {
    unary: {
      Position: async (args): Promise<PositionReply> => {
        const asked = checkEnvelope(args.envelope)
        checkRecipient(membership, asked)
        const { from, sequence, clusterId } = asked
        const own = readPosition(args)
        if (clusterId !== '') checkMembership(membership, asked, false)
        const { clusterId: answered, ...answer } = await endpoint.position(from, own, clusterId)
        const envelope = {
          ...wireEnvelope({ to: from, sequence }, membership),
          clusterId: answered,
        }
        return { envelope, ...answer }
      },
    },
    serverStream: {
      Watch: async (args, call) => {
        accept(args.envelope)
        await watch(call)
      },
    },
    bidirectional: {
      RequestVote: streamOf((args) =>
        readVote(args, accept(args.envelope, false, args.candidateId)),
      ),
      AppendEntries: streamOf((args) =>
        readAppend(args, accept(args.envelope, true, args.leaderId), membership.kinds),
      ),
      TimeoutNow: streamOf(({ term, envelope }) => {
        const { from, to, sequence } = accept(envelope)
        return { type: 'TimeoutNow', from, to, sequence, term }
      }),
      ReadIndex: streamOf(({ term, envelope }) => {
        const { from, to, sequence } = accept(envelope)
        return { type: 'ReadIndex', from, to, sequence, term }
      }),
      InstallSnapshot: async (call) => {
        const message = await receiveSnapshot(call, snapshot, ({ term, envelope }) => {
          const { from, to, sequence } = accept(envelope, true)
          return { type: 'InstallSnapshot', from, to, sequence, term }
        })
        try {
          endpoint.receive(message)
        } catch (error) {
          await snapshot.discard(message.snapshot).catch(() => undefined) // the next start deletes it
          throw error
        }
        // The core gets the message in a later turn, so its response cannot come before this.
        call.write(await replies.snapshotReplyTo(message.from, call))
      },
      Forward: (call) =>
        forwarded.serve(call, {
          unpack: ({ envelope, writes }) => {
            accept(envelope)
            return writes
          },
          handle: async (write) => ({ callId: write.callId, ...(await endpoint.forwarded(write)) }),
        }),
    },
  })
}
