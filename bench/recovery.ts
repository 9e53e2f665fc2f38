import { execFileSync } from 'node:child_process'
import { cpSync } from 'node:fs'
import { join } from 'node:path'
import { openRaft } from '../music-raft/library/index.ts'
import { exampleMachine, exampleProject } from '../music-raft/library/test/example.ts'
import { removeFolder } from '../test/support/leftovers.ts'
import { freePort } from '../test/support/ports.ts'
import { progress } from './compare.ts'
import { commit } from './machine.ts'
import type { Fact, Measured } from './raft.ts'

const ROWS = [50_000, 500_000]
const DIRECTORIES = [1, 3, 5]
/** The shortest time counts, because other work of the machine can only add time. */
const ROUNDS = 3
const AT_A_TIME = 5000
/** This share of the rows is written after the snapshot, and is replayed. */
const IN_LOG = 0.1

const CALL = `
import { recoverBackup } from 'votelab/raft'
import { machine } from './machine.mjs'
const began = performance.now()
const { rows } = await recoverBackup('backup', { dataDirs: process.argv.slice(1), machine })
console.log(JSON.stringify({ rows, ms: performance.now() - began, mb: process.resourceUsage().maxRSS / 1024 }))`

interface Cost {
  readonly rows: number
  readonly ms: number
  readonly mb: number
}

/** Calls `recoverBackup` for examples/key-value, each time in a new process. Each value has 100 bytes. */
export async function benchRecovery(): Promise<Measured> {
  const facts: Fact[] = []
  for (const rows of ROWS) {
    const folder = exampleProject()
    await fill(join(folder, '1'), rows)
    const costs = DIRECTORIES.map((count) => {
      progress(`${rows} rows in ${count} directories`)
      const name = count === 1 ? 'one directory' : `${count} directories`
      return [name, measure(folder, count, rows)] as const
    })
    const fact = (what: string, unit: string, key: keyof Cost): Fact => ({
      what: `${what} at ${rows.toLocaleString('en-US')} rows`,
      unit,
      figures: Object.fromEntries(costs.map(([name, cost]) => [name, cost[key]])),
    })
    facts.push(fact('time', 'ms', 'ms'), fact('peak memory of the process', 'MiB', 'mb'))
    removeFolder(folder)
  }
  progress('')
  return { rounds: 0, versions: { 'votelab/raft': commit() }, rows: [], facts }
}

async function fill(dataDir: string, rows: number): Promise<void> {
  const peers = { 1: `127.0.0.1:${await freePort()}` }
  const machine = await exampleMachine()
  let written = 0
  for (const end of [rows * (1 - IN_LOG), rows]) {
    const node = await openRaft({ id: 1, peers, dataDir, machine })
    await node.ready()
    const put = () => node.write('put', { key: `key-${written++}`, value: 'x'.repeat(100) })
    while (written < end) await Promise.all(Array.from({ length: AT_A_TIME }, put))
    await node.close({ snapshot: end < rows })
  }
}

/** Copies of one directory cost as much as the directories of several nodes. */
function measure(folder: string, count: number, rows: number): Cost {
  const names = Array.from({ length: count }, (_, at) => `${at + 1}`)
  for (const name of names.slice(1))
    cpSync(join(folder, '1'), join(folder, name), { recursive: true })
  const words = ['--input-type=module', '--eval', CALL, ...names]
  const once = (): Cost =>
    JSON.parse(String(execFileSync(process.execPath, words, { cwd: folder })))
  const best = Array.from({ length: ROUNDS }, once).reduce((a, b) => (a.ms < b.ms ? a : b))
  if (best.rows !== rows) throw new Error(`the backup has ${best.rows} of ${rows} rows`)
  return best
}
