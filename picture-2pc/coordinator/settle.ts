import { parseArgs } from 'node:util'
import { isInUse } from '../../common/disk/in-use.ts'
import { loadConfigOrExit } from '../../common/process/lifecycle.ts'
import { createLogger } from '../../common/process/logger.ts'
import { limitNameLookups } from '../../common/process/name-lookups.ts'
import { settle } from '../operator/settle.ts'
import { readCoordinatorConfig } from './config.ts'
import { Participants } from './participants.ts'

const USAGE = `Shows the transactions that participants are in doubt about, and what each participant knows about them. If the
disk of the coordinator is lost, its decisions are lost as well. Then you can decide such a transaction by hand.
Run this command with the environment variables of the coordinator (PARTICIPANTS, DATA_DIR). The coordinator may be running.

Usage: settle.js [TRANSACTION|all commit|abort] [--i-understand]

  (nothing)                   shows what is in doubt, and which decision is proven; changes nothing
  TRANSACTION commit|abort    shows what this decision would do, and what it may break; changes nothing
  all commit|abort            the same for all transactions in doubt; if records prove a decision, that one is taken
  --i-understand              decides the transaction on every participant that is in doubt
`

limitNameLookups(process.env)
process.exitCode = await main(process.argv.slice(2))

async function main(args: string[]): Promise<number> {
  const given = parsed(args)
  if (given === null || given.help) {
    process[given === null ? 'stderr' : 'stdout'].write(USAGE)
    return given === null ? 2 : 0
  }
  const { NODE_NAME, PARTICIPANTS, DATA_DIR } = loadConfigOrExit(process, () =>
    readCoordinatorConfig(process.env),
  )
  const { log } = createLogger({ node: NODE_NAME, level: 'silent', format: 'json' })
  const participants = new Participants(NODE_NAME, PARTICIPANTS, log)
  try {
    const options = { ...given, coordinatorRuns: await isInUse(DATA_DIR) }
    const done = await settle(participants, options, (text) => void process.stdout.write(text))
    return done ? 0 : 1
  } finally {
    participants.close()
  }
}

/** null: the arguments make no sense. */
function parsed(args: string[]) {
  const flag = { type: 'boolean', default: false } as const
  const options = { 'i-understand': flag, help: { ...flag, short: 'h' } }
  try {
    const { values, positionals } = parseArgs({ args, options, allowPositionals: true })
    const { help, 'i-understand': understood } = values
    const [transactionId, decision, ...more] = positionals
    if (transactionId === undefined)
      return { help, understood, transactionId: null, decision: null }
    if (more.length > 0 || (decision !== 'commit' && decision !== 'abort')) return null
    return { help, understood, transactionId, decision } as const
  } catch {
    return null
  }
}
