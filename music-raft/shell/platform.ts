import type { Clock } from '../../common/clock.ts'
import type { Network } from './network.ts'
import type { StorageOptions } from './storage/raft-storage.ts'

/** All that a node needs of the world. The real one is in system-platform.ts, and the simulation has its own. */
export interface Platform {
  readonly clock: Clock
  /** A number from 0 up to, but not including, 1. */
  readonly random: () => number
  readonly uuid: () => string
  /** `directory` is the data directory. The caller sees to it that no other process uses it. */
  readonly disk: Omit<StorageOptions, 'clock' | 'kinds'>
  readonly network: Network
}
