import type { StallDetector } from '../../common/disk/stall-detector.ts'
import type { BoundService } from '../../common/rpc/server.ts'

/** These take effect when the disk goes on, although their caller has got an error. */
const CHANGES: ReadonlySet<string> = new Set(['Upload', 'UploadStream', 'Delete', 'Like', 'Settle'])

/**
 * While the disk is stalled, all calls of this service end and new ones are refused. That includes the stream of the
 * coordinator, which then treats this node as a dead one. Only the pages may go on watching.
 */
export function refuseWhileStalled(
  { service, handlers }: BoundService,
  disk: StallDetector,
): BoundService {
  const guarded = Object.entries(handlers).map(([name, handler]) => {
    const code = CHANGES.has(name) ? 'OUTCOME_UNKNOWN' : 'DISK_STALLED'
    const guard: typeof handler = (...args) => disk.ifWorking(() => handler(...args), code)
    return [name, name === 'Watch' ? handler : guard] as const
  })
  return { service, handlers: Object.fromEntries(guarded) }
}
