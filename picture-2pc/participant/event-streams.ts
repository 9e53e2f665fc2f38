import type { ServerWritableStream } from '@grpc/grpc-js'
import { EventLog } from '../../common/event-stream/event-log.ts'
import { serveWatch } from '../../common/event-stream/watch-server.ts'
import { partition } from '../../common/faults/partition.ts'
import type { WatchReply } from '../../protos/types/WatchReply.ts'
import type { WatchRequest__Output } from '../../protos/types/WatchRequest.ts'
import type { Space } from '../protocol/messages.ts'
import type { Participant } from '../protocol/participant.ts'
import type { ParticipantEvent } from '../protocol/participant-io.ts'
import type { ParticipantRecord } from '../protocol/participant-records.ts'
import { forcedEvent, type Reply, replyReceived } from '../shell/event-stream/events.ts'
import type { TransactionTracer } from '../shell/event-stream/tracer.ts'
import type { ParticipantNodeEvent, ParticipantState } from '../shell/event-stream/types.ts'

export interface EventStreamsDependencies {
  readonly node: string
  readonly core: Participant
  readonly tracer: TransactionTracer
  space(): Space
  forcedWrites(): number
}

const MAX_LOCKS = 100

/** The events of a participant, for the pages that show them and for its tracer. */
export class EventStreams {
  readonly log: EventLog<ParticipantNodeEvent, ParticipantState>
  readonly #tracer: TransactionTracer

  constructor(deps: EventStreamsDependencies) {
    this.#tracer = deps.tracer
    this.log = new EventLog({ node: deps.node, state: () => stateOf(deps) })
  }

  observe(event: ParticipantEvent): void {
    if (this.log.active) this.log.emit(event)
    this.#tracer.observe(event)
  }

  saved(records: readonly ParticipantRecord[], tookMs: number): void {
    if (this.log.active) this.log.emit(forcedEvent(records, tookMs, transactionOf))
    this.#tracer.saved(records, tookMs, transactionOf)
  }

  answered(reply: Reply): void {
    replyReceived(this.log, this.#tracer, reply)
  }

  serve(call: ServerWritableStream<WatchRequest__Output, WatchReply>): Promise<void> {
    return serveWatch(this.log.feed, call, { kind: 'relay' })
  }

  close(): void {
    this.log.close()
  }
}

function stateOf({ core, space, forcedWrites }: EventStreamsDependencies): ParticipantState {
  const { pictures, prepared } = core.state
  const locks = [...prepared.values()].slice(0, MAX_LOCKS)
  return {
    role: 'participant',
    pictures: pictures.size,
    space: space(),
    locks: locks.map(({ filename, transactionId, coordinatorId, operation, preparedAt }) => ({
      filename,
      transactionId,
      coordinator: coordinatorId,
      preparedAt,
      operation: operation.kind,
    })),
    locksTotal: prepared.size,
    forcedWrites: forcedWrites(),
    cutOff: partition.from,
  }
}

function transactionOf(record: ParticipantRecord): string {
  switch (record.type) {
    case 'prepare':
      return record.transaction.transactionId
    case 'commit':
    case 'abort':
    case 'heuristicDecision':
      return record.transactionId
    default:
      return '' // an operation on this node alone
  }
}
