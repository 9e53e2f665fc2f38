import { supervisedFaults } from '../../common/faults/supervised.ts'
import type { Logger } from '../../common/process/logger.ts'
import type { Source } from '../../common/traces/gather.ts'
import { TraceRoutes } from '../../common/traces/routes.ts'
import { remoteTraces } from '../../common/traces/service.ts'
import type { PictureTraceEvent } from '../diagram/events.ts'
import { findTransaction } from '../diagram/find.ts'
import type { TransactionTracer } from '../shell/event-stream/tracer.ts'
import type { CoordinatorEnvironment } from './config.ts'

/** The routes that give what the coordinator and its participants keep. */
export function traceRoutes(
  { store }: TransactionTracer,
  config: CoordinatorEnvironment,
  log: Logger,
): TraceRoutes<PictureTraceEvent> {
  const { node } = store
  const sources: readonly Source<PictureTraceEvent>[] = [
    { node, read: async (subject) => store.read(subject) },
    ...config.PARTICIPANTS.map(({ name, address }) =>
      remoteTraces<PictureTraceEvent>(name, address, { log, node, certificate: name }),
    ),
  ]
  return new TraceRoutes({
    subjects: ['transaction'],
    sources: () => sources,
    supervised: () => supervisedFaults(config),
    find: (kept, _subject, which) => findTransaction(kept, which),
  })
}
