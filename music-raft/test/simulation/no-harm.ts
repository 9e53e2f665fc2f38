import { Random } from '../../../lab/world/random.ts'
import { LeaderMonitor } from '../../shell/health/leader-monitor.ts'
import { inTicks } from '../../shell/settings.ts'
import { LastingFaults } from './lasting-faults.ts'
import { HALF_FAILURES, type HalfFailure, halfFailurePlanOf } from './plan.ts'
import type { Workload } from './workload.ts'
import { World } from './world.ts'

// The health policy must do no harm. So the same cluster gets the same fault and the same requests twice: with the
// policy, and as plain Raft.

const OF_ALL_NODES = ['nothing', 'allLinks', 'allDisks', 'allLinksAndDisks'] as const

/** Slow disks that a leader must tell apart from its own. */
const OF_SOME_DISKS = ['leadersDiskTakes4s', 'disksStallInTurn', 'twoDisksOfFive'] as const

export type Situation =
  | { readonly fault: (typeof OF_ALL_NODES | typeof OF_SOME_DISKS)[number] }
  | { readonly fault: HalfFailure; readonly role: 'leader' | 'follower' }

export const SITUATIONS: readonly Situation[] = [
  ...[...OF_ALL_NODES, ...OF_SOME_DISKS].map((fault) => ({ fault })),
  ...HALF_FAILURES.flatMap((fault) =>
    (['leader', 'follower'] as const).map((role) => ({ fault, role })),
  ),
]

/** Heartbeat interval, shortest and longest election timeout, and request timeout. The first are the defaults. */
const TIMEOUTS = [
  [1000, 1500, 3000, 5000],
  [1000, 1500, 3000, 15_000],
  [400, 600, 1200, 2000],
  [1000, 1500, 3000, 5000],
  [2000, 5000, 10_000, 5000],
] as const

const LASTING_MS = 90_000
/** Requests come at a fixed rate, whether or not earlier ones were answered. */
const REQUEST_EVERY_MS = 500

export interface Served {
  reads: number
  writes: number
}

/** Rejects if a safety property is violated. */
export async function served(
  situation: Situation,
  seed: number,
  hasPolicy: boolean,
  workload?: Workload,
): Promise<Served> {
  const world = worldOf(situation, seed, workload)
  const { nodes, scheduler } = world
  const random = new Random(seed, 'no harm')
  for (const node of nodes) node.start()
  await scheduler.run(LASTING_MS, () => world.isSettled)
  for (const { server } of hasPolicy ? [] : nodes) {
    for (const it of server?.observers ?? [])
      if (it instanceof LeaderMonitor) server?.observers.delete(it)
  }
  const atRequest = inject(world, situation, random)
  const counts = { reads: 0, writes: 0 }
  for (let request = 0; request < LASTING_MS / REQUEST_EVERY_MS; request += 1) {
    atRequest?.(request * REQUEST_EVERY_MS)
    const kind = random.pick(['reads', 'writes'] as const)
    const input = kind === 'reads' ? world.workload.read : world.workload.probe(`${request % 20}`)
    random.any(nodes)?.serve({ input, identity: null, triedFrom: 0 }, LASTING_MS, (answer) => {
      if (answer.kind === 'done') counts[kind] += 1
    })
    await scheduler.run(REQUEST_EVERY_MS, () => false)
  }
  if (world.failure !== null) throw new Error(`seed ${seed}: ${world.failure}`)
  return counts
}

function worldOf({ fault }: Situation, seed: number, workload?: Workload): World {
  const plan = halfFailurePlanOf(seed)
  // With a longer request timeout, a disk of 4 s is merely slow.
  const timeouts = fault === 'leadersDiskTakes4s' ? 0 : seed % TIMEOUTS.length
  const [heartbeat, min, max, requestTimeoutMs] = TIMEOUTS[timeouts] ?? TIMEOUTS[0]
  const voters = fault === 'twoDisksOfFive' ? 5 : plan.cluster.voters
  const timing = inTicks(heartbeat, min, max)
  const electionTicks = [timing.electionTimeoutMinTicks, timing.electionTimeoutMaxTicks] as const
  const times = workload?.timing ?? { ...timing, electionTicks, requestTimeoutMs }
  return new World({ ...plan, cluster: { ...plan.cluster, ...times, voters } }, false, workload)
}

/** A fault that moves returns a function, which is told how long the fault has lasted. */
function inject(world: World, situation: Situation, random: Random): ((ms: number) => void) | null {
  const { nodes, links } = world
  const leader = nodes.filter(({ server }) => server?.leadership.role === 'leader')
  if (situation.fault === 'leadersDiskTakes4s') {
    for (const node of leader) node.crawl(4000)
    return null
  }
  if (situation.fault === 'twoDisksOfFive') {
    const first = random.below(nodes.length)
    for (const at of [first, first + 1]) nodes[at % nodes.length]?.crawl(random.between(1000, 4500))
    return null
  }
  if (situation.fault === 'disksStallInTurn') {
    const [turnMs, latencyMs] = [random.between(3000, 12_000), random.between(2000, 4500)]
    return (ms) => {
      const stalled = Math.floor(ms / turnMs) % nodes.length
      for (const [at, node] of nodes.entries()) node.crawl(at === stalled ? latencyMs : 0)
    }
  }
  if ('role' in situation) {
    const victim = random.any(
      nodes.filter(({ server }) => server?.leadership.role === situation.role),
    )
    if (victim === undefined) throw new Error(`there is no ${situation.role}`)
    new LastingFaults(world, random).inject(situation.fault, victim)
    return null
  }
  const late = { bytesPerSecond: Number.POSITIVE_INFINITY, delayMs: random.between(0, 800) }
  const latencyMs = random.between(0, 2000)
  for (const node of nodes) {
    if (situation.fault.includes('Disks')) node.crawl(latencyMs)
    if (situation.fault.includes('Links')) for (const { id } of nodes) links.slow(node.id, id, late)
  }
  return null
}
