import type { Maintenance } from '../../common/operator/maintenance.ts'
import { backup } from './backup.ts'
import { BackupCheck } from './backup-check.ts'
import { diagnose } from './doctor.ts'
import { planRepair } from './repair.ts'
import { checkRestore, restore } from './restore.ts'

/** The music's side of `doctor`, `backup`, `restore` and `repair`. */
export const maintenance: Maintenance = {
  diagnose,
  backup,
  async verify(file) {
    const check = new BackupCheck()
    for await (const _ of check.read(file));
    return check.summary
  },
  checkRestore,
  restore,
  planRepair,
}
