import { parseArgs } from 'node:util'
import { messageOf } from '../../common/errors.ts'
import { exitCode, loadConfigOrExit } from '../../common/process/lifecycle.ts'
import { limitNameLookups } from '../../common/process/name-lookups.ts'
import { refill } from '../operator/refill.ts'
import { restoreBackup } from '../operator/restore-backup.ts'
import { readParticipantConfig } from './config.ts'

const USAGE = `"votelab repair" and "votelab restore" do the same without environment variables.

Use this when the disk of a participant was damaged or replaced. It copies the pictures of another participant.
It can also fill the disks of a new cluster from a backup. Stop the participant first, and run this command with the
environment variables of the participant (NODE_NAME, PEERS, COORDINATORS, DATA_DIR).

Usage: refill.js [--from NODE] [--i-understand]
       refill.js --from-backup < FILE

  (nothing)        shows what the other participants hold, and what this command would do; changes nothing
  --from NODE      copies from this participant; without it, from the one that has the most
  --i-understand   copies, and moves what was on the disk to the folder before-refill-1 of the data directory
  --from-backup    copies from standard input, which must be a backup of the pictures, packed or not. The data
                   directory must be empty, and no other process of the cluster may run
`

limitNameLookups(process.env)
process.exitCode = await main(process.argv.slice(2))

async function main(args: string[]): Promise<number> {
  const given = parsed(args)
  if (given === null || given.help) {
    process[given === null ? 'stderr' : 'stdout'].write(USAGE)
    return given === null ? 2 : 0
  }
  const config = loadConfigOrExit(process, () => readParticipantConfig(process.env))
  try {
    const out = (text: string) => void process.stdout.write(text)
    if (given.fromBackup) await restoreBackup(config, process.stdin, out)
    else await refill(config, given, out)
    return 0
  } catch (error) {
    process.stderr.write(`${messageOf(error)}\n`)
    return exitCode(error)
  }
}

/** null: the arguments make no sense. */
function parsed(args: string[]) {
  const flag = { type: 'boolean', default: false } as const
  const options = {
    from: { type: 'string', multiple: true },
    'from-backup': flag,
    'i-understand': flag,
    help: { ...flag, short: 'h' },
  } as const
  try {
    const { values } = parseArgs({ args, options, strict: true })
    const [from = null, ...others] = new Set(values.from)
    if (others.length > 0) return null
    const fromBackup = values['from-backup']
    return { from, fromBackup, help: values.help, understood: values['i-understand'] }
  } catch {
    return null
  }
}
