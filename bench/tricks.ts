import { setTimeout as sleep } from 'node:timers/promises'
import { residentBytesOf } from '../test/support/child.ts'
import { removeFolder, temporaryFolder } from '../test/support/leftovers.ts'
import { Comparison, progress, type Task, WARMING_PASSES } from './compare.ts'
import { cpuMicrosOf } from './load/load.ts'
import { forPhotos } from './photos.ts'
import { nodesFor, ONE_WRITE, TASKS } from './raft.ts'
import { table } from './report.ts'
import { MusicRaft } from './systems/music-raft.ts'
import { Pictures } from './systems/pictures.ts'
import type { System } from './systems/system.ts'
import { copyWithout, MUSIC_TRICKS, PICTURE_TRICKS, type Trick } from './trick-list.ts'
import { storePictures } from './two-phase-commit.ts'

/** The builds take turns so often in each phase, so that a change in the speed of the machine hits all alike. */
const TURNS = 20
const SETTLE_MS = 30_000
const IDLE_MS = 30_000

/** A cost, with a figure for each build. The shipped build is the first. */
type Line = readonly [what: string, figures: readonly number[]]
type Phase = Omit<Task, 'warmUp'> & { readonly calls: number }

const FIRST_WRITES: readonly Phase[] = [
  { what: 'the first writes, 1 at a time', operation: 'write', atATime: 1, calls: 800 },
]
const WARM_CALLS: readonly Phase[] = [
  { what: 'warm writes, 1 at a time', operation: 'write', atATime: 1, calls: 1600 },
  { what: 'warm writes, 256 at a time', operation: 'write', atATime: 256, calls: 30_000 },
  { what: 'warm reads, 256 at a time', operation: 'read', atATime: 256, calls: 30_000 },
]
const DELETES: readonly Phase[] = [
  { what: 'the first deletes, 8 at a time', operation: 'delete', atATime: 8, calls: 1600 },
  { what: 'warm deletes, 1 at a time', operation: 'delete', atATime: 1, calls: 1200 },
]
const PHOTOS: readonly Phase[] = [
  { what: 'uploads of 3 MB', operation: 'write', atATime: 4, calls: 80 },
  { what: 'downloads of 3 MB', operation: 'read', atATime: 4, calls: 200 },
]

/** Prints what the nodes need as they are shipped, and how many times as much without each trick. */
export async function benchTricks(root: string): Promise<void> {
  await compare(
    root,
    'five music nodes',
    MUSIC_TRICKS,
    (checkout) => MusicRaft.start(undefined, 'before', checkout),
    music,
  )
  await compare(
    root,
    'four picture nodes',
    PICTURE_TRICKS,
    (checkout) => Pictures.start('before', checkout),
    pictures,
  )
}

async function compare<S extends System>(
  root: string,
  title: string,
  tricks: readonly Trick[],
  start: (checkout: string) => Promise<S>,
  measure: (systems: readonly S[]) => Promise<readonly Line[]>,
): Promise<void> {
  const copies = tricks.map((trick) => {
    const folder = temporaryFolder('trick-')
    copyWithout(trick, root, folder)
    return folder
  })
  const starts = [root, ...copies].map(start)
  try {
    const lines = await measure(await Promise.all(starts))
    progress('')
    const cells = lines.map(([what, [shipped = 0, ...without]]) => [
      what,
      Number(shipped.toPrecision(3)).toLocaleString('en-US'),
      ...without.map((figure) => (figure / shipped).toFixed(2)),
    ])
    const titles = [title, 'as shipped', ...tricks.map(({ name }) => `without \`${name}\``)]
    console.log(`${table([titles, ...cells])}\n`)
  } finally {
    await Promise.allSettled(starts.map(async (started) => (await started).stop()))
    for (const folder of copies) removeFolder(folder)
  }
}

async function music(systems: readonly MusicRaft[]): Promise<Line[]> {
  const idle = await idleCostsOf(systems)
  const comparison = new Comparison(systems, nodesFor)
  // The reads need what these calls write.
  await comparison.cold(ONE_WRITE, 'writes')
  const first = await cpuOf(comparison, FIRST_WRITES)
  // The warm-up of `raft`, but one cluster at a time: all at once, they overload the machine and lose their leaders.
  for (let pass = 0; pass < WARMING_PASSES; pass += 1) {
    for (const task of TASKS.toReversed()) await comparison.work(task, task.warmUp)
  }
  const warm = await cpuOf(comparison, WARM_CALLS)
  await comparison.stop()
  return [...idle, ...first, ...warm, memoryOf('after this work', systems)]
}

async function pictures(systems: readonly Pictures[]): Promise<Line[]> {
  const idle = await idleCostsOf(systems)
  const deletes = new Comparison(systems, storePictures)
  const photos = new Comparison(systems.map(forPhotos), async () => [0])
  const busy = [...(await cpuOf(deletes, DELETES)), ...(await cpuOf(photos, PHOTOS))]
  await Promise.all([deletes.stop(), photos.stop()])
  return [...idle, ...busy, memoryOf('after this work', systems)]
}

async function idleCostsOf(systems: readonly System[]): Promise<Line[]> {
  progress('idle')
  await sleep(SETTLE_MS)
  const before = systems.map((system) => cpuMicrosOf(system.pids()))
  await sleep(IDLE_MS)
  const used = systems.map((system, at) => cpuMicrosOf(system.pids()) - (before[at] ?? 0))
  return [
    ['CPU µs: an idle second', used.map((micros) => (micros * 1000) / IDLE_MS)],
    memoryOf('idle, a minute after the start', systems),
  ]
}

async function cpuOf<S extends System>(
  comparison: Comparison<S>,
  phases: readonly Phase[],
): Promise<Line[]> {
  const lines: Line[] = []
  for (const phase of phases) {
    progress(phase.what)
    const means: number[] = []
    for (let turn = 0; turn < TURNS; turn += 1) {
      const runs = await comparison.work(
        { ...phase, warmUp: 0 },
        phase.calls / TURNS,
        turn % 2 === 1,
      )
      for (const [at, run] of runs.entries())
        means[at] = (means[at] ?? 0) + run.serverMicros / TURNS
    }
    lines.push([`CPU µs each: ${phase.what}`, means])
  }
  return lines
}

/** Resident memory of all nodes together. */
function memoryOf(when: string, systems: readonly System[]): Line {
  const ofAll = (system: System) =>
    system.pids().reduce((sum, pid) => sum + residentBytesOf(pid), 0)
  return [`MiB: ${when}`, systems.map((system) => ofAll(system) / 2 ** 20)]
}
