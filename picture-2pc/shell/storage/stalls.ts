import type { Clock } from '../../../common/clock.ts'
import { STALL_MS, StallDetector } from '../../../common/disk/stall-detector.ts'
import type { Logger } from '../../../common/process/logger.ts'

/** The detector for the disk of a node. It logs what it finds. */
export function detectStalls(clock: Clock, log: Logger): StallDetector {
  const disk = new StallDetector(clock)
  disk.onChange((isStalled) => {
    if (!isStalled) return log.info('the disk works again')
    log.error(
      `the disk has finished no work for ${STALL_MS / 1000} s: until it does, this node refuses what needs the disk`,
    )
  })
  return disk
}
