import { type ChildProcess, spawn } from 'node:child_process'
import { closeSync, copyFileSync, existsSync, openSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { inspect } from 'node:util'
import { nodeFlagsFor } from '../../cli/processes/node-flags.ts'
import { newEvidence } from './evidence.ts'
import { watchProcess } from './leftovers.ts'

/** The folder of the test build, to which this file belongs. */
const BUILD = join(import.meta.dirname, '../..')
/**
 * Options of Node.js for all processes: `NODE_ARGUMENTS="--cpu-prof --cpu-prof-dir=profiles" npm run bench -- raft`.
 */
export const nodeArguments = (process.env['NODE_ARGUMENTS'] ?? '')
  .split(' ')
  .filter((word) => word !== '')

/** How to start a process that is measured, and the file for its output. */
export interface Measured {
  readonly command: readonly [program: string, ...args: string[]]
  readonly log: string
}

/** A program of the production build of a checkout, which is measured as it is shipped. */
export function shipped(checkout: string, entry: string, log: string): Measured {
  const flags = [...flagsOf(checkout, entry), ...nodeArguments]
  return { command: [process.execPath, ...flags, join(checkout, 'dist', entry)], log }
}

/** The options that the compose file of a checkout gives to Node.js for this program. */
export function flagsOf(checkout: string, entry: string): readonly string[] {
  const half = entry.startsWith('music-raft') ? 'raft' : '2pc'
  const file = readFileSync(join(checkout, `docker-compose.${half}.yml`), 'utf8')
  const command = file.split('\n').find((line) => line.includes(`dist/${entry}]`)) ?? ''
  return command.match(/--[^,]+/g) ?? []
}

/** Resident memory of a process. It works on Linux only. */
export function residentBytesOf(pid: number): number {
  const status = readFileSync(`/proc/${pid}/status`, 'latin1')
  return Number(/^VmRSS:\s+(\d+) kB$/m.exec(status)?.[1]) * 1024
}

export interface Exit {
  readonly code: number | null
  readonly signal: NodeJS.Signals | null
}

/** A process that a test or a bench starts. It can be ended, and started again with the same environment. */
export class Child {
  readonly name: string
  /** All lines that it has printed since the first start. */
  readonly lines: string[] = []
  /** A file that it gets in place of /etc/resolv.conf; null: it gets the real one. Only root can do that. */
  resolvConf: string | null = null
  readonly #command: readonly string[]
  /** If given, its output goes to this file and not to `lines`, because reading it would take CPU time. */
  readonly #log: string | null
  readonly #env: Record<string, string>
  #process: ChildProcess | null = null
  /** How it ended, for each start. */
  readonly exits: Exit[] = []
  #exit: Promise<Exit> = Promise.resolve({ code: null, signal: null })
  readonly #watchers = new Set<(line: string) => void>()

  /** `main`: the path of a compiled program in the test build, or how to start a process that is measured. */
  constructor(name: string, main: string | Measured, env: Readonly<Record<string, string>>) {
    this.name = name
    const isTest = typeof main === 'string'
    this.#command = isTest
      ? [process.execPath, ...nodeFlagsFor(main), join(BUILD, main)]
      : main.command
    this.#log = isTest ? null : main.log
    this.#env = { ...env }
  }

  get environment(): Readonly<Record<string, string>> {
    return this.#env
  }

  /**
   * Starts the process. `env` changes its environment, also for later starts. `user` starts it as another user, which
   * only root can do.
   */
  start(
    env: Readonly<Record<string, string>> = {},
    user?: number,
    words: readonly string[] = [],
  ): void {
    if (this.running) throw new Error(`${this.name} runs already`)
    Object.assign(this.#env, env)
    const command = [...this.#command, ...words]
    const [program = '', ...args] =
      this.resolvConf === null ? command : withResolvConf(this.resolvConf, command)
    const output = this.#log === null ? 'pipe' : openSync(this.#log, 'a')
    const child = spawn(program, args, {
      env: { ...inherited(), ...SAME_CLOCK, ...this.#env },
      stdio: ['ignore', output, output],
      ...(user === undefined ? {} : { uid: user, gid: user }),
    })
    if (typeof output === 'number') closeSync(output)
    this.#process = watchProcess(child, this.name, this.#env)
    const kept = newEvidence(`${this.name}-${child.pid}-output.log`)
    for (const input of [child.stdout, child.stderr]) {
      if (input === null) continue
      createInterface({ input }).on('line', (line) => {
        this.lines.push(line)
        if (process.env['MUTATION_STORY'] !== undefined) console.log(`${this.name} | ${line}`)
        for (const watch of [...this.#watchers]) watch(line)
      })
    }
    this.#exit = new Promise((resolve) => {
      child.once('close', (code, signal) => {
        this.#process = null
        this.exits.push({ code, signal })
        if (kept !== null && this.#log !== null && existsSync(this.#log))
          copyFileSync(this.#log, kept)
        if (this.#log !== null && code !== 0 && signal !== 'SIGKILL') {
          const last = readFileSync(this.#log, 'utf8').trimEnd().split('\n').slice(-5)
          console.error(`${this.name} ended with ${code ?? signal}:\n${last.join('\n')}`)
        }
        resolve({ code, signal })
      })
    })
  }

  get running(): boolean {
    return this.#process !== null
  }

  get pid(): number {
    const pid = this.#process?.pid
    if (pid === undefined) throw new Error(`${this.name} does not run`)
    return pid
  }

  /** Resolves with its last exit. */
  get exit(): Promise<Exit> {
    return this.#exit
  }

  signal(signal: NodeJS.Signals): void {
    if (process.env['MUTATION_STORY'] !== undefined && this.running)
      console.log(`${this.name} | ${signal}`)
    // Windows has no such signal, and no paused process.
    if (signal !== 'SIGCONT' || process.platform !== 'win32') this.#process?.kill(signal)
  }

  /** Sends a signal and waits until the process has ended. */
  async end(signal: NodeJS.Signals = 'SIGTERM'): Promise<Exit> {
    this.signal(signal)
    return this.#exit
  }

  /** Resolves with the first line that matches, of those printed after `from` lines. */
  line(pattern: RegExp, { within = 60_000, from = 0 } = {}): Promise<string> {
    const known = this.lines.slice(from).find((line) => pattern.test(line))
    if (known !== undefined) return Promise.resolve(known)
    return new Promise((resolve, reject) => {
      const late = setTimeout(() => {
        this.#watchers.delete(watch)
        const last = this.lines.slice(-15).join('\n')
        reject(new Error(`${this.name} did not print ${pattern} within ${within} ms:\n${last}`))
      }, within)
      const watch = (line: string) => {
        if (!pattern.test(line)) return
        clearTimeout(late)
        this.#watchers.delete(watch)
        resolve(line)
      }
      this.#watchers.add(watch)
    })
  }

  /** Calls `action` at the first line that matches from now on, as it arrives. */
  onLine(pattern: RegExp, action: () => void): void {
    const watch = (line: string) => {
      if (!pattern.test(line)) return
      this.#watchers.delete(watch)
      action()
    }
    this.#watchers.add(watch)
  }
}

/** Runs the command in its own mount namespace. The process id stays the same, so that signals reach it. */
function withResolvConf(path: string, command: readonly string[]): string[] {
  const script = 'mount --bind "$0" /etc/resolv.conf && exec "$@"'
  return ['unshare', '--mount', 'sh', '-c', script, path, ...command]
}

/** Returns its argument, and notes it for the error of `eventually`. */
export type See = <T>(value: T) => T

/**
 * Polls `ask` until it returns true. Rejects after `within` milliseconds, with `what`, the condition, and the values that the
 * last attempt has passed through `see`: `eventually('all have voted', (see) => see(votes).length === 3)`.
 */
export async function eventually(
  what: string,
  ask: (see: See) => Promise<boolean> | boolean,
  within = 60_000,
): Promise<void> {
  const until = performance.now() + within
  let seen: unknown[] = []
  const see: See = (value) => {
    seen.push(value)
    return value
  }
  while (performance.now() < until) {
    seen = []
    if (await ask(see)) return
    await new Promise((resolve) => setTimeout(resolve, 50))
  }
  const last = seen.slice(-MAX_SHOWN).map(shown).join('\n') || 'false'
  throw new Error(`not within ${within} ms: ${what}\nIt asked: ${ask}\nIt last saw: ${last}`)
}

const MAX_SHOWN = 12
const MAX_CHARACTERS = 4000

/** Of a long list or text only the end is shown, because most are logs. */
function shown(value: unknown): string {
  if (Array.isArray(value) && value.length > MAX_SHOWN)
    return `${value.length} items, ending with ${shown(value.slice(-MAX_SHOWN))}`
  if (typeof value === 'string') return inspect(value.slice(-MAX_CHARACTERS))
  return inspect(value, { depth: 3, breakLength: 160, compact: true }).slice(0, 3 * MAX_CHARACTERS)
}

/** The variables that give a process the clock of a test under `faketime`. Unset ones stay unset: an empty one has a meaning. */
export const SAME_CLOCK = Object.fromEntries(
  Object.entries(process.env).filter(([name]) =>
    ['LD_PRELOAD', 'FAKETIME', 'FAKETIME_SHARED', 'NO_FAKE_STAT'].includes(name),
  ),
)

/** The variables that a process inherits: those that are needed to find and load programs, and those that inject a known bug. */
function inherited(): Record<string, string> {
  const names = ['PATH', 'NODE_OPTIONS', 'NODE_COMPILE_CACHE', 'MUTATION', 'MUTATION_WITNESS']
  return Object.fromEntries(names.map((name) => [name, process.env[name] ?? '']))
}
