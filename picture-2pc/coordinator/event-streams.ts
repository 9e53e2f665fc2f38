import { ClusterFeed, type PeerSource } from '../../common/event-stream/cluster.ts'
import { truncate } from '../../common/event-stream/event.ts'
import { EventLog } from '../../common/event-stream/event-log.ts'
import type { Feed } from '../../common/event-stream/feed.ts'
import { WatchClient } from '../../common/event-stream/watch-client.ts'
import { partition } from '../../common/faults/partition.ts'
import type { NamedAddress } from '../../common/process/config.ts'
import type { Logger } from '../../common/process/logger.ts'
import { createClient } from '../../common/rpc/client.ts'
import type { CoordinatorEvent, CoordinatorRecord } from '../protocol/coordinator-io.ts'
import { forcedEvent, type Reply, replyReceived } from '../shell/event-stream/events.ts'
import type { TransactionTracer } from '../shell/event-stream/tracer.ts'
import type {
  CoordinatorNodeEvent,
  CoordinatorState,
  OpenTransaction,
} from '../shell/event-stream/types.ts'
import { coordinatorLogFormatter } from '../shell/log-formatter.ts'
import { pictureService } from '../shell/wire.ts'
import { findParticipant, type History, type TransactionView } from './history.ts'

export interface EventStreamsDependencies {
  readonly node: string
  readonly log: Logger
  readonly addresses: readonly NamedAddress[]
  readonly history: History
  readonly tracer: TransactionTracer
  /** The parts of the state that are not in the history. */
  state(): Omit<CoordinatorState, 'role' | 'transactions' | 'cutOff'>
}

const MAX_OPEN = 100
/** A stream of events may take a day. It ends earlier if it is idle. */
const STREAM_MS = 24 * 3_600_000

/** The events of the coordinator and of its participants, for pages that show them. */
export class EventStreams {
  readonly log: EventLog<CoordinatorNodeEvent, CoordinatorState>
  readonly #deps: EventStreamsDependencies
  readonly #cluster: ClusterFeed

  constructor(deps: EventStreamsDependencies) {
    this.#deps = deps
    const log = new EventLog<CoordinatorNodeEvent, CoordinatorState>({
      node: deps.node,
      state: () => this.#state(),
    })
    this.log = log
    const sources = deps.addresses.map((address) => this.#source(address))
    this.#cluster = new ClusterFeed({ own: log, peers: () => sources, retainedKinds: new Set() })
  }

  observe(event: CoordinatorEvent): void {
    if (this.log.active) this.log.emit(withShortReason(event))
    this.#deps.tracer.observe(event)
  }

  saved(records: readonly CoordinatorRecord[], tookMs: number): void {
    if (this.log.active) this.log.emit(forcedEvent(records, tookMs, transactionOf))
    this.#deps.tracer.saved(records, tookMs, transactionOf)
  }

  answered(reply: Reply): void {
    replyReceived(this.log, this.#deps.tracer, reply)
  }

  feed(cluster: boolean): Feed {
    return cluster ? this.#cluster.feed : this.log.feed
  }

  close(): void {
    this.#cluster.close()
    this.log.close()
  }

  #state(): CoordinatorState {
    const { history, addresses, state } = this.#deps
    const names = addresses.map(({ name }) => name)
    const transactions = history.open(MAX_OPEN).map((view) => openTransaction(view, names))
    return { role: 'coordinator', ...state(), cutOff: partition.from, transactions }
  }

  #source({ name, address }: NamedAddress): PeerSource {
    const { node, log } = this.#deps
    return {
      name,
      address,
      subscribe: (onEvents, onDisconnect) => {
        const client = createClient(pictureService, address, {
          log,
          node,
          peer: name,
          onlyPeer: true,
          formatter: coordinatorLogFormatter,
        })
        const watch = new WatchClient({
          client,
          open: () => client.serverStream('Watch', {}, { deadlineMs: STREAM_MS }),
          onEvents,
          onDisconnect,
        })
        return () => watch.close()
      },
    }
  }
}

function transactionOf(record: CoordinatorRecord): string {
  return 'transactionId' in record ? record.transactionId : ''
}

/** The same event with a short reason. Other nodes write the reasons, and they can be long. */
function withShortReason(event: CoordinatorEvent): CoordinatorEvent {
  if (event.kind === 'deliveryFailed') return { ...event, reason: truncate(event.reason) }
  if (event.kind !== 'voted' || event.vote.vote === 'commit') return event
  return { ...event, vote: { ...event.vote, reason: truncate(event.vote.reason) } }
}

function openTransaction(view: TransactionView, names: readonly string[]): OpenTransaction {
  const { transactionId, filename, operation, beganAt, decision, decidedAt } = view
  return {
    transactionId,
    filename,
    operation,
    beganAt,
    decision,
    decidedAt,
    participants: names.map((node) => {
      const progress = findParticipant(view, node)
      const vote = progress?.vote ?? null
      return {
        node,
        vote: vote?.vote ?? null,
        reason: vote === null || vote.vote === 'commit' ? '' : truncate(vote.reason),
        votedAt: progress?.votedAt ?? null,
        acknowledgedAt: progress?.acknowledgedAt ?? null,
        lastFailure: truncate(progress?.lastFailure ?? ''),
      }
    }),
  }
}
