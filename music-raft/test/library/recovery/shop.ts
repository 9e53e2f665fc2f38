import assert from 'node:assert/strict'
import { createHash } from 'node:crypto'
import { cpSync, existsSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs'
import { join } from 'node:path'
import type { TestContext } from 'node:test'
import { eventually } from '../../../../test/support/child.ts'
import {
  defineMachine,
  type RaftError,
  type Recovered,
  type RecoverOptions,
  recoverBackup,
  restoreBackup,
} from '../../../library/index.ts'
import { Cluster } from '../cluster.ts'
import { SNAPSHOT_DUE } from './snapshot-due.ts'

interface Order {
  readonly id: number
  readonly total: number
  isPaid: boolean
}
interface Orders {
  nextId: number
  readonly byId: Map<number, Order>
}
type Row = Order | { nextId: number }

export interface Code {
  /** `order` allows higher prices, and adds a fee. */
  readonly isNew?: boolean
  /** `load` drops the orders with an odd id. */
  readonly drops?: boolean
  /** `load` keeps every order, but takes it for unpaid. */
  readonly forgetsPayments?: boolean
}

export const [OLD, WRONG, CORRECTED]: [Code, Code, Code] = [
  {},
  { isNew: true, drops: true },
  { isNew: true },
]

export function ordersOf({ isNew, drops, forgetsPayments }: Code) {
  return defineMachine({
    name: 'orders',
    initial: (): Orders => ({ nextId: 1, byId: new Map() }),
    commands: {
      order(orders, price: number) {
        if (price > (isNew ? 200 : 100)) throw new Error('too expensive')
        const order = { id: orders.nextId++, total: price + (isNew ? 5 : 0), isPaid: false }
        orders.byId.set(order.id, order)
        return order
      },
      pay({ byId }, id: number) {
        const order = byId.get(id)
        if (order === undefined) throw new Error('no such order')
        order.isPaid = true
      },
      fill: (_orders, _text: string) => undefined,
    },
    save: ({ nextId, byId }): Row[] => [{ nextId }, ...byId.values()],
    load(rows) {
      const orders: Orders = { nextId: 1, byId: new Map() }
      for (const row of rows) {
        if ('nextId' in row) orders.nextId = row.nextId
        else if (forgetsPayments) orders.byId.set(row.id, { ...row, isPaid: false })
        else if (!drops || row.id % 2 === 0) orders.byId.set(row.id, row)
      }
      return orders
    },
  })
}

/** After its own snapshot, a node keeps this many of its last log entries. */
export const TRAILING_ENTRIES = 1000

type OrdersMachine = ReturnType<typeof ordersOf>
type Options = Partial<RecoverOptions<OrdersMachine>>

/** A cluster of orders with generated ids, and the record of what it has acknowledged. */
export class Shop {
  readonly cluster: Cluster<Orders, OrdersMachine['commands'], Row>
  readonly acknowledged = new Map<number, Order>()
  readonly file: string

  private constructor(cluster: Shop['cluster']) {
    this.cluster = cluster
    this.file = join(cluster.folder, 'recovered.backup')
  }

  static async start(context: TestContext, size: number, code = OLD): Promise<Shop> {
    const shop = new Shop(await Cluster.start(context, ordersOf(code), size))
    await shop.sell()
    return shop
  }

  dir(id: number): string {
    return this.cluster.options(id).dataDir
  }

  /** The old code refuses some of these orders, and the new code takes them all. */
  async sell(): Promise<void> {
    const node = await this.cluster.leader()
    for (const price of [10, 150, 20, 160, 30, 40]) {
      const order = await node.write('order', price).catch((error: RaftError) => {
        assert.equal(error.code, 'COMMAND_THREW')
      })
      if (order === undefined) continue
      if (price < 30) await node.write('pay', order.id)
      this.acknowledged.set(order.id, { ...order, isPaid: price < 30 })
    }
  }

  /** Writes so many megabytes into the log. */
  async fill(megabytes: number): Promise<void> {
    const node = await this.cluster.leader()
    for (let left = megabytes; left > 0; left -= 1) await node.write('fill', 'x'.repeat(990_000))
  }

  /** Makes so many empty writes that the next snapshot keeps none of the earlier entries. */
  async fillTrailingEntries(): Promise<void> {
    const node = await this.cluster.leader()
    for (let left = TRAILING_ENTRIES; left > 0; left -= 1) await node.write('fill', '')
  }

  /** Lets every running node take a snapshot by itself, without a script. */
  async ownSnapshots(): Promise<void> {
    const leader = await this.cluster.leader()
    const { lastIndex } = leader.status()
    await leader.write('fill', SNAPSHOT_DUE)
    for (const node of this.cluster.nodes) {
      const hasSnapshot = () => node.status().snapshotIndex > lastIndex
      await eventually('the node has taken a snapshot', hasSnapshot)
    }
  }

  /** Closes all nodes when each has the whole log. */
  async stop(): Promise<void> {
    for (const node of this.cluster.nodes) await node.read(() => undefined)
    await this.cluster.close()
  }

  copy(id: number, name: string): string {
    const to = join(this.cluster.folder, name)
    cpSync(this.dir(id), to, { recursive: true })
    return to
  }

  open(code: Code): Promise<void> {
    return this.cluster.openAll(() => ({ machine: ordersOf(code) }))
  }

  /** The script of rule 2. */
  async takeSnapshots(code: Code, ids = this.cluster.ids): Promise<void> {
    const open = (id: number) => this.cluster.open(id, { machine: ordersOf(code) })
    await Promise.all(ids.map(async (id) => (await open(id)).close({ snapshot: true })))
  }

  /** Rule 2. Resolves with the copies of its steps 3 and 6. */
  async deploy(old: Code, code: Code, name = 'a'): Promise<{ before: string; deployed: string }> {
    await this.stop()
    const before = this.copy(1, `before-${name}`)
    await this.takeSnapshots(old)
    const deployed = this.copy(1, `deployed-${name}`)
    await this.open(code)
    return { before, deployed }
  }

  /** Also checks that the call changes no byte in any directory. */
  async recover(code: Code, options: Options = {}): Promise<Recovered> {
    const dataDirs = this.cluster.ids.map((id) => this.dir(id))
    const all = { dataDirs, machine: ordersOf(code), ...options }
    const given = [...all.dataDirs, ...(all.startFrom ? [all.startFrom] : [])]
    const isStopped = this.cluster.nodes.length === 0
    const before = isStopped && given.map(fingerprint)
    try {
      return await recoverBackup(this.file, all)
    } finally {
      assert.deepEqual(isStopped && given.map(fingerprint), before)
    }
  }

  /** The refusal names the directory, says why, gives a next step, and leaves no file. */
  async refuses(code: Code, options: Options, path: string, words: RegExp): Promise<void> {
    rmSync(this.file, { force: true })
    const error: RaftError = await this.recover(code, options).then(
      () => assert.fail('it has not refused'),
      (reason) => reason,
    )
    assert.deepEqual([error.code, error.final], ['NO_EFFECT', true], String(error))
    assert(error.message.startsWith(`No backup was written: ${path}: `), error.message)
    assert.match(error.message, words)
    assert.doesNotMatch(error.message, /from its peers|DATA_DIR|only throw/)
    assert(!existsSync(this.file))
  }

  async restore(code: Code, file = this.file): Promise<void> {
    await this.cluster.close()
    for (const id of this.cluster.ids) {
      rmSync(this.dir(id), { recursive: true, force: true })
      await restoreBackup(file, { ...this.cluster.options(id), machine: ordersOf(code) })
    }
    await this.open(code)
  }

  async check(expected = [...this.acknowledged.values()]): Promise<void> {
    for (const node of this.cluster.nodes)
      assert.deepEqual(await node.read(({ byId }) => structuredClone([...byId.values()])), expected)
  }
}

/** The name, time and content of everything in a directory. */
function fingerprint(directory: string): string[] {
  if (!existsSync(directory) || statSync(directory).isFile()) return []
  return readdirSync(directory, { recursive: true, encoding: 'utf8' }).map((name) => {
    const path = join(directory, name)
    const found = statSync(path)
    const hash = found.isFile() && createHash('sha1').update(readFileSync(path)).digest('hex')
    return `${name} ${found.mtimeMs} ${hash}`
  })
}
