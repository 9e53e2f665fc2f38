import type { ServerDuplexStream, ServerWritableStream } from '@grpc/grpc-js'
import { type BoundService, bindService } from '../../../common/rpc/server.ts'
import type { ForwardedReply } from '../../../protos/types/raft/ForwardedReply.ts'
import type { ForwardedWrite__Output } from '../../../protos/types/raft/ForwardedWrite.ts'
import type { PositionReply } from '../../../protos/types/raft/PositionReply.ts'
import type { WatchArgs__Output } from '../../../protos/types/raft/WatchArgs.ts'
import type { WatchReply } from '../../../protos/types/raft/WatchReply.ts'
import type { NodeId, Request } from '../../raft/messages.ts'
import type { DiskLogPosition } from '../storage/identity.ts'
import type { SnapshotFile } from '../storage/snapshot-file.ts'
import type { ForwardServer } from './forwarded.ts'
import { type ClusterMembership, checkMembership, checkRecipient } from './membership-check.ts'
import type { PositionInfo } from './peer.ts'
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

/** What peers need of this node's ClusterMember. */
export interface RaftHandler {
  readonly membership: ClusterMembership
  readonly snapshot: Pick<SnapshotFile, 'receive'>
  /** Gives a message to the core. Throws CodedError STARTING while there is none. */
  receive(message: Request): void
  /** Answers another node. `position`: that node's log position. null: it has an empty disk. */
  position(from: NodeId, position: DiskLogPosition | null, clusterId: string): Promise<PositionInfo>
}

export interface RaftServiceOptions {
  readonly member: RaftHandler
  readonly replies: ReplyStreams
  readonly forwarded: ForwardServer
  /** Takes a client's write that another node has checked and encoded. Never rejects. */
  write(write: ForwardedWrite__Output): Promise<ForwardedReply>
  /** Sends a peer the events of this node, until the peer ends the call. */
  watch(call: ServerWritableStream<WatchArgs__Output, WatchReply>): Promise<void>
}

type Envelope = Parameters<typeof checkEnvelope>[0]

/** What peers call. Every message is checked here before the core sees it. */
export function bindRaftService(options: RaftServiceOptions): BoundService {
  const { member, replies, forwarded, write, watch } = options
  const { membership } = member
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
        member.receive(message)
        return message
      })
  return bindService<RaftDefinition>(raftService, {
    unary: {
      Position: async (args): Promise<PositionReply> => {
        const asked = checkEnvelope(args.envelope)
        checkRecipient(membership, asked)
        const { from, to, sequence, clusterId } = asked
        const own = readPosition(args)
        if (clusterId !== '') checkMembership(membership, asked, false)
        const { clusterId: answered, ...answer } = await member.position(from, own, clusterId)
        return { envelope: wireEnvelope({ from: to, to: from, sequence }, answered), ...answer }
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
        readAppend(args, accept(args.envelope, true, args.leaderId)),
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
        const message = await receiveSnapshot(call, member.snapshot, ({ term, envelope }) => {
          const { from, to, sequence } = accept(envelope, true)
          return { type: 'InstallSnapshot', from, to, sequence, term }
        })
        const answer = replies.snapshotReplyTo(message.from, call)
        member.receive(message)
        call.write(await answer)
      },
      Forward: (call) =>
        forwarded.serve(call, {
          unpack: ({ envelope, writes }) => {
            accept(envelope)
            return writes
          },
          handle: write,
        }),
    },
  })
}
