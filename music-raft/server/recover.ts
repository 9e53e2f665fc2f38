import { parseArgs } from 'node:util'
import { becomeOwner } from '../../common/disk/become-owner.ts'
import { withRemedy } from '../../common/operator/remedy.ts'
import { commonSchema, readConfig } from '../../common/process/config.ts'
import { exitCode, loadConfigOrExit } from '../../common/process/lifecycle.ts'
import { limitNameLookups } from '../../common/process/name-lookups.ts'
import { withWholeWrites } from '../../common/process/whole-writes.ts'
import { writerTo } from '../client/output.ts'
import { recoverQuorum, restoreBackup } from '../operator/command.ts'
import { writeCopy } from '../operator/copy.ts'
import { readRaftConfig } from './config.ts'

const USAGE = `Shows what the disk of a stopped node holds. If a majority of the disks is lost for good, this program
can make the node the only member of a new cluster. It can also begin a new cluster with a backup. It needs the
environment of the node (NODE_ID, PEERS, DATA_DIR).

Usage: recover.js [--i-understand] [--despite-lost-disk]
       recover.js --from-backup < FILE
       recover.js --copy-of HOST:PORT > FILE

  (nothing)            shows what the disk holds, and what a recovery would cost; changes nothing
  --i-understand       recovers this disk; writes that are only on other disks are lost
  --despite-lost-disk  also recovers a node that had lost its disk before and had not caught up
  --from-backup        begins a new cluster with the file on standard input, which GET /backup of a node gave,
                       packed or not. The disk must be empty. The other nodes join when they start with empty disks
  --copy-of HOST:PORT  makes such a file from the queue and the history of a node that runs, also of an older build whose
                       data this build cannot read; nobody should change the queue meanwhile
`

limitNameLookups(process.env)
process.exitCode = await main(process.argv.slice(2))

async function main(args: string[]): Promise<number> {
  const given = parsed(args)
  if (given === null) {
    process.stderr.write(USAGE)
    return 2
  }
  const print = writerTo(withWholeWrites(process.stdout))
  let printed = Promise.resolve()
  const out = (text: string) => {
    printed = printed.then(() => print(text))
    printed.catch(() => undefined) // the end of the program reports it
  }
  try {
    if (given.help) out(USAGE)
    else if (given.copyOf !== undefined) {
      loadConfigOrExit(process, () => readConfig(process.env, commonSchema))
      await writeCopy(given.copyOf, process.stdout)
    } else {
      const config = loadConfigOrExit(process, () => readRaftConfig(process.env))
      await becomeOwner(process, config.DATA_DIR)
      if (given.fromBackup) await restoreBackup(config, process.stdin, { out })
      else await recoverQuorum(config, given, { out })
    }
    await printed
    return 0
  } catch (error) {
    process.stderr.write(`${withRemedy(error, process.env)}\n`)
    return exitCode(error)
  }
}

/** null: the arguments make no sense. */
function parsed(args: string[]) {
  const flag = { type: 'boolean', default: false } as const
  const options = {
    'i-understand': flag,
    'despite-lost-disk': flag,
    'from-backup': flag,
    'copy-of': { type: 'string', multiple: true },
    help: { ...flag, short: 'h' },
  } as const
  try {
    const { values } = parseArgs({ args, options, strict: true })
    const { help } = values
    const [copyOf, ...others] = new Set(values['copy-of'])
    if (others.length > 0) return null
    return {
      help,
      understood: values['i-understand'],
      despiteLostDisk: values['despite-lost-disk'],
      fromBackup: values['from-backup'],
      copyOf,
    }
  } catch {
    return null
  }
}
