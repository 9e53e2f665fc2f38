import assert from 'node:assert/strict'
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import type { TestContext } from 'node:test'
import { eventually } from '../../../test/support/child.ts'
import { openLog, timeOfDay } from '../../../test/support/evidence.ts'
import { temporaryFolder } from '../../../test/support/leftovers.ts'
import { freePorts } from '../../../test/support/ports.ts'
import { type Machine, openRaft, type RaftNode, type RaftOptions } from '../../library/index.ts'
import type { Commands } from '../../library/machine/machine.ts'

/** Nodes of one machine in this process. They are closed when the test ends. */
export class Cluster<State, C extends Commands<State>, Row> {
  readonly folder = temporaryFolder('library-')
  readonly peers: Record<number, string>
  /** What the nodes have given to `log`: `2 warn …`. */
  readonly lines: string[] = []
  readonly #machine: Machine<State, C, Row>
  readonly #nodes = new Map<number, RaftNode<State, C>>()

  private constructor(machine: Machine<State, C, Row>, ports: readonly number[]) {
    this.#machine = machine
    this.peers = Object.fromEntries(ports.map((port, at) => [at + 1, `127.0.0.1:${port}`]))
  }

  /** No node is open yet. */
  static async plan<State, C extends Commands<State>, Row>(
    context: TestContext,
    machine: Machine<State, C, Row>,
    size: number,
  ): Promise<Cluster<State, C, Row>> {
    const cluster = new Cluster(machine, await freePorts(size))
    context.after(() => cluster.close())
    return cluster
  }

  static async start<State, C extends Commands<State>, Row>(
    context: TestContext,
    machine: Machine<State, C, Row>,
    size: number,
  ): Promise<Cluster<State, C, Row>> {
    const cluster = await Cluster.plan(context, machine, size)
    await cluster.openAll()
    return cluster
  }

  get ids(): number[] {
    return Object.keys(this.peers).map(Number)
  }

  get nodes(): RaftNode<State, C>[] {
    return [...this.#nodes.values()].filter((node) => node.status().role !== 'stopped')
  }

  node(id: number): RaftNode<State, C> {
    return this.#nodes.get(id) ?? assert.fail(`node ${id} was never opened`)
  }

  options(id: number): RaftOptions<Machine<State, C, Row>> {
    return { id, peers: this.peers, dataDir: join(this.folder, `${id}`), machine: this.#machine }
  }

  async open(id: number, changes: object = {}): Promise<RaftNode<State, C>> {
    const keep = openLog(`library-node${id}`)
    const log = (level: string, line: string) => {
      this.lines.push(`${id} ${level} ${line}`)
      keep(`${timeOfDay()} ${level} ${line}\n`)
    }
    this.#nodes.set(id, await openRaft({ ...this.options(id), log, ...changes }))
    return this.node(id)
  }

  /** Resolves when all are ready. */
  async openAll(changesOf: (id: number) => object = () => ({})): Promise<void> {
    await Promise.all(this.ids.map(async (id) => (await this.open(id, changesOf(id))).ready()))
  }

  linesWith(pattern: RegExp): string[] {
    return this.lines.filter((line) => pattern.test(line))
  }

  /** Resolves when `log` has got such a line. */
  logs(pattern: RegExp): Promise<void> {
    return eventually(`a line ${pattern}`, (see) => see(this.linesWith(pattern)).length > 0)
  }

  async wipe(id: number): Promise<void> {
    await this.node(id).close()
    await rm(this.options(id).dataDir, { recursive: true })
  }

  async leader(): Promise<RaftNode<State, C>> {
    const find = () => this.nodes.find((node) => node.status().role === 'leader')
    await eventually('a node leads', () => find() !== undefined)
    return find() ?? this.leader()
  }

  async follower(): Promise<RaftNode<State, C>> {
    const leader = await this.leader()
    return this.nodes.find((node) => node !== leader) ?? assert.fail('there is no follower')
  }

  async close(): Promise<void> {
    await Promise.all([...this.#nodes.values()].map((node) => node.close()))
  }
}
