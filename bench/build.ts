import { execFileSync } from 'node:child_process'
import { cpus } from 'node:os'
import { join } from 'node:path'
import { commit } from './machine.ts'
import type { Options } from './options.ts'
import type { Measured } from './raft.ts'

const ROOT = join(import.meta.dirname, '../..')

/** The CPU time of `npm run build`. It is that of the whole machine, because `time` misses the child process of esbuild. */
export async function benchBuild({ before }: Options, reversed: boolean): Promise<Measured> {
  const checkouts = Object.entries({ votelab: ROOT, ...(before && { before }) })
  const busyMs = () =>
    cpus().reduce((sum, { times }) => sum + times.user + times.nice + times.sys, 0)
  const figures: Record<string, number> = {}
  for (const [name, cwd] of reversed ? checkouts.toReversed() : checkouts) {
    const began = busyMs()
    execFileSync(process.execPath, ['scripts/build.mjs'], { cwd })
    figures[name] = busyMs() - began
  }
  return {
    versions: Object.fromEntries(checkouts.map(([name, checkout]) => [name, commit(checkout)])),
    rounds: 0,
    rows: [],
    facts: [{ what: 'CPU time of `npm run build`', unit: 'ms', figures }],
  }
}
