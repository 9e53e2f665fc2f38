import { CodedError } from '../../common/errors.ts'
import { lossesOf } from '../../common/operator/guard.ts'
import { replacementFrom } from '../operator/data-summary.ts'
import { NO_WRITES, readDataSummary } from '../operator/read-disk.ts'
import type { NodeStatus } from './status.ts'

/** The guard of a save that was asked for from another container, where this disk cannot be read. */
export async function refuseLossySave(directory: string, status: NodeStatus): Promise<void> {
  const { raft, disk, clusterId, queueLength: tracks, stateHash } = status
  const last = { term: disk.lastTerm, index: raft.lastIndex }
  const memory = replacementFrom(
    { clusterId, last, tracks, hasWrites: !NO_WRITES.test(stateHash) },
    true,
  )
  const [loss] = lossesOf(`raft-node${raft.id}`, await readDataSummary(directory), memory)
  if (loss !== undefined) throw new CodedError('NOT_SAVED', loss)
}
