import { rename, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { RelayMesh } from '../../../test/proof/relay-mesh.ts'
import type { Tortured } from '../../../test/proof/torture/faults.ts'
import { type Child, eventually, type See } from '../../../test/support/child.ts'
import { mountDisk, type SmallDisk, whyNoDisks } from '../../../test/support/disk-mount.ts'
import type { Endpoint } from '../../client/endpoints.ts'
import { RaftCluster } from '../cluster.ts'

/** Two log segments, a spare one and snapshots, but small enough to be filled quickly. */
const DISK_MEGABYTES = 40
const ENVIRONMENT = {
  LOG_LEVEL: 'warn',
  HEARTBEAT_INTERVAL_MS: '150',
  ELECTION_TIMEOUT_MIN_MS: '600',
  ELECTION_TIMEOUT_MAX_MS: '1200',
  REQUEST_TIMEOUT_MS: '2500',
  // Snapshots are taken often, so that a node that was away gets one.
  SNAPSHOT_ENTRIES: '300',
}

/** Five members as real processes. Between any two there is a relay. Each has a small disk of its own, where one can be mounted. */
export class TortureNodes implements AsyncDisposable, Tortured {
  readonly cluster: RaftCluster
  readonly mesh: RelayMesh
  readonly disks = new Map<string, SmallDisk>()
  /** The id of the leader that last answered a client. */
  leader = 0

  private constructor(cluster: RaftCluster, mesh: RelayMesh) {
    this.cluster = cluster
    this.mesh = mesh
  }

  static async start(): Promise<TortureNodes> {
    const main = 'music-raft/test/torture/node-main.js'
    const cluster = await RaftCluster.create({ env: ENVIRONMENT, main, relayed: true })
    if (cluster.mesh === null) throw new Error('there are no relays')
    const all = new TortureNodes(cluster, cluster.mesh)
    const mountable = (await whyNoDisks()) === null
    try {
      for (const { child, dataDir } of cluster.nodes) {
        if (mountable) all.disks.set(child.name, await mountDisk(DISK_MEGABYTES))
        await all.slowDisk(child, 1)
        child.start({
          DATA_DIR: join(all.disks.get(child.name)?.path ?? dataDir, 'data'),
          DISK_ORDERS: all.#ordersOf(child),
        })
      }
      // A later fault may meet an idle node, so the start shows that it takes effect.
      for (const child of all.children) {
        await child.line(/the disk delays a write/)
        await all.slowDisk(child, 0)
      }
    } catch (error) {
      await all[Symbol.asyncDispose]()
      throw error
    }
    return all
  }

  get children(): readonly Child[] {
    return this.cluster.nodes.map(({ child }) => child)
  }

  get endpoints(): readonly Endpoint[] {
    return this.cluster.nodes.map(({ id, port }) => ({ id, address: `127.0.0.1:${port}` }))
  }

  important(): Child | undefined {
    return this.cluster.nodes.find(({ id }) => id === this.leader)?.child
  }

  async slowDisk(child: Child, delayMs: number): Promise<void> {
    const path = this.#ordersOf(child)
    await writeFile(`${path}.new`, String(delayMs))
    await rename(`${path}.new`, path)
  }

  async serving(child: Child): Promise<void> {
    const node = this.cluster.nodes.find((each) => each.child === child)
    const answers = async (see: See) => !child.running || see(await node?.statusOrNull()) !== null
    await eventually(`${child.name} answers`, answers)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.cluster.stop()
    for (const disk of this.disks.values()) await disk[Symbol.asyncDispose]()
  }

  #ordersOf({ name }: Child): string {
    return join(this.cluster.folder, `${name}.disk`)
  }
}
