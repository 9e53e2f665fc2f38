import { execFile, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { promisify } from 'node:util'
import { eventually } from '../test/support/child.ts'
import { removeFolder, temporaryFolder, watchProcess } from '../test/support/leftovers.ts'
import { writeFreePortMap } from '../test/support/port-map.ts'
import { progress } from './compare.ts'
import { commit } from './machine.ts'
import type { Options } from './options.ts'
import type { Measured } from './raft.ts'

const ROOT = join(import.meta.dirname, '../..')
const SERVES = /^\S+(?= +\|.* serves (clients )?on port)/gim
const FACTS = [
  ['cpu', 'CPU time of `npm start`, until both clusters are ready', 'ms'],
  ['serving', 'until all nine nodes serve', 'ms'],
  ['ready', 'until both clusters are ready', 'ms'],
  ['memory', 'memory of the nine nodes (PSS), a second later', 'MiB'],
  ['doctor', 'a run of `doctor`', 'ms'],
] as const
type Cost = Readonly<Record<(typeof FACTS)[number][0], number>>

/** What `npm start` costs with empty disks. It reads /proc, so it needs Linux. */
export async function benchStart({ before }: Options, reversed: boolean): Promise<Measured> {
  const checkouts = Object.entries({ votelab: ROOT, ...(before && { before }) })
  const costs = new Map<string, Cost>()
  for (const [name, checkout] of reversed ? checkouts.toReversed() : checkouts) {
    progress(`starting ${name}`)
    costs.set(name, await costOf(checkout))
  }
  progress('')
  return {
    versions: Object.fromEntries(checkouts.map(([name, checkout]) => [name, commit(checkout)])),
    rounds: 0,
    rows: [],
    facts: FACTS.map(([key, what, unit]) => {
      return {
        what,
        unit,
        figures: Object.fromEntries([...costs].map(([name, cost]) => [name, cost[key]])),
      }
    }),
  }
}

async function costOf(cwd: string): Promise<Cost> {
  const data = temporaryFolder('bench-start-')
  const ports = await writeFreePortMap(data)
  // Each process would spend some of its start on reading these certificates.
  const { NODE_EXTRA_CA_CERTS: _, ...env } = process.env
  const run = (command: string) =>
    promisify(execFile)(process.execPath, ['cli/program.mjs', command, '--data', data], {
      cwd,
      env,
    })
  const began = performance.now()
  const npm = watchProcess(
    spawn('npm', ['start', '--', '--data', data], {
      cwd,
      env,
      stdio: ['ignore', 'pipe', 'inherit'],
    }),
  )
  const ended = once(npm, 'close')
  let log = ''
  npm.stdout.on('data', (chunk: Buffer) => {
    log += String(chunk)
  })
  try {
    await eventually('nine nodes serve', (see) => see(new Set(log.match(SERVES)).size) === 9)
    const serving = performance.now() - began
    await eventually('a leader is elected', (see) => see(log).includes(' became LEADER '))
    for (const port of [ports[5001], ports[18081]]) {
      await eventually(
        `port ${port} is ready`,
        async (see) => see(await fetch(`http://127.0.0.1:${port}/readyz`)).ok,
      )
    }
    const ready = performance.now() - began
    const all = familyOf(String(npm.pid))
    const cpu = sum(all.flatMap((pid) => ofThreads(pid, 'schedstat')).map(Number.parseFloat)) / 1e6
    await sleep(1000)
    const nodes = all.filter((pid) => proc(`${pid}/cmdline`).includes('/main.js'))
    const memory =
      sum(nodes.map((pid) => Number(/^Pss: +(\d+)/m.exec(proc(`${pid}/smaps_rollup`))?.[1]))) / 1024
    const asked = performance.now()
    await run('doctor')
    return { cpu, serving, ready, memory, doctor: performance.now() - asked }
  } finally {
    npm.kill('SIGTERM')
    await ended
    removeFolder(data)
  }
}

/** A process and all its descendants. */
function familyOf(pid: string): string[] {
  const children = String(spawnSync('pgrep', ['-P', pid]).stdout).match(/\d+/g) ?? []
  return [pid, ...children.flatMap(familyOf)]
}

function ofThreads(pid: string, file: string): string[] {
  return readdirSync(`/proc/${pid}/task`).map((thread) => proc(`${pid}/task/${thread}/${file}`))
}

function proc(path: string): string {
  return readFileSync(`/proc/${path}`, 'utf8')
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0)
}
