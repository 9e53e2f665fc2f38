import type { ServerWritableStream } from '@grpc/grpc-js'
import { CodedError } from '../../../common/errors.ts'
import { ClusterFeed, type PeerSource } from '../../../common/event-stream/cluster.ts'
import type { Feed } from '../../../common/event-stream/feed.ts'
import { WatchClient } from '../../../common/event-stream/watch-client.ts'
import { serveWatch } from '../../../common/event-stream/watch-server.ts'
import type { Logger } from '../../../common/process/logger.ts'
import { createClient } from '../../../common/rpc/client.ts'
import type { LogFormatter } from '../../../common/rpc/logging.ts'
import type { WatchReply } from '../../../protos/types/admin/WatchReply.ts'
import type { WatchRequest__Output } from '../../../protos/types/admin/WatchRequest.ts'
import type { WatchArgs__Output } from '../../../protos/types/raft/WatchArgs.ts'
import type { Member } from '../../raft/messages.ts'
import { raftFormatter } from '../../shell/peers/log-formatter.ts'
import type { Sender } from '../../shell/peers/wire.ts'
import { certificateName, raftService, wireEnvelope } from '../../shell/peers/wire.ts'
import type { RaftConfig } from '../config.ts'
import type { NodeStatus } from '../status.ts'
import { queueService } from '../wire/queue-wire.ts'
import { RaftEvents } from './raft-events.ts'
import { RAFT_RETAINED_KINDS } from './types.ts'

export interface EventStreamsDependencies {
  readonly config: RaftConfig
  readonly log: Logger
  status(): NodeStatus
  sender(): Sender
}

/** A stream may stay open for ever: it has an idle timeout and no deadline. */
const STREAM_MS = Number.POSITIVE_INFINITY

/** The event streams of this node and of its cluster. */
export class EventStreams {
  readonly events: RaftEvents
  /** The log lines of RPCs. While there are subscribers, calls of clients also become events. */
  readonly formatter: LogFormatter
  readonly #deps: EventStreamsDependencies
  readonly #cluster: ClusterFeed

  constructor(deps: EventStreamsDependencies) {
    this.#deps = deps
    const events = new RaftEvents({ node: String(deps.config.id), status: () => deps.status() })
    this.events = events
    this.formatter = {
      ...raftFormatter,
      tap: (direction, { rpc, peer }) => {
        if (direction !== 'replied' && CALLS.has(rpc)) events.call({ direction, rpc, peer })
      },
    }
    this.#cluster = new ClusterFeed({
      own: events.log,
      peers: () => this.peers().map((member) => this.#source(member)),
      retainedKinds: RAFT_RETAINED_KINDS,
    })
  }

  feed(cluster: boolean): Feed {
    return cluster ? this.#cluster.feed : this.events.log.feed
  }

  servePeer(call: ServerWritableStream<WatchArgs__Output, WatchReply>): Promise<void> {
    return serveWatch(this.feed(false), call, { kind: 'relay' })
  }

  /** Rejects with CodedError. */
  async serveClient(call: ServerWritableStream<WatchRequest__Output, WatchReply>): Promise<void> {
    const { cluster, after } = call.request
    if (!/^[\x21-\x7e]{0,64}$/.test(after)) {
      throw new CodedError('INVALID_ARGUMENT', 'after must be the id of a reply, or empty')
    }
    await serveWatch(this.feed(cluster), call, { after, kind: 'program' })
  }

  close(): void {
    this.#cluster.close()
    this.events.log.close()
  }

  /** The other nodes of the current configuration. */
  peers(): readonly Member[] {
    const { config, status } = this.#deps
    const { voters, learners } = status().raft.configuration
    const members = voters.length + learners.length > 0 ? [...voters, ...learners] : config.members
    return (
      members
        .filter(({ id }) => id !== config.id)
        // As in Peers, the address in PEERS is used instead of the one in the log.
        .map((member) => config.members.find(({ id }) => id === member.id) ?? member)
    )
  }

  #source({ id, address }: Member): PeerSource {
    const { config, log, sender } = this.#deps
    return {
      name: String(id),
      address,
      subscribe: (onEvents, onDisconnect) => {
        const client = createClient(raftService, address, {
          log,
          node: String(config.id),
          peer: String(id),
          certificate: certificateName(id),
          formatter: raftFormatter,
        })
        const watch = new WatchClient({
          client,
          open: () => {
            const envelope = wireEnvelope({ to: id, sequence: 0 }, sender())
            return client.serverStream('Watch', { envelope }, { deadlineMs: STREAM_MS })
          },
          onEvents,
          onDisconnect,
        })
        return () => watch.close()
      },
    }
  }
}

/** The calls of QueueService and AdminService that become events. */
const CALLS: ReadonlySet<string> = new Set([
  ...Object.keys(queueService.definition),
  ...['AddLearner', 'Promote', 'RemoveServer', 'TransferLeadership'],
])
