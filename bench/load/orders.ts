import { setTimeout as sleep } from 'node:timers/promises'
import { encodeIntoCompressedBase64 } from 'hdr-histogram-js'
import { FIRST, type LoadClient, type Operation } from './client.ts'
import { type Counts, closedLoop, type Length } from './closed-loop.ts'

export interface Order {
  readonly operation: Operation
  /** The indexes of the nodes that are called round-robin. */
  readonly nodes: readonly number[]
  /** How many calls this process keeps in flight. */
  readonly slots: number
  readonly length: Length
  /** The calls are named `LABEL-FIRST`, and then always `step` further. */
  readonly label: string
  readonly first: number
  readonly step: number
  /** If given, the calls take turns with this many names, which are the same in all orders. */
  readonly names: number | undefined
}

export interface Report extends Omit<Counts, 'latencies'> {
  /** The CPU time of this process for all calls that were answered. */
  readonly cpuMicros: number
  /** In microseconds: a histogram, encoded in base 64, or one number for each call. */
  readonly latencies: string | readonly number[]
}

const hooks = { now: () => performance.now(), sleep }

/**
 * Makes the calls that the parent process asks for. It runs one order after the other, so that connections stay open
 * and code stays compiled. This process ends with its parent.
 */
export function serveOrders(client: LoadClient): void {
  process.on('message', (order: Order | string) => {
    if (typeof order === 'string') return
    carryOut(client, order).then(
      (report) => process.send?.(report),
      (error: unknown) => {
        console.error(error)
        process.exit(1)
      },
    )
  })
  process.once('disconnect', () => process.exit())
}

async function carryOut(client: LoadClient, order: Order): Promise<Report> {
  const { operation, nodes, slots, length, label, step, names } = order
  let next = order.first
  const call = (slot: number) => {
    const at = next
    next += step
    const name = names === undefined ? `${label}-${at}` : `${FIRST}-${at % names}`
    return client.call(operation, nodes[at % nodes.length] ?? 0, slot, name)
  }
  const before = process.cpuUsage()
  const { latencies, ...counts } = await closedLoop(call, slots, length, hooks)
  const { user, system } = process.cpuUsage(before)
  return { ...counts, cpuMicros: user + system, latencies: encodeIntoCompressedBase64(latencies) }
}
