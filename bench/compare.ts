import { FIRST, nodeAt, type Operation } from './load/client.ts'
import type { Length } from './load/closed-loop.ts'
import { Load, type Run } from './load/load.ts'
import { MIN_ROUNDS, type Row, rowOf } from './rows.ts'
import type { Cluster, Embedded, System } from './systems/system.ts'

/** The same work for every system. */
export interface Task {
  /** For the table: `writes to the leader`. */
  readonly what: string
  readonly operation: Operation
  readonly atATime: number
  /** Whether all nodes are called round-robin, and not only the leader. */
  readonly everywhere?: true
  /** If given, the calls take turns with this many names, so that the state stops growing. */
  readonly names?: number
  /** This many calls are made in each pass of the warm-up. */
  readonly warmUp: number
}

/** How long to measure. */
export interface Effort {
  /** How long each task runs on each system in one round. */
  readonly seconds: number
  readonly rounds: number
  /** When this process is this many seconds old, no new round begins, unless there are too few. */
  readonly until: number
  /** How often a leader is killed. 0: the table has no such line. */
  readonly failovers: number
}

/** What a half adds to the load: which nodes are called, and what must be there before. */
export type Preparation<S> = (
  system: S,
  task: Task,
  label: string,
  length: Length,
) => Promise<readonly number[]>

const FIRST_CALLS = 100
export const WARMING_PASSES = 4
/** The callers work so long before their calls count, and the system that ran before comes to rest. */
const LEAD_IN_MS = 50
/** With fewer calls for each caller, a run would consist of its beginning and its end. */
const MIN_CALLS_EACH = 3

/** Measures systems side by side: their first calls after a start, and then, when they are warm, every task in rounds. */
export class Comparison<S extends System | Embedded> {
  readonly #systems: readonly S[]
  readonly #loads: readonly Load[]
  readonly #prepare: Preparation<S>
  /** Throughput of the last run, by system and task. */
  readonly #throughputs = new Map<string, number>()
  #runs = 0

  /** Ours is the first system. */
  constructor(systems: readonly S[], prepare: Preparation<S>, loadProcesses?: number) {
    this.#systems = systems
    this.#loads = systems.map((system) => new Load(system, loadProcesses))
    this.#prepare = prepare
  }

  /** To be called before anything else. */
  async cold(task: Task, name: string, reversed = false): Promise<Row> {
    const runs = await this.#ready(task, () => ({ calls: FIRST_CALLS }), FIRST)
    const round = await inTurn(runs, reversed)
    const what = `the first ${FIRST_CALLS} ${name} after a start, 1 at a time`
    return rowOf(what, this.#systems, [round])
  }

  /**
   * Nothing counts here, so the systems work at the same time. The tasks alternate, because V8 throws compiled code
   * away when it meets another kind of call. The last ones come first, because their calls take less time.
   */
  async warm(tasks: readonly Task[]): Promise<void> {
    for (let pass = 1; pass <= WARMING_PASSES; pass += 1) {
      for (const task of tasks.toReversed()) {
        progress(`warming up, ${pass} of ${WARMING_PASSES}: ${titleOf(task)}`)
        const runs = await this.#ready(task, () => ({ calls: task.warmUp }))
        await Promise.all(runs.map((run) => run()))
      }
    }
  }

  /** Makes this many calls on each system. */
  async work(task: Task, calls: number, reversed = false): Promise<Run[]> {
    return inTurn(await this.#ready(task, () => ({ calls })), reversed)
  }

  /**
   * Each task runs on one system right after the other, so that a busy machine slows both. Every second round has the
   * opposite order, so that no system is always the first.
   */
  async measure(tasks: readonly Task[], effort: Effort): Promise<{ rows: Row[]; rounds: number }> {
    const found = tasks.map((): Run[][] => [])
    let rounds = 0
    while (tasks.length > 0 && wantsMore(effort, rounds, process.uptime())) {
      rounds += 1
      for (const [index, task] of tasks.entries()) {
        progress(`round ${rounds}: ${titleOf(task)}`)
        const runs = await this.#ready(task, (at) =>
          lengthOf(task, this.#throughputs.get(keyOf(at, task)) ?? 1, effort.seconds),
        )
        found[index]?.push(await inTurn(runs, rounds % 2 === 0))
      }
    }
    progress('')
    const rows = tasks.map((task, index) => rowOf(titleOf(task), this.#systems, found[index] ?? []))
    return { rows, rounds }
  }

  async stop(): Promise<void> {
    await Promise.all(this.#loads.map((load) => load.stop()))
  }

  /** Prepares a run of each system. All are prepared first, so that nothing lies between them. */
  #ready(task: Task, lengthAt: (at: number) => Length, name?: string): Promise<Ready[]> {
    this.#runs += 1
    const label = name ?? `run${this.#runs}`
    return Promise.all(
      this.#systems.map(async (system, at) => {
        const length = lengthAt(at)
        const nodes = await this.#prepare(system, task, label, length)
        return async () => {
          const run = await nodeAt(this.#loads, at).run({ ...task, nodes, length, label })
          this.#throughputs.set(keyOf(at, task), run.perSecond)
          return run
        }
      }),
    )
  }
}

type Ready = () => Promise<Run>

/**
 * Starts the systems one by one, and stops them after the work. Unless `reversed`, the last one starts first, because it
 * may not be installed.
 */
export async function withSystems<S extends Cluster, T>(
  starts: readonly (() => Promise<S>)[],
  reversed: boolean,
  work: (systems: readonly S[]) => Promise<T>,
): Promise<T> {
  const started: S[] = []
  try {
    for (const start of reversed ? starts : starts.toReversed()) started.push(await start())
    return await work(reversed ? started : started.toReversed())
  } finally {
    await Promise.all(started.map((system) => system.stop()))
  }
}

/** Whether another round begins, when so many are `done` and so many seconds have `passed`. */
export function wantsMore({ rounds, until }: Effort, done: number, passed: number): boolean {
  return done < rounds && (done < MIN_ROUNDS || passed < until)
}

/** `pace`: the calls a second that the system answered the last time. */
export function lengthOf({ operation, atATime }: Task, pace: number, seconds: number): Length {
  const calls = Math.max(MIN_CALLS_EACH * atATime, pace * seconds)
  // Only pictures that were stored before can be deleted, so their number must be known.
  if (operation === 'delete') return { calls: Math.round(calls) }
  return { warmMs: LEAD_IN_MS, ms: (1000 * calls) / pace }
}

/** The results have the indexes of the runs, whatever their order was. */
export async function inTurn(runs: readonly Ready[], reversed = false): Promise<Run[]> {
  const results: Run[] = []
  const all = [...runs.entries()]
  for (const [at, run] of reversed ? all.reverse() : all) results[at] = await run()
  return results
}

function keyOf(at: number, { what, atATime }: Task): string {
  return `${at} ${what} ${atATime}`
}

function titleOf({ what, atATime }: Task): string {
  return `${what}, ${atATime} at a time`
}

/** Shows on a terminal what is going on, in place of the text before. */
export function progress(text: string): void {
  if (process.stderr.isTTY) process.stderr.write(`\r\x1b[K${text}`)
}
