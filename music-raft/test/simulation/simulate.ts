import { setImmediate as turn } from 'node:timers/promises'
import type { LongRun } from '../../../test/proof/long-run.ts'
import { exampleMachine } from '../../library/test/example.ts'
import { keyValueWorkload } from '../library/key-value-workload.ts'
import { FAULTS, HALF_FAILURES } from './plan.ts'
import { runHalfFailures, runSeed } from './run-seed.ts'
import type { Workload } from './workload.ts'

/** Lines of the trace that a failure ends with. */
const TRACE_LINES = 200

/** What the world counts, and the name of its figure. */
const NAMES: Readonly<Record<string, string>> = {
  elections: 'elections',
  crashes: 'crashes',
  entries: 'entries',
  lost: 'lost',
  duplicated: 'duplicated',
  delayed: 'delayed',
  acknowledged: 'acknowledged',
  unknown: 'unknown',
  refused: 'refused',
  histories: 'historiesChecked',
  undecided: 'historiesUndecided',
  'crashes at a step': 'crashesAtAStep',
  'snapshots taken': 'snapshotsTaken',
  'snapshots installed': 'snapshotsInstalled',
  'logs cut': 'logsCut',
  'changes made': 'membershipChanges',
  transfers: 'transfers',
  'disks recovered': 'disksRecovered',
  'rot found': 'rotFound',
  repeats: 'repeatsRecognised',
  'served by a ready node': 'servedByAReadyNode',
  'cut off by a transfer': 'cutOffByATransfer',
  'majorities ready': 'majoritiesReady',
  ...Object.fromEntries([...FAULTS, ...HALF_FAILURES].map((fault) => [fault, `fault.${fault}`])),
}

/**
 * Whole Raft clusters under virtual time, one seed after the other, until the command is over: a
 * safety phase, a heal and a liveness phase, with every checker looking on. Each seed also runs a cluster
 * with half failures, and both kinds with the library instead of the music. Rejects at the first thing
 * that is wrong, with its seed and the end of its trace, and when not one cluster was run.
 */
export async function simulateRaft(command: LongRun): Promise<void> {
  const machine = await exampleMachine()
  const kinds: readonly (readonly [typeof runSeed, (() => Workload)?])[] = [
    [runSeed],
    [runHalfFailures],
    [runSeed, () => keyValueWorkload(machine)],
    [runHalfFailures, () => keyValueWorkload(machine)],
    [runHalfFailures, () => keyValueWorkload(machine, 0)],
  ]
  let spent = 0
  let minutes = 0
  for (let { seed } = command; !command.over(); seed += 1) {
    const began = process.cpuUsage()
    for (const [run, workload] of kinds) {
      const { world, failure } = await run(seed, false, workload?.())
      if (failure !== null) throw new Error(await story(seed, workload?.(), run))
      minutes += world.scheduler.now / 60_000
      command.count({
        'raft.clusters': 1,
        'raft.libraryClusters': workload ? 1 : 0,
        ...figures(world.counts),
      })
    }
    const { user, system } = process.cpuUsage(began)
    spent += (user + system) / 60_000_000
    command.set({
      'raft.clusterMinutes': Math.round(minutes),
      'raft.clusterMinutesPerCpuMinute': Math.round(minutes / spent),
    })
    await turn() // lets Ctrl-C through
  }
  if (minutes === 0) throw new Error('no cluster was simulated')
}

function figures(counts: ReadonlyMap<string, number>): Record<string, number> {
  const faults = FAULTS.reduce((sum, fault) => sum + (counts.get(fault) ?? 0), 0)
  const named = Object.entries(NAMES).map(([what, name]): [string, number] => [
    `raft.${name}`,
    counts.get(what) ?? 0,
  ])
  return { ...Object.fromEntries(named), 'raft.faults': faults }
}

/** How to repeat the run, the end of its trace, and what went wrong. */
export async function story(seed: number, workload?: Workload, run = runSeed): Promise<string> {
  const { world, failure } = await run(seed, true, workload)
  const trace = (world.lines ?? []).slice(-TRACE_LINES).join('\n')
  const isLibrary = workload !== undefined && run === runSeed
  const command = isLibrary ? `SEED=${seed} SEEDS=1 npm test -- library/simulation` : again(seed)
  return `raft seed ${seed}: ${command}\n${trace}\n\n${failure}`
}

export function again(seed: number): string {
  return `SEED=${seed} npm test -- music-raft/test/simulation`
}
