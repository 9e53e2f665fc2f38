import { existsSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import type { Effort } from './compare.ts'
import { MIN_ROUNDS } from './rows.ts'

// The functions of this file throw an error for people if the arguments make no sense.

const PARTS = ['writes', 'reads', 'failover', 'bulk', 'memory'] as const
type Part = (typeof PARTS)[number]

/** What the benches of both halves take. */
export interface Options {
  /** The other system, or `record`. */
  readonly versus: string | undefined
  /** Another checkout, whose build is measured too. */
  readonly before: string | undefined
  readonly out: string | undefined
  readonly effort: Effort
  /** How often the whole bench is run, each time on new clusters. */
  readonly runs: number
  /** Only the first calls after a start are measured. */
  readonly onlyCold: boolean
}

export interface RaftOptions extends Options {
  readonly parts: readonly Part[]
  /** This many writes follow the warm-up before the memory is measured. */
  readonly writes: number
  /** How often a list of songs is loaded into a new cluster. 0: the table has no such line. */
  readonly bulkLoads: number
  readonly loadProcesses: number | undefined
}

export interface TwoPhaseCommitOptions extends Options {
  /** Deletes in flight at a time. */
  readonly concurrencies: readonly number[]
}

export interface SnapshotsOptions extends Options {
  readonly nodes: number
}

export interface PhotosOptions extends Options {
  /** After its rounds, the systems are idle for so many seconds, and are measured again. 0: they are measured once. */
  readonly idle: number
}

// The speed of a shared machine changes within a second, so many short rounds say more than a few long ones.
const LONG: Effort = { seconds: 1.5, rounds: 24, until: Number.POSITIVE_INFINITY, failovers: 21 }
/** The rest of the two minutes is for the last round and the end. */
const QUICK: Effort = { seconds: 0.1, rounds: 50, until: 110, failovers: 0 }
/** Each upload stays on the disk three times, so there is no long run. */
const PHOTOS: Effort = { seconds: 1, rounds: 10, until: 100, failovers: 0 }
/** For a quick run that asks for the failover by name. */
const FEW_FAILOVERS = 2
const FEW_BULK_LOADS = 1

const TEXT = { type: 'string' } as const
const SHARED = {
  vs: TEXT,
  before: TEXT,
  seconds: TEXT,
  rounds: TEXT,
  runs: TEXT,
  out: TEXT,
  quick: { type: 'boolean' },
  cold: { type: 'boolean' },
} as const
type Values = ReturnType<typeof parseArgs<{ options: typeof SHARED }>>['values']

export function raftOptions(words: readonly string[]): RaftOptions {
  const { values } = parseArgs({
    args: [...words],
    options: {
      ...SHARED,
      only: TEXT,
      failovers: TEXT,
      'bulk-loads': TEXT,
      writes: TEXT,
      'load-processes': TEXT,
    },
  })
  const { effort, ...shared } = sharedOptions(values, 'etcd')
  const named = values.only?.split(',').map(partIn)
  if (shared.onlyCold && named !== undefined) throw new Error('give either --cold or --only')
  const parts: readonly Part[] = shared.onlyCold ? ['writes'] : (named ?? PARTS)
  const usual = effort.failovers || (named === undefined ? 0 : FEW_FAILOVERS)
  const whole = (name: 'failovers' | 'bulk-loads' | 'writes' | 'load-processes') => {
    const word = values[name]
    return word === undefined ? undefined : wholeIn(name, word)
  }
  const failovers = whole('failovers') ?? usual
  const quickLoads = named === undefined ? 0 : FEW_BULK_LOADS
  const bulkLoads = whole('bulk-loads') ?? (values.quick === true ? quickLoads : MIN_ROUNDS)
  return {
    ...shared,
    effort: { ...effort, failovers: parts.includes('failover') ? failovers : 0 },
    parts,
    writes: whole('writes') ?? 0,
    bulkLoads: parts.includes('bulk') ? bulkLoads : 0,
    loadProcesses: whole('load-processes'),
  }
}

/** `builds` is short for the calls of `raft` beside another build. */
export function buildsOptions(words: readonly string[]): RaftOptions {
  const options = raftOptions(['--only', 'writes,reads', '--rounds', '10', ...words])
  if (options.before === undefined) throw new Error('--before is missing')
  return options
}

export function twoPhaseCommitOptions(words: readonly string[]): TwoPhaseCommitOptions {
  const { values } = parseArgs({ args: [...words], options: { ...SHARED, concurrency: TEXT } })
  const { concurrency = '1,8,32,128' } = values
  return {
    ...sharedOptions(values, 'postgres'),
    concurrencies: concurrency.split(',').map((word) => wholeIn('concurrency', word)),
  }
}

export function photosOptions(words: readonly string[]): PhotosOptions {
  const { values } = parseArgs({ args: [...words], options: { ...SHARED, idle: TEXT } })
  const options = sharedOptions(values, 'seaweedfs', PHOTOS)
  if (options.onlyCold) throw new Error('--cold is for raft, library and 2pc')
  if (values.idle === undefined) return { ...options, idle: 0 }
  const effort = { ...options.effort, until: LONG.until }
  return { ...options, effort, idle: wholeIn('idle', values.idle) }
}

export function libraryOptions(words: readonly string[]): Options {
  const { values } = parseArgs({ args: [...words], options: SHARED })
  const { vs = 'etcd' } = values
  if (vs !== 'etcd' && vs !== 'hashicorp')
    throw new Error(`--vs takes hashicorp or etcd, not ${vs}`)
  return sharedOptions(values, vs)
}

export function snapshotsOptions(words: readonly string[]): SnapshotsOptions {
  const { values } = parseArgs({ args: [...words], options: { out: TEXT, nodes: TEXT } })
  return { ...sharedOptions(values, ''), nodes: wholeIn('nodes', values.nodes ?? '3') }
}

export function recoveryOptions(words: readonly string[]): Options {
  return sharedOptions(parseArgs({ args: [...words], options: { out: TEXT } }).values, '')
}

export function startOptions(words: readonly string[]): Options {
  const { values } = parseArgs({
    args: [...words],
    options: { before: TEXT, runs: TEXT, out: TEXT },
  })
  return sharedOptions({ runs: String(MIN_ROUNDS), ...values }, '')
}

export function queueOptions(words: readonly string[]): Pick<Options, 'out'> {
  return { out: parseArgs({ args: [...words], options: { out: TEXT } }).values.out || undefined }
}

function sharedOptions(values: Values, peer: string, effort?: Effort): Options {
  const { quick, vs, before, out } = values
  if (vs !== undefined && vs !== peer && vs !== 'record') {
    throw new Error(`--vs takes ${peer} or record, not ${vs}`)
  }
  if (before && !existsSync(join(before, 'dist'))) {
    throw new Error(`--before takes a checkout of this repository with a build, not ${before}`)
  }
  const usual = effort ?? (quick === true ? QUICK : LONG)
  const seconds = Number(values.seconds ?? usual.seconds)
  if (!(seconds > 0)) throw new Error(`--seconds takes a number above 0, not ${values.seconds}`)
  const rounds =
    values.rounds === undefined
      ? {}
      : { rounds: wholeIn('rounds', values.rounds), until: LONG.until }
  const runs = wholeIn('runs', values.runs ?? '1')
  return {
    versus: vs,
    before: before ? resolve(before) : undefined,
    out: out || undefined,
    // All runs must have the same number of rounds, so no time limit ends them.
    effort: { ...usual, seconds, ...rounds, ...(runs > 1 && { until: LONG.until }) },
    runs,
    onlyCold: values.cold === true,
  }
}

function wholeIn(name: string, word: string): number {
  const value = Number(word)
  if (Number.isSafeInteger(value) && value > 0) return value
  throw new Error(`--${name} takes a whole number above 0, not ${word}`)
}

function partIn(word: string): Part {
  const part = PARTS.find((each) => each === word)
  if (part === undefined) throw new Error(`--only takes ${PARTS.join(', ')}, not ${word}`)
  return part
}
