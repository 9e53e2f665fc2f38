import { FiveProperties, type Property } from '../../music-raft/invariants/five-properties.ts'
import type { ReportViolation } from '../world/process.ts'
import type { Disk } from './disk.ts'

/** The lamp of each property. Null: no lamp promises it. */
const LAMPS: Readonly<Record<Property, string | null>> = {
  electionSafety: 'oneLeader',
  leaderAppendOnly: null,
  leaderCompleteness: 'kept',
  logMatching: 'same',
  stateMachineSafety: 'same',
}

/** Watches a cluster with the checkers of the simulation tests, and reports invariant violations. */
export class Invariants extends FiveProperties {
  readonly #fail: ReportViolation

  constructor(fail: ReportViolation) {
    super((what, property) => {
      const lamp = LAMPS[property]
      if (lamp !== null) fail(lamp, what)
    })
    this.#fail = fail
  }

  /** `disks` are the disks of all nodes, after one was wiped. */
  losesDisk(disks: readonly Disk[]): void {
    const remember = disks.filter((disk) => disk.remembers).length
    const quorum = Math.floor(disks.length / 2) + 1
    if (remember >= quorum) return
    this.#fail('majority', `${remember} of ${disks.length} disks are left, ${quorum} are needed`)
  }
}
