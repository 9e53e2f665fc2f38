import type { Maintenance } from '../../common/operator/maintenance.ts'
import { assess } from './assessment.ts'
import { backup } from './backup.ts'
import { diagnose } from './diagnosis.ts'
import { diagram } from './diagram.ts'
import { executable } from './execute.ts'
import { planRepair } from './plan.ts'
import { BLOCK_BYTES, ENTRY_BYTES } from './plan-participant.ts'
import { NO_ROOM } from './plan-parts.ts'
import { describeBackup, readBackup } from './read-backup.ts'
import { checkRestore, restoreDisks } from './restore-backup.ts'
import { survey } from './survey.ts'

/** A log takes a segment of this size at once. */
const SEGMENT_BYTES = 1024 * 1024

/** The pictures' side of `doctor`, `backup`, `restore`, `repair` and `diagram`. */
export const maintenance: Maintenance = {
  backup,
  diagram,
  checkRestore,
  restore: restoreDisks,

  async verify(backup) {
    let pictureBytes = 0
    const content = await readBackup(backup, async (name, _about, bytes) => {
      let size = 0
      for await (const { length } of bytes) size += length
      pictureBytes += Math.ceil(size / BLOCK_BYTES) * BLOCK_BYTES
      pictureBytes += ENTRY_BYTES + Buffer.byteLength(name)
    })
    const requestBytes = Buffer.byteLength(JSON.stringify(content.requests))
    // Only the coordinator serves HTTP, and it has no pictures.
    return {
      contents: describeBackup(content),
      bytesOn: ({ http }) => SEGMENT_BYTES + (http === null ? pictureBytes : requestBytes),
    }
  },

  async diagnose(inventory, { verify }) {
    const findings = diagnose(assess(await survey(inventory, { verify, waits: true })))
    // Only the checksums show which files a repair can keep, and so how much room it really needs.
    const cramped = findings.flatMap(({ code, nodes }) => (code === NO_ROOM ? nodes : []))
    if (verify || cramped.length === 0) return findings
    return diagnose(assess(await survey(inventory, { verify: cramped, waits: true })))
  },

  async planRepair(inventory, node, { from }) {
    const description = await survey(inventory, { verify: [node.name] })
    const cluster = assess(description)
    return executable(inventory, cluster, node, planRepair(cluster, node.name, from))
  },
}
