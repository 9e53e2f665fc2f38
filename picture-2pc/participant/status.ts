import type { FreeSpace } from '../../common/disk/free-space.ts'
import { residentBytes } from '../../common/process/resident-bytes.ts'
import { ownCertificates } from '../../common/tls/own.ts'
import { version } from '../../common/version.ts'
import type { StatusResponse } from '../../protos/types/StatusResponse.ts'
import type { Space } from '../protocol/messages.ts'
import { OPERATIONS } from '../protocol/messages.ts'
import type { Participant } from '../protocol/participant.ts'
import { PROTOCOL_VERSION } from '../shell/wire.ts'

const MAX_LISTED = 1000
/** With less than this, most pictures have no room. */
export const MIN_FREE_BYTES = 1024 * 1024
/** Read at the start, because an upgrade may replace the files of a running process. */
const BUILD = version()

/** What the participant holds, and which transactions it is in doubt about. */
export function readStatus(
  { state }: Participant,
  node: string,
  space: Space,
  free: FreeSpace,
  forcedWrites: number,
): StatusResponse {
  const inDoubt = [...state.prepared.values()]
    .slice(0, MAX_LISTED)
    .map(({ transactionId, coordinatorId, filename, operation, preparedAt }) => ({
      transactionId,
      coordinatorId,
      filename,
      preparedAt,
      operation: OPERATIONS[operation.kind].onWire,
    }))
  const { user, system } = process.cpuUsage()
  return {
    node,
    pictures: state.pictures.size,
    inDoubt,
    inDoubtTotal: state.prepared.size,
    forcedWrites,
    cpuMicros: user + system,
    residentBytes: residentBytes(),
    // The log has a reserve of its own. So there may be no space for pictures although the log still has plenty.
    diskFull: space !== 'plenty' || free.bytes < MIN_FREE_BYTES,
    diskFreeRatio: free.ratio,
    version: PROTOCOL_VERSION,
    lacksPictures: state.lacksPictures,
    history: state.history,
    build: BUILD,
    certificateExpiresAt: ownCertificates()?.expiresAt ?? 0,
  }
}
