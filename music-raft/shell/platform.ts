import { randomUUID } from 'node:crypto'
import { type Clock, systemClock } from '../../common/clock.ts'
import type { DataDirectory } from '../../common/disk/data-directory.ts'
import type { DirectoryState } from '../../common/disk/directory-guard.ts'
import type { Network } from './peers/network.ts'
import type { StorageOptions } from './storage/raft-storage.ts'

/** All that a node needs of the world. The simulation has its own. */
export interface Platform {
  readonly clock: Clock
  /** A number from 0 up to, but not including, 1. */
  readonly random: () => number
  readonly uuid: () => string
  /** `directory` is the data directory. The caller sees to it that no other process uses it. */
  readonly disk: Omit<StorageOptions, 'clock' | 'kinds'>
  /** If it is missing, the directory cannot be displaced. */
  readonly guard?: DirectoryState
  readonly network: Network
}

/** With the clock and the random numbers of the system. */
export function systemPlatform(data: DataDirectory, network: Network): Platform {
  const { path: directory, fileSystem, guard } = data
  const disk = { directory, fileSystem }
  return { clock: systemClock, random: Math.random, uuid: randomUUID, disk, guard, network }
}
