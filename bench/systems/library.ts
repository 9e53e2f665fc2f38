import { type ChildProcess, fork } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { eventually, nodeArguments } from '../../test/child.ts'
import { removeFolder, temporaryFolder, watchProcess } from '../../test/leftovers.ts'
import { freePorts } from '../../test/ports.ts'
import { ask } from '../load/load.ts'
import { commit } from '../machine.ts'
import { type Embedded, NODE_INDEXES } from './system.ts'

const PROGRAM = join(import.meta.dirname, 'library-node.js')

/** Five programs with a node of examples/key-value each. They run without any flag of Node.js. */
export class Library implements Embedded {
  readonly name = 'votelab/raft'
  readonly version = commit('.')
  readonly programs: readonly ChildProcess[]
  readonly #folder = temporaryFolder('bench-library-')

  private constructor(ports: readonly number[]) {
    const addresses = ports.map((port) => `127.0.0.1:${port}`)
    this.programs = NODE_INDEXES.map((at) => {
      const words = [String(at + 1), join(this.#folder, `n${at}`), ...addresses]
      return watchProcess(fork(PROGRAM, words, { execArgv: nodeArguments }))
    })
  }

  static async start(): Promise<Library> {
    const system = new Library(await freePorts(NODE_INDEXES.length))
    await system.leader()
    return system
  }

  pids(): readonly number[] {
    return this.programs.flatMap(({ pid }) => pid ?? [])
  }

  /** Waits until all nodes follow one leader. */
  async leader(): Promise<number> {
    let ids: (number | null)[] = []
    await eventually('five nodes follow one leader', async () => {
      ids = await Promise.all(this.programs.map((each) => ask<number | null>(each, 'leader?')))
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
