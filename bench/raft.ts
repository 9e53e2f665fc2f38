import { residentBytesOf } from '../test/support/child.ts'
import { bulkLoad, SONGS } from './bulk.ts'
import { Comparison, inTurn, progress, type Task, withSystems } from './compare.ts'
import { failover } from './failover.ts'
import type { Run } from './load/load.ts'
import type { RaftOptions } from './options.ts'
import { type Row, rowOf, spreadOf } from './rows.ts'
import { Etcd } from './systems/etcd.ts'
import { MusicRaft } from './systems/music-raft.ts'
import { NODE_INDEXES, type RaftSystem, type Timers } from './systems/system.ts'

export const ONE_WRITE: Task = {
  what: 'writes to the leader',
  operation: 'write',
  atATime: 1,
  warmUp: 120,
}
export const TASKS: readonly Task[] = [
  ONE_WRITE,
  { ...ONE_WRITE, atATime: 16, warmUp: 500 },
  { ...ONE_WRITE, atATime: 64, warmUp: 600 },
  { ...ONE_WRITE, atATime: 256, warmUp: 1000 },
  { ...ONE_WRITE, atATime: 1024, warmUp: 1024 },
  { ...ONE_WRITE, what: 'writes to all nodes', atATime: 256, everywhere: true, warmUp: 4000 },
  { what: 'reads at the leader', operation: 'read', atATime: 256, warmUp: 1000 },
  { what: 'reads at all nodes', operation: 'read', atATime: 256, everywhere: true, warmUp: 4000 },
]
/** Timers that both systems can have: these are etcd's shortest for this heartbeat interval. */
const EQUAL_TIMERS: Timers = { heartbeatMs: 100, electionMinMs: 400, electionMaxMs: 900 }

/** A figure that is no rate of calls, by the name of the system. */
export interface Fact {
  readonly what: string
  readonly unit: string
  readonly figures: Readonly<Record<string, number>>
}

/** How many rounds were made, the versions of what was measured, and the lines of the table and below it. */
export interface Measured {
  readonly rounds: number
  /** How often all rounds were made, if more than once. */
  readonly runs?: number
  readonly versions: Readonly<Record<string, string>>
  readonly rows: readonly Row[]
  readonly facts: readonly Fact[]
}

/** Measures five nodes of the music queue. `versus`: beside five of `etcd`, or five that `record` what happens. */
export async function benchRaft(options: RaftOptions, reversed: boolean): Promise<Measured> {
  const { versus, before, effort, bulkLoads } = options
  const starts: Start[] = [(timers) => MusicRaft.start(timers)]
  if (versus === 'etcd') starts.push((timers) => Etcd.start(timers))
  if (versus === 'record') starts.push((timers) => MusicRaft.start(timers, 'recorded'))
  if (before !== undefined) starts.push((timers) => MusicRaft.start(timers, 'before', before))
  const versions: Record<string, string> = {}
  const run: WithSystems = (chosen, timers, work) =>
    withSystems(
      chosen.map((start) => () => start(timers)),
      reversed,
      (systems) => {
        for (const { name, version } of systems) if (name !== FAST) versions[name] = version
        return work(systems)
      },
    )
  const hasLoad = options.parts.some((part) => part !== 'failover' && part !== 'bulk')
  const { rounds, rows, facts } = hasLoad
    ? await run(starts, undefined, (systems) => underLoad(systems, options, reversed))
    : { rounds: 0, rows: [], facts: [] }
  const bulk = bulkLoads > 0 ? [await bulkRow(run, starts, bulkLoads, reversed)] : []
  const withFast = starts.toSpliced(1, 0, (timers) => MusicRaft.start(timers, FAST))
  const failover =
    effort.failovers > 0
      ? [await run(withFast, EQUAL_TIMERS, (systems) => failovers(systems, effort.failovers))]
      : []
  return { rounds, versions, rows: [...rows, ...bulk], facts: [...facts, ...failover] }
}

/** This variant is in the failover only, so it has no columns in the table. */
const FAST = 'with FAST_FAILOVER'

/** Starts a new cluster. Without timers, it has its own defaults. */
type Start = (timers?: Timers) => Promise<RaftSystem>

type WithSystems = <T>(
  starts: readonly Start[],
  timers: Timers | undefined,
  work: (systems: readonly RaftSystem[]) => Promise<T>,
) => Promise<T>

/** Every round has new clusters, because a long list is usually the first thing that a cluster gets. */
async function bulkRow(
  run: WithSystems,
  starts: readonly Start[],
  loads: number,
  reversed: boolean,
): Promise<Row> {
  const rounds: Run[][] = []
  let measured: readonly RaftSystem[] = []
  for (let round = 1; round <= loads; round += 1) {
    progress(`round ${round}: bulk load`)
    await run(starts, undefined, async (systems) => {
      measured = systems
      const runs = systems.map((system) => () => bulkLoad(system))
      rounds.push(await inTurn(runs, (round % 2 === 0) !== reversed))
    })
  }
  progress('')
  return rowOf(`${SONGS.toLocaleString('en-US')} songs in batches, after a start`, measured, rounds)
}

export async function nodesFor(
  system: RaftSystem,
  { everywhere }: Task,
): Promise<readonly number[]> {
  const leader = await system.leader()
  return everywhere ? NODE_INDEXES : [leader]
}

/** The parts `writes`, `reads` and `memory`. */
async function underLoad(
  systems: readonly RaftSystem[],
  { parts, effort, writes, loadProcesses, onlyCold }: RaftOptions,
  reversed: boolean,
): Promise<Omit<Measured, 'versions'>> {
  const tasks = TASKS.filter(
    ({ operation }) => !onlyCold && parts.includes(operation === 'read' ? 'reads' : 'writes'),
  )
  const wantsMemory = parts.includes('memory')
  const comparison = new Comparison(systems, nodesFor, loadProcesses)
  // The reads need what these calls write.
  const cold = await comparison.cold(ONE_WRITE, 'writes', reversed)
  await comparison.warm(wantsMemory ? TASKS : tasks)
  if (wantsMemory && writes > 0) await comparison.work({ ...ONE_WRITE, atATime: 256 }, writes)
  const facts = wantsMemory
    ? [factOf('memory of a node after the same work', 'MiB', systems, memoryOf)]
    : []
  const { rows, rounds } = await comparison.measure(tasks, effort)
  await comparison.stop()
  return { rounds, rows: parts.includes('writes') ? [cold, ...rows] : rows, facts }
}

async function failovers(systems: readonly RaftSystem[], rounds: number): Promise<Fact> {
  const times = new Map(systems.map((system): [RaftSystem, number[]] => [system, []]))
  for (let round = 0; round < rounds; round += 1) {
    progress('kill -9 of the leader')
    for (const system of systems) times.get(system)?.push(await failover(system))
  }
  progress('')
  const what =
    'from kill -9 of the leader to the next write, with election timeouts of 400 to 900 ms'
  return factOf(what, 'ms', systems, (system) => spreadOf(times.get(system) ?? []).mean)
}

function factOf(
  what: string,
  unit: string,
  systems: readonly RaftSystem[],
  of: (system: RaftSystem) => number,
): Fact {
  return { what, unit, figures: Object.fromEntries(systems.map((each) => [each.name, of(each)])) }
}

/** Resident memory of the median node, in MiB. */
function memoryOf(system: RaftSystem): number {
  return spreadOf(system.pids().map((pid) => residentBytesOf(pid) / 2 ** 20)).median
}
