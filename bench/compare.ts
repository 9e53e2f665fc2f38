import { FIRST, type Operation } from './load/client.ts'
import type { Length } from './load/closed-loop.ts'
import { type Figures, Load } from './load/load.ts'
import type { System } from './systems/system.ts'

/** The same work for every system. */
export interface Task {
  /** For the table: `writes to the leader`. */
  readonly what: string
  readonly operation: Operation
  readonly atATime: number
  /** Whether all nodes are called in turn, and not only the leader. */
  readonly everywhere?: true
  /** So many calls do not count, because V8 has not compiled the code yet. */
  readonly warmUp: number
}

/** The median, the least and the most of several rounds. */
export interface Spread {
  readonly median: number
  readonly least: number
  readonly most: number
}

export interface Row {
  readonly what: string
  /** The median of each figure, by the name of the system. */
  readonly figures: Readonly<Record<string, Readonly<Record<keyof Figures, number>>>>
  /** Our calls a second, divided by those of the other system in the same round. Null: there is no other. */
  readonly ratio: Spread | null
}

/** How long to measure. */
export interface Effort {
  readonly seconds: number
  readonly rounds: number
}

/** What a half adds to the load: which nodes are called, and what must be there before. */
export type Preparation<S> = (
  system: S,
  task: Task,
  label: string,
  length: Length,
) => Promise<readonly number[]>

const FIRST_CALLS = 100
const FEWEST_DELETES = 50
/** In a shorter run, most files of the deleted pictures would be removed only after the measurement. */
const FEWEST_DELETES_EACH = 12

/** Measures systems side by side: their first calls after a start, and then, when they are warm, every task in rounds. */
export class Comparison<S extends System> {
  readonly #systems: readonly S[]
  readonly #loads: readonly Load[]
  readonly #prepare: Preparation<S>
  /** Calls a second of the last run, by system and task. */
  readonly #paces = new Map<string, number>()
  #runs = 0

  /** Ours is the first of one or two systems. */
  constructor(systems: readonly S[], prepare: Preparation<S>) {
    this.#systems = systems
    this.#loads = systems.map((system) => new Load(system))
    this.#prepare = prepare
  }

  /** To be called before anything else. */
  async cold(task: Task, name: string): Promise<Row> {
    const length = { calls: FIRST_CALLS }
    const round = await this.#inTurn(false, (at) => this.#run(at, task, length, FIRST))
    return rowOf(`the first ${FIRST_CALLS} ${name} after a start, 1 at a time`, this.#systems, [
      round,
    ])
  }

  async warm(tasks: readonly Task[]): Promise<void> {
    for (const task of tasks) {
      progress(`warming up: ${titleOf(task)}`)
      await this.#inTurn(false, (at) => this.#run(at, task, { calls: task.warmUp }))
    }
  }

  /**
   * Each task runs on one system right after the other, so that a busy machine slows both. Every second round has the
   * opposite order, so that no system is always the first.
   */
  async measure(tasks: readonly Task[], { seconds, rounds }: Effort): Promise<readonly Row[]> {
    const found = tasks.map((): Figures[][] => [])
    for (let round = 1; round <= rounds; round += 1) {
      for (const [place, task] of tasks.entries()) {
        progress(`round ${round} of ${rounds}: ${titleOf(task)}`)
        const figures = await this.#inTurn(round % 2 === 0, (at) => {
          const pace = this.#paces.get(keyOf(at, task)) ?? 0
          // Only pictures that were stored before can be deleted, so their number must be known.
          const fewest = Math.max(FEWEST_DELETES, FEWEST_DELETES_EACH * task.atATime)
          const calls = Math.max(fewest, Math.round(pace * seconds))
          const timed = { warmMs: 200, ms: seconds * 1000 }
          return this.#run(at, task, task.operation === 'delete' ? { calls } : timed)
        })
        found[place]?.push(figures)
      }
    }
    progress('')
    return tasks.map((task, place) => rowOf(titleOf(task), this.#systems, found[place] ?? []))
  }

  async #run(at: number, task: Task, length: Length, name?: string): Promise<Figures> {
    const [system, load] = [this.#systems[at], this.#loads[at]]
    if (system === undefined || load === undefined) throw new Error(`no system ${at}`)
    this.#runs += 1
    const label = name ?? `run${this.#runs}`
    const nodes = await this.#prepare(system, task, label, length)
    const figures = await load.run({ ...task, nodes, length, label })
    this.#paces.set(keyOf(at, task), figures.perSecond)
    return figures
  }

  async stop(): Promise<void> {
    await Promise.all(this.#loads.map((load) => load.stop()))
  }

  async #inTurn<T>(reversed: boolean, work: (at: number) => Promise<T>): Promise<T[]> {
    const results: T[] = []
    const places = [...this.#systems.keys()]
    for (const at of reversed ? places.reverse() : places) results[at] = await work(at)
    return results
  }
}

function keyOf(at: number, { what, atATime }: Task): string {
  return `${at} ${what} ${atATime}`
}

function titleOf({ what, atATime }: Task): string {
  return `${what}, ${atATime} at a time`
}

/** `rounds`: the figures of every system, by place. */
export function rowOf(
  what: string,
  systems: readonly { readonly name: string }[],
  rounds: readonly (readonly Figures[])[],
): Row {
  const figures = systems.map(({ name }, at) => {
    const of = (figure: keyof Figures) =>
      spreadOf(rounds.map((round) => round[at]?.[figure] ?? Number.NaN)).median
    const medians = {
      perSecond: of('perSecond'),
      p50Ms: of('p50Ms'),
      p99Ms: of('p99Ms'),
      serverMicros: of('serverMicros'),
      loadMicros: of('loadMicros'),
    }
    return [name, medians] as const
  })
  const ratios = rounds.flatMap(([ours, theirs]) =>
    ours === undefined || theirs === undefined ? [] : [ours.perSecond / theirs.perSecond],
  )
  return {
    what,
    figures: Object.fromEntries(figures),
    ratio: ratios.length === 0 ? null : spreadOf(ratios),
  }
}

/** Three digits are more than these figures are exact to. */
export function spreadOf(values: readonly number[]): Spread {
  const sorted = values.map((value) => Number(value.toPrecision(3))).sort((a, b) => a - b)
  const at = (place: number) => sorted[place] ?? Number.NaN
  return { median: at((sorted.length - 1) >> 1), least: at(0), most: at(sorted.length - 1) }
}

/** Shows on a terminal what is going on, in place of the text before. */
export function progress(text: string): void {
  if (process.stderr.isTTY) process.stderr.write(`\r\x1b[K${text}`)
}
