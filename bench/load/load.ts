import { type ChildProcess, fork } from 'node:child_process'
import { once } from 'node:events'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { decodeFromCompressedBase64, type Histogram } from 'hdr-histogram-js'
import { watchProcess } from '../../test/support/leftovers.ts'
import type { Embedded, System } from '../systems/system.ts'
import { nodeAt, type Operation } from './client.ts'
import { type Length, latencies } from './closed-loop.ts'
import type { Order, Report } from './orders.ts'

const MAIN = join(import.meta.dirname, 'main.js')
/** One clock tick in /proc. It has this length on every Linux. */
const MICROS_PER_TICK = 10_000

export interface Work {
  readonly operation: Operation
  readonly nodes: readonly number[]
  readonly atATime: number
  readonly length: Length
  /** The beginning of the names of everything that is written or deleted. */
  readonly label: string
  /** See Order. */
  readonly names?: number
}

/** What one system did in one measurement. */
export interface Run {
  readonly perSecond: number
  /** In microseconds. */
  readonly latencies: Histogram
  /** The CPU time of the processes that serve, for each call. */
  readonly serverMicros: number
  /** The CPU time of the load processes, for each call. */
  readonly loadMicros: number
}

/** The processes that generate the load of one system. They run until the end, so that their code is compiled. */
export class Load {
  readonly #system: System | Embedded
  readonly #children: readonly ChildProcess[] = []

  constructor(system: System | Embedded, loadProcesses?: number) {
    this.#system = system
    if ('programs' in system) return
    const { client, addresses } = system
    this.#children = Array.from({ length: loadProcesses ?? system.loadProcesses }, () =>
      watchProcess(fork(MAIN, [client, ...addresses], { execArgv: [] })),
    )
  }

  /** Throws if a call fails, because the figures would mean nothing then. */
  async run({ operation, nodes, atATime, length, label, names }: Work): Promise<Run> {
    const system = this.#system
    const callers =
      'programs' in system ? nodes.map((at) => nodeAt(system.programs, at)) : this.#children
    const used = callers.slice(0, atATime)
    const before = cpuMicrosOf(this.#system.pids())
    const all = await Promise.all(
      used.map((child, first) => {
        const step = used.length
        const slots = share(atATime, first, step)
        const own = 'calls' in length ? { calls: share(length.calls, first, step) } : length
        return ask(child, { operation, nodes, slots, length: own, label, first, step, names })
      }),
    )
    const failed = all.find(({ failed }) => failed > 0)
    if (failed !== undefined) throw new Error(`${this.#system.name}: ${failed.failure}`)
    const ended = performance.now()
    await this.#system.finished?.()
    const seconds =
      Math.max(...all.map((each) => each.seconds)) + (performance.now() - ended) / 1000
    const sum = (of: (report: Report) => number) => all.reduce((total, each) => total + of(each), 0)
    const answered = sum((report) => report.answered)
    const times = latencies()
    for (const { latencies: each } of all) {
      if (typeof each === 'string') times.add(decodeFromCompressedBase64(each))
      else for (const micros of each) times.recordValue(micros)
    }
    return {
      perSecond: sum(({ calls }) => calls) / seconds,
      latencies: times,
      serverMicros: (cpuMicrosOf(this.#system.pids()) - before) / answered,
      loadMicros: sum(({ cpuMicros }) => cpuMicros) / answered,
    }
  }

  async stop(): Promise<void> {
    await Promise.all(
      this.#children.map(async (child) => {
        if (child.exitCode !== null || child.signalCode !== null) return
        child.disconnect()
        await once(child, 'exit')
      }),
    )
  }
}

/** Divides a whole into parts that differ by one at most. */
function share(whole: number, at: number, parts: number): number {
  return Math.floor(whole / parts) + (at < whole % parts ? 1 : 0)
}

/** Sends a message to a process, and resolves with the next one that it sends. */
export function ask<Answer = Report>(child: ChildProcess, order: Order | string): Promise<Answer> {
  return new Promise((resolve, reject) => {
    const died = () => reject(new Error('a load process ended'))
    child.once('exit', died)
    child.once('message', (report) => {
      child.off('exit', died)
      resolve(report as Answer)
    })
    child.send(order)
  })
}

/** CPU time of these processes and of all that they started, even if those have ended. It works on Linux only. */
export function cpuMicrosOf(pids: readonly number[]): number {
  let micros = 0
  for (const pid of readdirSync('/proc').filter((name) => /^\d+$/.test(name))) {
    const stat = readIfThere(`/proc/${pid}/stat`)
    // The name of the program comes first and may contain spaces. After it, the fields begin with `state`, the third.
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
    if (!pids.includes(Number(pid)) && !pids.includes(Number(fields[1]))) continue
    // Fields 14 and 15 are its own ticks. Fields 16 and 17 are those of its children that have ended.
    const own = runMicrosOf(pid) ?? (Number(fields[11]) + Number(fields[12])) * MICROS_PER_TICK
    micros += own + (Number(fields[13]) + Number(fields[14])) * MICROS_PER_TICK
  }
  return micros
}

/**
 * CPU time of the threads that still run; null if the kernel does not tell it. PostgreSQL has a process for each session,
 * and each of them uses less than a tick.
 */
function runMicrosOf(pid: string): number | null {
  try {
    const threads = readdirSync(`/proc/${pid}/task`)
    const stats = threads.map((thread) => readIfThere(`/proc/${pid}/task/${thread}/schedstat`))
    if (stats.every((stat) => stat === '')) return null
    return stats.reduce((micros, stat) => micros + Number(stat.split(' ')[0]) / 1000, 0)
  } catch {
    return null // the process has ended
  }
}

/** '': it is not there. */
function readIfThere(path: string): string {
  try {
    return readFileSync(path, 'latin1')
  } catch {
    return ''
  }
}
