import { execFileSync } from 'node:child_process'
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { Child, eventually, type See } from '../../test/support/child.ts'
import { removeFolder, temporaryFolder } from '../../test/support/leftovers.ts'
import { freePorts } from '../../test/support/ports.ts'
import { assignFile } from '../load/photos.ts'
import type { System } from './system.ts'

const NODES = ['master', 'volume1', 'volume2', 'volume3']
/** For some seconds after its start, the master can refuse file ids although it has already assigned one. */
const MASTER_WARM_UP_MS = 20_000

/** A master and three volume servers of SeaweedFS on loopback. */
export class SeaweedFs implements System {
  readonly name = 'SeaweedFS'
  readonly version = versionOfWeed()
  readonly client = 'seaweedfs'
  readonly loadProcesses = 1
  readonly addresses: readonly [master: string]
  readonly #folder = temporaryFolder('bench-seaweedfs-')
  readonly #nodes: readonly Child[]

  private constructor(ports: readonly number[]) {
    this.addresses = [`127.0.0.1:${ports[0]}`]
    this.#nodes = NODES.map((name, at) => {
      const data = join(this.#folder, name)
      mkdirSync(data)
      const role =
        name === 'master'
          ? ['master', `-mdir=${data}`, '-peers=none', '-telemetry=false']
          : ['volume', `-dir=${data}`, `-master=${this.addresses[0]}.${ports[1]}`]
      const listen = ['-ip=127.0.0.1', `-port=${ports[2 * at]}`, `-port.grpc=${ports[2 * at + 1]}`]
      const command = ['weed', '-logtostderr', ...role, ...listen] as const
      return new Child(name, { command, log: `${data}.log` }, {})
    })
  }

  /** Throws if SeaweedFS is not on the PATH, and says how to get it. */
  static async start(): Promise<SeaweedFs> {
    const system = new SeaweedFs(await freePorts(2 * NODES.length))
    for (const node of system.#nodes) node.start()
    const isReady = (see: See) =>
      assignFile(system.addresses[0]).then(Boolean, (error) => !see(error))
    try {
      await eventually('SeaweedFS has a volume with three copies', isReady, 120_000)
      await sleep(MASTER_WARM_UP_MS)
    } catch (error) {
      await system.stop()
      throw error
    }
    return system
  }

  pids(): readonly number[] {
    return this.#nodes.map(({ pid }) => pid)
  }

  async stop(): Promise<void> {
    await Promise.all(this.#nodes.map((node) => node.end('SIGKILL')))
    removeFolder(this.#folder)
  }
}

function versionOfWeed(): string {
  try {
    const said = execFileSync('weed', ['version'], { encoding: 'utf8', stdio: 'pipe' })
    return /\d+\.\d+/.exec(said)?.[0] ?? 'unknown'
  } catch {
    throw new Error(
      'weed, the program of SeaweedFS, is not on the PATH. conda-forge has it in the package seaweedfs.',
    )
  }
}
