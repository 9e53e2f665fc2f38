import type { Clock } from '../../common/clock.ts'
import type { DirectoryGuard } from '../../common/disk/directory-guard.ts'
import type { WriteAheadLog } from './storage/write-ahead-log.ts'

/** What the drivers of the coordinator and of a participant need of the write-ahead log. */
export type DriverLog<R, S> = Pick<
  WriteAheadLog<R, S>,
  'append' | 'checkpoint' | 'checkpointDue' | 'close' | 'space' | 'refreshSpace'
>

/** What they need to know of the data directory. The simulation has none. */
export type DriverGuard = Pick<DirectoryGuard, 'isDisplaced' | 'onChange' | 'refused'>

/** A driver's time. A real node leaves both out; the simulation passes its virtual clock and varies the ticks. */
export interface DriverTiming {
  readonly clock?: Clock
  /** The interval between two ticks of the core. */
  readonly tickMs?: number
}
