import type { Maintenance } from '../../common/operator/maintenance.ts'
import { backup } from './backup.ts'
import { coordinatorOf } from './coordinator-api.ts'
import { diagnose } from './diagnose.ts'
import { describeBackup, readBackup } from './read-backup.ts'
import { planCoordinatorRepair } from './repair-coordinator.ts'
import { planParticipantRepair } from './repair-participant.ts'
import { checkRestore, restoreDisks } from './restore-backup.ts'
import { survey } from './survey.ts'

/** The pictures' side of `doctor`, `backup`, `restore` and `repair`. */
export const maintenance: Maintenance = {
  diagnose,
  backup,
  checkRestore,
  restore: restoreDisks,

  async verify(backup) {
    const content = await readBackup(backup, async (_name, _about, bytes) => {
      for await (const _ of bytes);
    })
    return describeBackup(content)
  },

  async planRepair(inventory, node, { from }) {
    const plan =
      node.name === coordinatorOf(inventory).name ? planCoordinatorRepair : planParticipantRepair
    return plan(inventory, await survey(inventory), node, from)
  },
}
