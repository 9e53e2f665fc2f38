import type { NodeCommands } from '../../../common/faults/node-commands.ts'
import type { Authenticator } from '../../../common/http/api-token.ts'
import type { FileSender } from '../../../common/http/file-sender.ts'
import type { Pages } from '../../../common/http/pages.ts'
import type { Logger } from '../../../common/process/logger.ts'
import type { TraceRoutes } from '../../../common/traces/routes.ts'
import type { PictureTraceEvent } from '../../diagram/events.ts'
import type { TransactionTracer } from '../../shell/event-stream/tracer.ts'
import type { DiskChecker } from '../../shell/storage/disk-check.ts'
import type { Driver } from '../driver.ts'
import type { EventStreams } from '../event-streams.ts'
import type { History } from '../history.ts'
import type { IdempotencyCache } from '../idempotency-cache.ts'
import type { Metrics } from '../metrics.ts'
import type { Participants } from '../participants.ts'

/** What the handlers of the routes need. */
export interface HttpDependencies {
  readonly node: string
  readonly log: Logger
  /** Refuses requests without the API_TOKEN, if one is set. */
  readonly authenticate: Authenticator
  readonly driver: Driver
  readonly participants: Participants
  readonly history: History
  readonly keys: IdempotencyCache
  readonly metrics: Metrics
  readonly eventStreams: EventStreams
  readonly tracer: TransactionTracer
  readonly traceRoutes: TraceRoutes<PictureTraceEvent>
  readonly pages: Pages
  readonly commands: NodeCommands
  readonly maxPictureBytes: number
  /** How long a participant may take for its vote. */
  readonly voteTimeoutMs: number
  /** How long the client's answer waits for acknowledgements. */
  readonly ackTimeoutMs: number
  /** How long an upload may take to arrive, milliseconds. */
  readonly uploadMs: number
  /** Aborted when the process begins to stop. */
  readonly stopping: AbortSignal
  /** Whether this node records what happens. */
  readonly records: boolean
  /** Sends what the nodes have recorded. */
  readonly sendRecording: FileSender
  readonly checkDisk: DiskChecker
  /** Resolves when the effect loop and the disk respond. */
  isLive(): Promise<boolean>
}

/** Deadline of a call to one participant on behalf of a client, milliseconds. */
export const CALL_MS = 5000
