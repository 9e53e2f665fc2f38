import assert from 'node:assert/strict'
import { cp, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { OlderCopy } from '../../common/disk/storage-errors.ts'
import {
  type Inventory,
  isLocal,
  type RepairPlan,
  type Step,
} from '../../common/operator/maintenance.ts'
import type { RunningNode } from '../../common/process/lifecycle.ts'
import { createLogger } from '../../common/process/logger.ts'
import { eventually } from '../../test/support/child.ts'
import { removeFolder, temporaryFolder } from '../../test/support/leftovers.ts'
import { freePorts } from '../../test/support/ports.ts'
import { readCoordinatorConfig } from '../coordinator/config.ts'
import { openCoordinator } from '../coordinator/node.ts'
import { maintenance } from '../operator/maintenance.ts'
import { readParticipantConfig } from '../participant/config.ts'
import { openParticipant } from '../participant/node.ts'

export const NODES = ['http-node1', 'grpc-node1', 'grpc-node2', 'grpc-node3'] as const
const [COORDINATOR, ...PARTICIPANTS] = NODES
const MAX_ROUNDS = 20

/** A cluster in this process, with real disks and sockets, and an operator who uses the pictures' half on it. */
export class OperatedCluster {
  /** The losses that the repairs have announced. */
  readonly losses: string[] = []
  /** The nodes that have stopped because their disk is an older copy. */
  readonly refused = new Set<string>()
  readonly #folder = temporaryFolder('picture-2pc-')
  readonly #running = new Map<string, RunningNode>()
  readonly #stopping = new Map<string, Promise<void>>()
  /** The gRPC port of each node, and then the HTTP port. */
  readonly #ports: readonly number[]

  private constructor(ports: readonly number[]) {
    this.#ports = ports
  }

  static async start(): Promise<OperatedCluster> {
    const cluster = new OperatedCluster(await freePorts(NODES.length + 1))
    await cluster.start(...NODES)
    return cluster
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop(...NODES)
    removeFolder(this.#folder)
  }

  #addressOf(name: string): string {
    return `127.0.0.1:${this.#ports[(NODES as readonly string[]).indexOf(name)]}`
  }

  get url(): string {
    return `http://127.0.0.1:${this.#ports.at(-1)}`
  }

  diskOf(name: string): string {
    return join(this.#folder, name)
  }

  environmentOf(name: string): Record<string, string> {
    const list = (...names: string[]) => names.map((to) => `${to}=${this.#addressOf(to)}`).join()
    const [, port = ''] = this.#addressOf(name).split(':')
    const common = { NODE_NAME: name, HOST: '127.0.0.1', DATA_DIR: this.diskOf(name) }
    const peers = list(...PARTICIPANTS)
    if (name !== COORDINATOR) {
      return { ...common, PORT: port, PEERS: peers, COORDINATORS: list(COORDINATOR) }
    }
    const timeouts = { VOTE_TIMEOUT_MS: '30000', ACK_TIMEOUT_MS: '30000' }
    const ports = { PORT: String(this.#ports.at(-1)), GRPC_PORT: port }
    return { ...common, ...timeouts, ...ports, PARTICIPANTS: peers }
  }

  /** With `only`: as in the container of that node, where no other disk can be seen. */
  inventory(only?: string): Inventory {
    const nodes = NODES.map((name) => ({
      name,
      grpc: this.#addressOf(name),
      http: name === COORDINATOR ? this.url : null,
      env: (only ?? name) === name ? this.environmentOf(name) : null,
      exitCode: null,
    }))
    return { nodes, progress: () => undefined }
  }

  async start(...names: readonly string[]): Promise<void> {
    for (const node of names.filter((name) => !this.#running.has(name))) {
      await this.#stopping.get(node)
      const { log } = createLogger({ node, level: 'silent', format: 'json' })
      const env = this.environmentOf(node)
      const fatal = (error: unknown) => {
        if (!(error instanceof OlderCopy)) throw error
        void opening.then(() => this.stop(node)).then(() => this.refused.add(node))
      }
      const opening: Promise<RunningNode> =
        node === COORDINATOR
          ? openCoordinator(readCoordinatorConfig(env), log, fatal)
          : openParticipant(readParticipantConfig(env), log, fatal)
      this.#running.set(node, await opening)
    }
  }

  async stop(...names: readonly string[]): Promise<void> {
    for (const name of names) {
      const node = this.#running.get(name)
      if (node !== undefined) this.#stopping.set(name, node.close())
      this.#running.delete(name)
      await this.#stopping.get(name)
    }
  }

  async lose(...names: readonly string[]): Promise<void> {
    await this.stop(...names)
    for (const name of names) await rm(this.diskOf(name), { recursive: true })
  }

  /** Copies a disk while its node runs. The result puts the copy back. */
  async copy(name: string): Promise<() => Promise<void>> {
    const copy = `${this.diskOf(name)}.copy`
    const filter = (path: string) => !path.endsWith('.tmp')
    await cp(this.diskOf(name), copy, { recursive: true, filter })
    return async () => {
      await this.lose(name)
      await cp(copy, this.diskOf(name), { recursive: true })
    }
  }

  async request(path: string, init: RequestInit = {}): Promise<{ status: number; text: string }> {
    const headers = { ...init.headers, connection: 'close' }
    const response = await fetch(this.url + path, { ...init, headers })
    return { status: response.status, text: await response.text() }
  }

  /** Waits until a transaction can commit. */
  ready(): Promise<unknown> {
    return eventually('the coordinator is ready', async (see) => {
      const { status, text } = see(await this.request('/readyz'))
      return status === 200 && text.match(/"connected"/g)?.length === PARTICIPANTS.length
    })
  }

  async upload(
    name: string,
    query = '',
    bytes: string | Uint8Array<ArrayBuffer> = `bytes of ${name}`,
  ): Promise<void> {
    await this.ready()
    const body = new FormData()
    body.set('file', new Blob([bytes]), name)
    const { status, text } = await this.request(`/upload${query}`, { method: 'POST', body })
    assert.equal(status, 200, text)
  }

  /** Each picture, with the number of participants that hold it. */
  async holders(): Promise<Record<string, number>> {
    await this.ready()
    const list: Record<string, { nodes: string[] }> = JSON.parse((await this.request('/list')).text)
    return Object.fromEntries(Object.entries(list).map(([name, { nodes }]) => [name, nodes.length]))
  }

  plan(
    name: string,
    from: string | null = null,
    inventory = this.inventory(),
  ): Promise<RepairPlan> {
    const node = inventory.nodes.filter(isLocal).find((each) => each.name === name)
    assert(node !== undefined)
    return maintenance.planRepair(inventory, node, { from })
  }

  async repair(name: string, inventory = this.inventory()): Promise<void> {
    const first = await this.plan(name, null, inventory)
    await first.saveState?.()
    await this.stop(...first.stop)
    const plan = await this.plan(name, null, inventory)
    this.losses.push(...plan.losses)
    await plan.execute()
    await this.start(name)
  }

  /** Takes only the steps of the first fault until there is none. Returns the faults that led to a repair. */
  async heal(): Promise<readonly string[]> {
    const repaired: string[] = []
    for (let round = 0; round < MAX_ROUNDS; round += 1) {
      const findings = await maintenance.diagnose(this.inventory(), { verify: true })
      const fault = findings.find(({ severity }) => severity === 'fault')
      if (fault === undefined) return repaired
      if (fault.next.some((step) => step.do === 'repair')) {
        repaired.push(`${fault.code} ${fault.nodes.join()}`)
      }
      for (const step of fault.next) await this.#take(step)
    }
    assert.fail(`the steps do not lead to health: ${repaired.join('; ')}`)
  }

  #take(step: Step): Promise<void> {
    if (step.do === 'start') return this.start(...step.nodes)
    if (step.do === 'stop') return this.stop(...step.nodes)
    if (step.do === 'repair') return this.repair(step.node)
    assert.equal(step.do, 'wait')
    return sleep(1000)
  }
}
