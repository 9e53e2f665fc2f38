import { type FaultModel, noFaults } from '../../../lab/world/network.ts'
import { Random } from '../../../lab/world/random.ts'
import type { NodeId } from '../../raft/messages.ts'
import { DEFAULTS, type Options } from '../../raft/options.ts'

/** What can go wrong at any time, besides single messages. */
const COMMON_FAULTS = [
  ...(['crash', 'powerCut', 'stop', 'pause', 'oneWay', 'isolate', 'partition', 'bridge'] as const),
  ...(['stall', 'full', 'failedWrite', 'rot', 'wipe', 'storm'] as const),
]
/** Somebody puts in a copy of an earlier disk of the node, or of another node's. */
const DISK_FAULTS = ['oldDisk', 'foreignDisk'] as const
export const FAULTS = [...COMMON_FAULTS, ...DISK_FAULTS]
export type FaultKind = (typeof FAULTS)[number]

/** Faults that leave a process alive, and last. `frozen`: the whole process hangs, as it may when it swaps. */
const OF_DISKS = ['hungDisk', 'crawlingDisk', 'frozen'] as const
const OF_CONNECTIONS = ['noWayIn', 'noWayOut', 'oneWayLink', 'cutLink'] as const
const OF_SPEED = ['slowLinks', 'slowLink', 'lateLinks'] as const
export const HALF_FAILURES = [...OF_DISKS, ...OF_CONNECTIONS, ...OF_SPEED] as const
export type HalfFailure = (typeof HALF_FAILURES)[number]

export interface HalfFailureModel {
  readonly faults: readonly HalfFailure[]
  /** No client asks anything while they begin. */
  readonly isIdle: boolean
}

/** On a slow link, each byte of an entry or a snapshot stands for so many. So a few clients can fill the link. */
export const ENTRY_WEIGHT = 32

/** Nodes that are far from all others, from the start of the run to its end. */
export interface FarNodes {
  readonly ids: readonly NodeId[]
  /** What their distance adds to each message from them or to them, in milliseconds. */
  readonly delay: number
}

export interface DiskModel {
  /** Of one write or fsync, in milliseconds. */
  readonly latency: readonly [least: number, most: number]
  /** An append to the log takes no time, as on a disk that is much faster than the network. */
  readonly appendsAtOnce: boolean
  readonly segmentBytes: number
  /** Probability that the process dies at one step that changes the disk. */
  readonly crashAtStep: number
}

export interface ClusterModel {
  readonly voters: number
  readonly tickMs: number
  readonly heartbeatTicks: number
  readonly electionTicks: readonly [least: number, most: number]
  readonly requestTimeoutMs: number
  readonly snapshotEntries: number
  readonly snapshotIntervalMs: number
  readonly trailingEntries: number
  readonly maxLogBytes: number
  readonly options: Partial<Options>
  /** How far clocks may go wrong, as a share. */
  readonly drift: number
  /** A turn of the event loop, in milliseconds. */
  readonly turn: number
}

export interface ClientModel {
  readonly count: number
  /** Between the requests of one client, in milliseconds, on average. */
  readonly pause: number
  readonly tracks: number
  /** Share of requests that only read. */
  readonly reads: number
  /** Share of clients that send no identity. */
  readonly plain: number
}

/** Everything about a run that its seed decides. */
export interface Plan {
  readonly seed: number
  readonly cluster: ClusterModel
  /** Node 1 begins as the only member, and adds the others by itself (shell/membership/auto-join.ts). */
  readonly isRecovered: boolean
  readonly clients: ClientModel
  readonly network: FaultModel
  readonly far: FarNodes
  /** The timers of these nodes come so many milliseconds late, as on a busy machine. */
  readonly late: { readonly ids: readonly NodeId[]; readonly ms: number }
  readonly disk: DiskModel
  readonly faults: readonly FaultKind[]
  /** Between two troubles, in milliseconds, on average. */
  readonly faultEvery: number
  /** How long a trouble lasts at most. */
  readonly outage: number
  /** Between two machines that break and never come back, in milliseconds, on average; null: none does. */
  readonly breakEvery: number | null
  /** FAST_FAILOVER: the ticks between two candidates after a hint that the leader is down; null: there are no hints. */
  readonly staggerTicks: number | null
  /** Between two changes of membership, or transfers, on average; null: none. */
  readonly changeEvery: number | null
  readonly transferEvery: number | null
  /** Probability that a leader is struck, or asked to change the membership, when it has just won. */
  readonly strikeLeader: number
  readonly askLeader: number
  /** Virtual milliseconds of the first phase. */
  readonly safety: number
  /** They take the place of the first phase. */
  readonly halfFailures?: HalfFailureModel
}

/** The most processes there ever are. */
export const MAX_NODES = 7

/** Its name in the simulated network. */
export function nameOf(id: NodeId): string {
  return `n${id}`
}

export function addressOf(id: NodeId): string {
  return `${nameOf(id)}:50050`
}

/**
 * One run in eight has no troubles at all. In one of four, leaders change often: entries are sent one at
 * a time, and the next leader comes before they are on all nodes, as in Figure 8.
 */
export function planOf(seed: number): Plan {
  const random = new Random(seed, 'plan')
  const kind = random.pick(['calm', 'churn', 'churn', 'any', 'any', 'any', 'any', 'any'])
  const plan = withWeakMachines(anyPlan(seed, random, kind === 'calm'))
  if (kind === 'churn') return churning(plan, random)
  const distance = new Random(seed, 'distance')
  const placed = distance.chance(0.2) ? farApart(plan, distance) : plan
  if (new Random(seed, 'recovery').chance(0.1)) return recovered(placed)
  if (kind === 'calm') return placed
  const disks = new Random(seed, 'disks')
  const others = DISK_FAULTS.filter(() => disks.chance(0.5))
  return { ...placed, faults: [...placed.faults, ...others] }
}

/** A cluster with the shipped timeouts, in which nothing goes wrong but one or two half failures. */
export function halfFailurePlanOf(seed: number): Plan {
  const random = new Random(seed, 'half failure plan')
  const plan = anyPlan(seed, random, true)
  const faults = Array.from({ length: random.pick([1, 2]) }, () => random.pick(HALF_FAILURES))
  // A disk that has nothing to write cannot be seen to hang.
  const isIdle =
    faults.every((each) => OF_CONNECTIONS.some((kind) => kind === each)) && random.chance(0.5)
  return {
    ...plan,
    cluster: {
      ...plan.cluster,
      ...{ tickMs: 50, heartbeatTicks: 20, electionTicks: [30, 60], requestTimeoutMs: 5_000 },
      voters: random.pick([3, 5, 5]),
      snapshotEntries: random.pick([100, 10_000]),
      snapshotIntervalMs: 3_600_000,
      trailingEntries: 10,
      maxLogBytes: AMPLE,
      options: { minInflightBytes: DEFAULTS.minInflightBytes / ENTRY_WEIGHT },
      drift: 0.02,
    },
    clients: { count: 6, pause: random.pick([50, 150, 500]), tracks: 20, reads: 0.3, plain: 0 },
    disk: { ...plan.disk, appendsAtOnce: false, segmentBytes: 1 << 18 },
    staggerTicks: null,
    changeEvery: null,
    transferEvery: null,
    halfFailures: { faults, isIdle },
  }
}

function anyPlan(seed: number, random: Random, faultless: boolean): Plan {
  const voters = random.pick([1, 2, 3, 3, 3, 3, 4, 5, 5, 5, 5, 7])
  const share = random.pick([0.3, 0.6, 1])
  return {
    seed,
    cluster: clusterOf(random, voters),
    isRecovered: false,
    clients: {
      count: 1 + random.below(6),
      pause: random.pick([150, 500, 1_500, 1_500, 4_000]),
      tracks: random.pick([3, 8, 20]),
      reads: random.pick([0.2, 0.4, 0.6]),
      plain: random.pick([0, 0, 0.3]),
    },
    network: faultless ? { ...noFaults, delay: [0.2, 2] } : networkOf(random),
    far: { ids: [], delay: 0 },
    late: { ids: [], ms: 0 },
    breakEvery: null,
    staggerTicks: new Random(seed, 'fast failover').pick([null, null, null, null, 1, 3]),
    disk: diskOf(random, faultless),
    faults: faultless ? [] : COMMON_FAULTS.filter(() => random.chance(share)),
    faultEvery: random.pick([1_500, 4_000, 10_000]),
    outage: random.pick([2_000, 8_000, 20_000]),
    changeEvery: random.pick([null, 4_000, 12_000]),
    transferEvery: random.pick([null, null, 5_000, 20_000]),
    strikeLeader: 0,
    askLeader: 0,
    safety: random.pick([45_000, 90_000, 180_000]),
  }
}

/** Nobody knows when its members change. So no disk may be lost, and no operator changes them too. */
function recovered(plan: Plan): Plan {
  const faults = plan.faults.filter((fault) => fault !== 'rot' && fault !== 'wipe')
  return { ...plan, isRecovered: true, faults, changeEvery: null, breakEvery: null }
}

/** In some clusters, timers come late on a busy machine. In some with an operator, machines break for good. */
function withWeakMachines(plan: Plan): Plan {
  const random = new Random(plan.seed, 'machines')
  const { voters, tickMs, heartbeatTicks } = plan.cluster
  const ms = random.chance(0.3) ? (tickMs * heartbeatTicks) / 5 : 0
  const breaks = plan.changeEvery !== null && random.chance(0.5)
  return {
    ...plan,
    late: { ids: ms === 0 ? [] : [1 + random.below(voters)], ms },
    breakEvery: breaks ? 20_000 : null,
  }
}

/**
 * An answer from these nodes takes longer than a heartbeat interval, but not as long as the shortest
 * election timeout. So whatever needs many answers one after the other gets larger limits.
 */
function farApart(plan: Plan, random: Random): Plan {
  const { cluster } = plan
  const timing = { tickMs: 50, heartbeatTicks: 10, electionTicks: [16, 32] as const, drift: 0.02 }
  const options = {
    ...cluster.options,
    maxMessageEntries: 4096,
    maxInflightMessages: 16,
    snapshotChunkBytes: 262_144,
  }
  const count = 1 + random.below(cluster.voters)
  return {
    ...plan,
    cluster: { ...cluster, ...timing, options, requestTimeoutMs: 5_000 },
    far: {
      ids: Array.from({ length: count }, (_, place) => place + 1),
      delay: random.between(260, 350),
    },
  }
}

function churning(plan: Plan, random: Random): Plan {
  const { cluster, clients, network } = plan
  // Only leaders are struck, so each has entries that the next one lacks: Figure 8.
  const eight = random.chance(0.5)
  const options = {
    maxMessageEntries: random.pick([1, 1, 2]),
    maxInflightMessages: eight ? 1 : random.pick([1, 2, 16]),
    promotionLagEntries: 50,
  }
  const timing = { tickMs: 50, heartbeatTicks: 6, electionTicks: [9, 18] as const }
  return {
    ...plan,
    cluster: {
      ...cluster,
      ...timing,
      options,
      trailingEntries: 0,
      voters: eight ? 3 : random.pick([3, 4, 4, 5]),
      snapshotEntries: random.pick([10, 30, 400]),
    },
    clients: { ...clients, count: 3 + random.below(4), pause: random.pick([60, 150]), tracks: 8 },
    network: { ...network, delay: [1, random.pick([20, 60, 150])] },
    faults: COMMON_FAULTS.filter((each) => !eight && CHURN.includes(each) && random.chance(0.6)),
    faultEvery: random.pick([1_000, 4_000, 20_000]),
    outage: eight ? random.pick([2_000, 3_000]) : random.pick([1_000, 2_000, 4_000]),
    changeEvery: eight ? null : random.pick([null, 1_000, 3_000]),
    transferEvery: eight ? null : random.pick([null, 1_500]),
    strikeLeader: eight ? 0.9 : random.pick([0.3, 0.6, 0.8]),
    askLeader: eight ? 0 : random.pick([0, 0.5, 0.9]),
    safety: 40_000,
  }
}

const CHURN: readonly FaultKind[] = [
  ...(['crash', 'powerCut', 'pause', 'oneWay', 'isolate', 'partition', 'bridge', 'stall'] as const),
]

/** No simulated log grows so large. */
const AMPLE = 2 ** 30

function clusterOf(random: Random, voters: number): ClusterModel {
  const tickMs = random.pick([50, 100, 125, 200])
  const heartbeatTicks = Math.round(random.pick([500, 1_000, 1_000]) / tickMs)
  const least = Math.round(heartbeatTicks * random.pick([1.5, 1.5, 3])) + 1
  return {
    voters,
    tickMs,
    heartbeatTicks,
    electionTicks: [least, least + Math.round(least * random.between(0.3, 1)) + 1],
    requestTimeoutMs: random.pick([1_000, 5_000]),
    snapshotEntries: random.pick([10, 30, 100, 400]),
    snapshotIntervalMs: random.pick([10_000, 3_600_000]),
    // More entries than the log may hold are to stay before a snapshot: most of them must go.
    ...random.pick([
      { trailingEntries: 0, maxLogBytes: AMPLE },
      { trailingEntries: 2, maxLogBytes: AMPLE },
      { trailingEntries: 20, maxLogBytes: AMPLE },
      { trailingEntries: 400, maxLogBytes: 8_192 },
    ]),
    options: {
      maxMessageEntries: random.pick([1, 3, 20, 4096]),
      maxInflightMessages: random.pick([1, 2, 16]),
      maxApplyEntries: random.pick([1, 5, 1024]),
      promotionLagEntries: random.pick([0, 5, 50]),
      maxUncommittedEntries: random.pick([20, 65_536]),
    },
    drift: random.pick([0, 0.02, 0.2]),
    turn: random.pick([0, 0.05, 2]),
  }
}

function networkOf(random: Random): FaultModel {
  const on = (value: number) => (random.chance(0.6) ? value : 0)
  return {
    loss: on(random.pick([0.01, 0.05, 0.2])),
    duplicate: on(random.between(0, 0.2)),
    straggle: on(random.between(0, 0.1)),
    slow: random.between(100, 6_000),
    delay: [0.2, random.pick([1, 5, 30, 200])],
  }
}

function diskOf(random: Random, faultless: boolean): DiskModel {
  return {
    appendsAtOnce: random.pick([true, false, false]),
    latency: random.pick([
      [0.1, 0.5],
      [1, 8],
      [1, faultless ? 8 : 150],
    ]),
    segmentBytes: random.pick([2_048, 8_192, 32_768]),
    crashAtStep: faultless ? 0 : random.pick([0, 0.0005, 0.002]),
  }
}
