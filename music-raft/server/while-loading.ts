import { CodedError } from '../../common/errors.ts'
import type { Logger } from '../../common/process/logger.ts'
import { defaultFormatter } from '../../common/rpc/logging.ts'
import { startServer } from '../../common/rpc/server.ts'
import type { PositionArgs__Output } from '../../protos/types/raft/PositionArgs.ts'
import { checkRecipient } from '../shell/peers/membership-check.ts'
import {
  checkEnvelope,
  raftSenders,
  raftService,
  readPosition,
  wireEnvelope,
} from '../shell/peers/wire.ts'
import type { Identity } from '../shell/storage/identity.ts'
import type { RaftConfig } from './config.ts'

const GRACE_MS = 200

/**
 * A large queue takes seconds to load. Meanwhile nodes with empty disks would hear of no cluster, and begin another
 * (bootstrap.ts). So while `load` runs, the peer port tells them the cluster id, and refuses everything else.
 */
export async function announceWhileLoading<T>(
  config: RaftConfig,
  identity: Identity | null,
  log: Logger,
  load: () => Promise<T>,
): Promise<T> {
  const { id, HOST: host, peerPort: port } = config
  // Only a node that awaits others can be the only one that knows the cluster id.
  if (identity?.nodeId !== id || (identity.awaited ?? []).length === 0) return load()
  const refuse = () => Promise.reject(new CodedError('STARTING'))
  const Position = async (args: unknown) => {
    const request = args as PositionArgs__Output
    const asked = checkEnvelope(request.envelope)
    checkRecipient({ id }, asked)
    // A node with data asks whether its disk was rolled back, and only the loaded node can say.
    if (readPosition(request) !== null) return refuse()
    const reply = { from: id, to: asked.from, sequence: asked.sequence }
    return { envelope: wireEnvelope(reply, identity.cluster), lastIndex: 1 }
  }
  const refusals = Object.keys(raftService.definition).map((name) => [name, refuse] as const)
  const services = [
    { service: raftService, handlers: { ...Object.fromEntries(refusals), Position } },
  ]
  const common = { host, port, node: String(id), log, formatter: defaultFormatter }
  const server = await startServer({ ...common, senders: raftSenders, services })
  try {
    return await load()
  } finally {
    await server.close(GRACE_MS)
  }
}
