import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { RelayMesh } from '../../../test/proof/relay-mesh.ts'
import type { Tortured } from '../../../test/proof/torture/faults.ts'
import { type Child, eventually, type See } from '../../../test/support/child.ts'
import { mountDisk, type SmallDisk, whyNoDisks } from '../../../test/support/disk-mount.ts'
import { PictureCluster } from '../cluster.ts'
import { MAINS, pictureClient } from '../crash-cluster.ts'

/** Enough for the log, its checkpoint and the pictures, but small enough to be filled quickly. */
const DISK_MEGABYTES = 48
const SETTINGS = { VOTE_TIMEOUT_MS: '2000', ACK_TIMEOUT_MS: '1000', LOG_LEVEL: 'warn' } as const

/**
 * A coordinator and three participants as real processes of the test build. Between any two there is a relay that
 * can fail. Each has a small disk of its own, where one can be mounted.
 */
export class TortureNodes implements AsyncDisposable, Tortured {
  readonly cluster: PictureCluster
  readonly mesh: RelayMesh
  readonly disks = new Map<string, SmallDisk>()

  private constructor(cluster: PictureCluster, mesh: RelayMesh) {
    this.cluster = cluster
    this.mesh = mesh
  }

  static async start(): Promise<TortureNodes> {
    const cluster = await PictureCluster.create({ ...MAINS, env: SETTINGS, relayed: true })
    if (cluster.mesh === null) throw new Error('there are no relays')
    const nodes = new TortureNodes(cluster, cluster.mesh)
    const mountable = (await whyNoDisks()) === null
    try {
      for (const child of cluster.all) {
        if (mountable) nodes.disks.set(child.name, await mountDisk(DISK_MEGABYTES))
        await mkdir(nodes.dataOf(child.name))
        child.start({
          DATA_DIR: nodes.dataOf(child.name),
          HISTORY_DIR: nodes.historyOf(child.name),
          ORDERS: nodes.#ordersOf(child),
        })
      }
      await cluster.ready()
      // A later fault may meet an idle node, so the start shows that its writes pass the injector.
      for (const child of cluster.all) await child.line(/^saved /)
    } catch (error) {
      await nodes[Symbol.asyncDispose]()
      throw error
    }
    return nodes
  }

  get children(): readonly Child[] {
    return this.cluster.all
  }

  important(): Child {
    return this.cluster.coordinator
  }

  dataOf(name: string): string {
    return join(this.disks.get(name)?.path ?? this.cluster.folder, `${name}.data`)
  }

  historyOf(name: string): string {
    return join(this.cluster.folder, `${name}.history`)
  }

  /** The test build waits before it writes to the log. The disk itself is as fast as before. */
  async slowDisk(child: Child, delayMs: number): Promise<void> {
    await writeFile(this.#ordersOf(child), delayMs === 0 ? '' : `slow ${delayMs}`)
    child.signal('SIGUSR2')
  }

  async serving(child: Child): Promise<void> {
    const isThere = async (see: See) =>
      !child.running || see(await this.#answers(child).catch((error) => !see(error)))
    await eventually(`${child.name} answers`, isThere)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.cluster.stop()
    for (const disk of this.disks.values()) await disk[Symbol.asyncDispose]()
  }

  async #answers(child: Child): Promise<boolean> {
    if (child === this.cluster.coordinator) return (await this.cluster.get('/livez')).status === 200
    const client = pictureClient(this.cluster, child.name)
    try {
      await client.unary('Status', {}, { deadlineMs: 1000 })
      return true
    } finally {
      client.close()
    }
  }

  #ordersOf({ name }: Child): string {
    return join(this.cluster.folder, `${name}.orders`)
  }
}
