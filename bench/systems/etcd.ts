import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { Child, eventually, type See } from '../../test/support/child.ts'
import { removeFolder, temporaryFolder } from '../../test/support/leftovers.ts'
import { freePorts } from '../../test/support/ports.ts'
import { nodeAt } from '../load/client.ts'
import { UnaryCalls } from '../load/unary-calls.ts'
import { etcdService } from './etcd-service.ts'
import { NODE_INDEXES, type RaftSystem, type Timers } from './system.ts'

/** etcd's own defaults. */
const DEFAULTS: Timers = { heartbeatMs: 100, electionMinMs: 900, electionMaxMs: 1900 }

/** Five etcd nodes on loopback with its own default, durable settings. */
export class Etcd implements RaftSystem {
  readonly name = 'etcd'
  readonly version = versionOfEtcd()
  readonly client = 'etcd'
  readonly loadProcesses = 1
  readonly addresses: readonly string[]
  readonly #folder = temporaryFolder('bench-etcd-')
  readonly #nodes: readonly Child[]
  readonly #asked

  private constructor(ports: readonly number[], { heartbeatMs, electionMinMs }: Timers) {
    const peers = NODE_INDEXES.map((at) => `http://127.0.0.1:${ports[2 * at]}`)
    this.addresses = NODE_INDEXES.map((at) => `127.0.0.1:${ports[2 * at + 1]}`)
    this.#asked = this.addresses.map((address) => new UnaryCalls(etcdService, address, 2000))
    // etcd counts ticks of one heartbeat interval. For a timeout of n ticks it draws from n to 2n - 1, and the first
    // one comes at any time within an interval. So with 500 ms it waits 400 to 900 ms.
    const electionMs = electionMinMs + heartbeatMs
    const members = peers.map((peer, at) => `n${at}=${peer}`).join(',')
    this.#nodes = NODE_INDEXES.map((at) => {
      const args = [
        ...['--name', `n${at}`, '--data-dir', join(this.#folder, `n${at}`)],
        ...['--listen-peer-urls', nodeAt(peers, at)],
        ...['--initial-advertise-peer-urls', nodeAt(peers, at)],
        ...['--listen-client-urls', `http://${this.addresses[at]}`],
        ...['--advertise-client-urls', `http://${this.addresses[at]}`],
        ...['--initial-cluster', members, '--initial-cluster-state', 'new'],
        ...['--heartbeat-interval', `${heartbeatMs}`, '--election-timeout', `${electionMs}`],
      ]
      const log = join(this.#folder, `n${at}.log`)
      return new Child(`n${at}`, { command: ['etcd', ...args], log }, {})
    })
  }

  /** Throws if no etcd is on the PATH, and says how to get one. */
  static async start(timers: Timers = DEFAULTS): Promise<Etcd> {
    const system = new Etcd(await freePorts(2 * NODE_INDEXES.length), timers)
    for (const at of NODE_INDEXES) system.launch(at)
    await system.leader()
    return system
  }

  launch(node: number): void {
    nodeAt(this.#nodes, node).start()
  }

  async kill(node: number): Promise<void> {
    await nodeAt(this.#nodes, node).end('SIGKILL')
  }

  pids(): readonly number[] {
    return this.#nodes.filter(({ running }) => running).map(({ pid }) => pid)
  }

  async leader(): Promise<number> {
    let leader = -1
    const agree = async () => {
      // Ids have 64 bits. As numbers they are rounded, but always in the same way, and they are only compared.
      const all = await Promise.all(this.#asked.map((node) => node.call('Status', {})))
      const followed = Number(all[0]?.['leader'])
      const memberOf = (header: unknown) => Number((header as { memberId: number }).memberId)
      leader = all.findIndex(({ header }) => memberOf(header) === followed)
      return leader !== -1 && all.every((each) => Number(each['leader']) === followed)
    }
    const settled = (see: See) => agree().catch((error) => !see(error))
    await eventually('five etcd nodes follow one leader', settled, 120_000)
    return leader
  }

  async stop(): Promise<void> {
    for (const node of this.#asked) node.close()
    await Promise.all(NODE_INDEXES.map((at) => this.kill(at)))
    removeFolder(this.#folder)
  }
}

function versionOfEtcd(): string {
  try {
    const said = execFileSync('etcd', ['--version'], { encoding: 'utf8', stdio: 'pipe' })
    return /etcd Version: (\S+)/.exec(said)?.[1] ?? 'unknown'
  } catch {
    throw new Error(
      'etcd is not on the PATH. On Debian or Ubuntu: apt-get install etcd-server; or put an etcd 3.4+ binary on the PATH.',
    )
  }
}
