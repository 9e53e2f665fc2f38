import { supervisedFaults } from '../../../common/faults/supervised.ts'
import type { HttpResponse } from '../../../common/http/response.ts'
import type { Logger } from '../../../common/process/logger.ts'
import type { Source } from '../../../common/traces/gather.ts'
import { jsonResponse, TraceRoutes } from '../../../common/traces/routes.ts'
import { remoteTraces } from '../../../common/traces/service.ts'
import type { AppliedWrite, RaftTraceEvent } from '../../diagram/events.ts'
import { findRaftTrace } from '../../diagram/find.ts'
import type { Member } from '../../raft/messages.ts'
import { certificateName } from '../../shell/peers/wire.ts'
import type { RaftConfig } from '../config.ts'
import type { Tracers } from './tracers.ts'

/** `GET /writes` lists so many. */
const MAX_LISTED = 20

export type TraceRoute = (query: URLSearchParams) => Promise<HttpResponse>

/** The routes that give what the nodes keep, by their paths. `peers`: the other nodes. */
export function traceRoutes(
  { store }: Tracers,
  peers: () => readonly Member[],
  config: RaftConfig,
  log: Logger,
): Readonly<Record<string, TraceRoute>> {
  const { node } = store
  const own: Source<RaftTraceEvent> = { node, read: async (subject) => store.read(subject) }
  const remote = ({ id, address }: Member) =>
    remoteTraces<RaftTraceEvent>(String(id), address, {
      log,
      node,
      certificate: certificateName(id),
    })
  const routes = new TraceRoutes({
    subjects: ['election', 'write'],
    sources: () => [own, ...peers().map(remote)],
    supervised: () => supervisedFaults(config),
    find: findRaftTrace,
  })
  const writes = (): readonly AppliedWrite[] =>
    store
      .read('write')
      .records.flatMap(({ events }) => events.filter((event) => event.kind === 'applied'))
      .map(({ node, time, index, command, operation, fromSession, text = '' }) => ({
        node,
        time,
        index,
        command,
        ...(operation && { operation }),
        ...(fromSession && { fromSession }),
        text,
      }))
      .sort((a, b) => b.index - a.index)
      .slice(0, MAX_LISTED)
  return {
    '/trace': (query) => routes.trace(query),
    '/faults': () => routes.faults(),
    '/writes': async () => jsonResponse({ writes: writes() }),
  }
}
