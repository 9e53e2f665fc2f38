import type { Bounds } from './moves.ts'

const NO_FAULT = { participants: 2, transactions: 1, crashes: 0, mishaps: 0, disks: 0 } as const

/** `npm test` searches these. */
export const SMALL = {
  'a mishap': { ...NO_FAULT, mishaps: 1 },
  'a crash': { ...NO_FAULT, crashes: 1, checkpoints: true },
  'a changed disk': { ...NO_FAULT, disks: 1 },
} as const satisfies Record<string, Bounds>

export const LARGE = {
  'three participants': { ...NO_FAULT, participants: 3 },
  'a crash in a new cluster': { ...NO_FAULT, crashes: 1, checkpoints: true, isNew: true },
  'two transactions on one picture': { ...NO_FAULT, transactions: 2, conflict: true },
  'two crashes': { ...NO_FAULT, crashes: 2 },
  'a crash and a mishap': { ...NO_FAULT, crashes: 1, mishaps: 1 },
  'two changed disks': { ...NO_FAULT, disks: 2 },
  'a crash and a changed disk': { ...NO_FAULT, crashes: 1, disks: 1 },
  'two coordinators': { ...NO_FAULT, disks: 1, twoCoordinators: true, only: ['c:stale'] },
} as const satisfies Record<string, Bounds>
