import { randomUUID } from 'node:crypto'
import { systemClock } from '../../common/clock.ts'
import type { Network } from './network.ts'
import type { Platform } from './platform.ts'

/** Real time and real chance. */
export function systemPlatform(disk: Platform['disk'], network: Network): Platform {
  return { clock: systemClock, random: Math.random, uuid: randomUUID, disk, network }
}
