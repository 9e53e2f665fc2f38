import { CodedError } from '../../../common/errors.ts'
import type { BoundService } from '../../../common/rpc/server.ts'
import type { PositionArgs__Output } from '../../../protos/types/raft/PositionArgs.ts'
import { checkRecipient } from './membership-check.ts'
import { checkEnvelope, raftService, readPosition, type Sender, wireEnvelope } from './wire.ts'

/** RaftService while the disk is loaded: it tells nodes with empty disks the cluster id, and refuses everything else. */
export function bindWhileLoading(sender: Sender): BoundService {
  const refuse = () => Promise.reject(new CodedError('STARTING'))
  const Position = async (args: unknown) => {
    const request = args as PositionArgs__Output
    const asked = checkEnvelope(request.envelope)
    checkRecipient(sender, asked)
    // A node with data asks whether its disk was rolled back, and only the loaded node can say.
    if (readPosition(request) !== null) return refuse()
    return {
      envelope: wireEnvelope({ to: asked.from, sequence: asked.sequence }, sender),
      lastIndex: 1,
    }
  }
  const refusals = Object.keys(raftService.definition).map((name) => [name, refuse] as const)
  return { service: raftService, handlers: { ...Object.fromEntries(refusals), Position } }
}
