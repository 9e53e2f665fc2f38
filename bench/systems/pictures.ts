import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { pictureService } from '../../picture-2pc/shell/wire.ts'
import { PictureCluster } from '../../picture-2pc/test/cluster.ts'
import { DEADLINE_MS, LIKED_NAME } from '../load/client.ts'
import { UnaryCalls } from '../load/unary-calls.ts'
import { commit } from '../machine.ts'
import { PICTURE, type PictureSystem, RECORDED } from './system.ts'

const UPLOADS_AT_A_TIME = 32

/** `recorded`: it records what happens. `before`: it is the build of another checkout. */
type Name = 'picture-2pc' | 'recorded' | 'before'

/** Our coordinator and three participants as they are shipped, as four processes. */
export class Pictures implements PictureSystem {
  readonly name: Name
  readonly version: string
  readonly client = 'picture-2pc'
  readonly loadProcesses = 1
  readonly addresses: readonly string[]
  readonly #cluster: PictureCluster
  readonly #participants
  /** The pictures that no run deletes. */
  #kept = 0

  private constructor(cluster: PictureCluster, name: Name, checkout: string) {
    this.#cluster = cluster
    this.name = name
    this.version = commit(checkout)
    this.addresses = [new URL(cluster.url).host]
    this.#participants = cluster.participantPorts.map(
      (port) => new UnaryCalls(pictureService, `127.0.0.1:${port}`),
    )
  }

  static async start(name: Name = 'picture-2pc', checkout = '.'): Promise<Pictures> {
    // The vote timeout is long, so that a busy machine gives slow figures and no aborts.
    const timeouts = { VOTE_TIMEOUT_MS: '20000', ACK_TIMEOUT_MS: '20000' }
    const env = { ...timeouts, ...(name === 'recorded' ? RECORDED : {}) }
    const cluster = await PictureCluster.start({ env, measured: checkout })
    return new Pictures(cluster, name, checkout)
  }

  pids(): readonly number[] {
    return this.#cluster.all.map(({ pid }) => pid)
  }

  async store(names: readonly string[]): Promise<void> {
    if (names.includes(LIKED_NAME)) this.#kept = 1
    await Promise.all(
      this.#participants.map((participant) => {
        const left = names.values() // all uploaders take from the same list
        const uploader = async () => {
          for (const filename of left) await participant.call('Upload', { filename, data: PICTURE })
        }
        return Promise.all(Array.from({ length: UPLOADS_AT_A_TIME }, uploader))
      }),
    )
  }

  /** A participant removes the file of a picture after it has answered. This time is measured, so it polls often. */
  async finished(): Promise<void> {
    const until = performance.now() + DEADLINE_MS
    for (const { name } of this.#cluster.participants) {
      while (readdirSync(join(this.#cluster.folder, name, 'pictures')).length > this.#kept) {
        if (performance.now() > until) throw new Error(`${name} keeps files of deleted pictures`)
        await sleep(2)
      }
    }
  }

  stop(): Promise<void> {
    for (const participant of this.#participants) participant.close()
    return this.#cluster.stop()
  }
}
