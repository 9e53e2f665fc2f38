import type { Maintenance } from '../../common/operator/maintenance.ts'
import { assess } from './assessment.ts'
import { backup } from './backup.ts'
import { diagnose } from './diagnosis.ts'
import { executable } from './execute.ts'
import { planRepair } from './plan.ts'
import { NO_ROOM } from './plan-parts.ts'
import { describeBackup, readBackup } from './read-backup.ts'
import { checkRestore, restoreDisks } from './restore-backup.ts'
import { survey } from './survey.ts'

/** The pictures' side of `doctor`, `backup`, `restore` and `repair`. */
export const maintenance: Maintenance = {
  backup,
  checkRestore,
  restore: restoreDisks,

  async verify(backup) {
    const content = await readBackup(backup, async (_name, _about, bytes) => {
      for await (const _ of bytes);
    })
    return describeBackup(content)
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
