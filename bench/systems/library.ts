import { type ChildProcess, execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { eventually, nodeArguments } from '../../test/support/child.ts'
import { removeFolder, temporaryFolder, watchProcess } from '../../test/support/leftovers.ts'
import { freePorts } from '../../test/support/ports.ts'
import { ask } from '../load/load.ts'
import { commit } from '../machine.ts'
import { type Embedded, NODE_INDEXES } from './system.ts'

const ROOT = join(import.meta.dirname, '../../..')

/** A program with a node of a Raft library. Its further arguments are its id, its data directory, and all addresses. */
export interface Program {
  readonly name: string
  readonly version: string
  readonly command: readonly [string, ...string[]]
}

/** examples/key-value, without any flag of Node.js. `watched`: it answers `stalls?` (library-node.ts). */
export function ourProgram(mode: 'plain' | 'watched' = 'plain', checkout = ROOT): Program {
  const main = join(import.meta.dirname, 'library-node.js')
  return {
    name: 'votelab/raft',
    version: commit(checkout),
    command: [process.execPath, ...nodeArguments, main, checkout, mode],
  }
}

/** Builds the program. The first time, that downloads Go and the library. */
export function hashicorpProgram(): Program {
  const folder = join(ROOT, 'node_modules/.cache/bench-hashicorp')
  const words = [join(ROOT, 'bench/systems/hashicorp/build.sh'), folder]
  const version = execFileSync('bash', words, { encoding: 'utf8' }).trim()
  return { name: 'hashicorp/raft', version, command: [join(folder, 'node')] }
}

/** Programs with one node each, which form a cluster. */
export class Library implements Embedded {
  readonly name: string
  readonly version: string
  readonly programs: readonly ChildProcess[]
  readonly #folder = temporaryFolder('bench-library-')

  private constructor(
    { name, version, command: [file, ...first] }: Program,
    ports: readonly number[],
  ) {
    this.name = name
    this.version = version
    const addresses = ports.map((port) => `127.0.0.1:${port}`)
    this.programs = ports.map((_, at) => {
      const words = [...first, String(at + 1), join(this.#folder, `n${at}`), ...addresses]
      return watchProcess(spawn(file, words, { stdio: ['ignore', 'inherit', 'inherit', 'ipc'] }))
    })
  }

  static async start(program: Program, size = NODE_INDEXES.length): Promise<Library> {
    const system = new Library(program, await freePorts(size))
    await system.leader()
    return system
  }

  pids(): readonly number[] {
    return this.programs.flatMap(({ pid }) => pid ?? [])
  }

  /** Waits until all nodes follow one leader, which has committed an entry. */
  async leader(): Promise<number> {
    let ids: (number | null)[] = []
    await eventually('all nodes follow one leader', async (see) => {
      ids = see(await Promise.all(this.programs.map((each) => ask<number | null>(each, 'leader?'))))
      return ids.every((id) => id !== null && id === ids[0])
    })
    return Number(ids[0]) - 1
  }

  async stop(): Promise<void> {
    const running = this.programs.filter(({ connected }) => connected)
    for (const program of running) program.disconnect()
    await Promise.all(running.map((program) => once(program, 'exit')))
    removeFolder(this.#folder)
  }
}
