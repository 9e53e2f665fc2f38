import { messageOf } from '../../common/errors.ts'
import { type Maintenance, Refusal } from '../../common/operator/maintenance.ts'
import { coordinatorOf, refusalIn, request } from './coordinator-api.ts'
import { diagnose } from './diagnose.ts'
import { describeBackup, readBackup } from './read-backup.ts'
import { planCoordinatorRepair } from './repair-coordinator.ts'
import { planParticipantRepair } from './repair-participant.ts'
import { checkRestore, restoreDisks } from './restore-backup.ts'
import { survey } from './survey.ts'

/** Longer than a backup waits for transactions in doubt. */
const BACKUP_IDLE_MS = 120_000

/** The pictures' side of `doctor`, `backup`, `restore` and `repair`. */
export const maintenance: Maintenance = {
  diagnose,
  checkRestore,
  restore: restoreDisks,

  async backup(inventory) {
    const { name } = coordinatorOf(inventory)
    const response = await request(inventory, '/backup?requests=true', BACKUP_IDLE_MS).catch(
      (error: unknown) => {
        const message = `The pictures cannot be saved, because ${name} does not answer (${messageOf(error)}).`
        throw new Refusal(message, [{ do: 'start', nodes: [name] }])
      },
    )
    if (response.statusCode === 200) return response
    throw new Refusal(`The pictures cannot be saved whole: ${await refusalIn(response)}`, [
      { do: 'inspect', node: name },
    ])
  },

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
