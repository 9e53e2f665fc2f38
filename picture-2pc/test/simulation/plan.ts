import { type FaultModel, noFaults } from '../../../lab/world/network.ts'
import { Random } from '../../../lab/world/random.ts'
import type { DecisionRequestTiming } from '../../protocol/decision-requests.ts'
import type { DeliveryTiming } from '../../protocol/delivery.ts'
import type { NodeName } from '../../protocol/messages.ts'

const FAULT_KINDS = ['crash', 'cut', 'pause', 'checkpoint', 'space'] as const
const DISK_FAULT_KINDS = ['stall', 'failedSave', 'rot', 'backUp', 'restore', 'empty'] as const
export type FaultKind = (typeof FAULT_KINDS)[number] | (typeof DISK_FAULT_KINDS)[number]

/** Probabilities and spans of what goes wrong besides the network. */
export interface ProcessFaultModel {
  /** Of dying at a point between two duties or inputs. */
  readonly crashAtPoint: number
  /** Of stopping there for a while. */
  readonly pauseAtPoint: number
  /** Kinds of trouble that come at random times, about `every` milliseconds. */
  readonly kinds: readonly FaultKind[]
  readonly every: number
  /** How long a process stays dead or stopped, or a cut lasts, at most. */
  readonly outage: number
}

/** Everything about a run that its seed decides. Times in milliseconds. */
export interface Plan {
  readonly seed: number
  readonly participants: number
  readonly clients: number
  readonly transactionsPerClient: number
  /** Pictures that only transactions touch. */
  readonly pictures: number
  readonly tick: number
  readonly voteTimeout: number
  readonly decisionRequestTimeout: number
  readonly delivery: DeliveryTiming
  readonly decisionRequests: DecisionRequestTiming
  readonly maxPrepared: number
  readonly forgetEvery: number
  readonly saveTime: readonly [least: number, most: number]
  readonly network: FaultModel
  readonly faults: ProcessFaultModel
  /** How much of what is not synced a crash leaves on the disk. */
  readonly keeps: 'none' | 'some' | 'all'
  /** How far the clock of a process is wrong. */
  readonly clockOffset: (name: NodeName) => number
  /** How fast it goes; 1: as fast as the world's. */
  readonly clockRate: (name: NodeName) => number
}

const none: ProcessFaultModel = {
  crashAtPoint: 0,
  pauseAtPoint: 0,
  kinds: [],
  every: 1_000,
  outage: 0,
}

/** Nothing goes wrong by itself. The exhaustive runs add their own failures. */
export const calm: Plan = {
  seed: 1,
  participants: 3,
  clients: 0,
  transactionsPerClient: 0,
  pictures: 1,
  tick: 50,
  voteTimeout: 500,
  decisionRequestTimeout: 200,
  maxPrepared: 100,
  forgetEvery: 1000,
  saveTime: [3, 3],
  delivery: { ackTimeout: 500, first: 50, most: 400 },
  decisionRequests: { first: 700, most: 1_000 },
  network: noFaults,
  faults: none,
  keeps: 'none',
  clockOffset: () => 0,
  clockRate: () => 1,
}

/** One run in eight has no faults at all: there everything on which all vote yes must commit. */
export function planOf(seed: number): Plan {
  const random = new Random(seed, 'plan')
  const more = new Random(seed, 'more of the plan')
  const faultless = random.chance(1 / 8)
  const on = (value: number) => (!faultless && random.chance(0.6) ? value : 0)
  const offset = random.chance(0.5) ? 1_000_000 : 0
  const first = random.pick([random.between(10, 100), random.between(200, 1_500)])
  return {
    seed,
    participants: random.pick([2, 3, 3, 4]),
    clients: 1 + random.below(8),
    transactionsPerClient: 4 + random.below(12),
    pictures: random.pick([1, 2, 4, 8]),
    tick: random.pick([20, 50, 100]),
    voteTimeout: faultless ? 5_000 : random.between(100, 4_000),
    decisionRequestTimeout: random.between(100, 1_000),
    delivery: {
      ackTimeout: faultless ? 5_000 : random.between(100, 2_000),
      first: random.between(20, 200),
      most: random.between(200, 2_000),
    },
    decisionRequests: { first, most: first + random.between(0, 2_000) },
    maxPrepared: random.pick([100, 100, 2]),
    forgetEvery: 1 + more.below(10),
    saveTime: random.pick([[0.1, 0.5], [1, 20], [1, 20], faultless ? [1, 5] : [5, 400]] as const),
    network: {
      loss: on(random.pick([random.between(0, 0.1), random.between(0.1, 0.4)])),
      duplicate: on(random.between(0, 0.3)),
      straggle: on(random.between(0, 0.1)),
      slow: random.between(100, 8_000),
      delay: [0.1, random.pick(faultless ? [1, 10, 100] : [1, 10, 100, 500])],
    },
    faults: {
      crashAtPoint: on(random.pick([0.001, 0.005, 0.01, 0.02])),
      pauseAtPoint: on(0.001),
      kinds: [
        ...FAULT_KINDS.filter(() => on(1) === 1),
        ...DISK_FAULT_KINDS.filter(() => !faultless && more.chance(0.4)),
      ],
      every: random.between(100, 2_000),
      outage: random.between(100, 6_000),
    },
    keeps: 'some',
    clockOffset: (name) => name.charCodeAt(name.length - 1) * offset,
    clockRate: clocks(seed, more.chance(0.5) ? more.between(0, 0.2) : 0),
  }
}

/** Each process has a clock of its own speed, wrong by at most `drift`. */
function clocks(seed: number, drift: number): (name: NodeName) => number {
  const rates = new Map<NodeName, number>()
  return (name) => {
    const rate = rates.get(name) ?? 1 + new Random(seed, `clock ${name}`).between(-drift, drift)
    rates.set(name, rate)
    return rate
  }
}

/** Whether everything works: all messages arrive in time and nobody dies or stops. */
export function isFaultless({ network, faults }: Plan): boolean {
  const { loss, duplicate, straggle } = network
  const { crashAtPoint, pauseAtPoint, kinds } = faults
  return loss + duplicate + straggle + crashAtPoint + pauseAtPoint + kinds.length === 0
}
