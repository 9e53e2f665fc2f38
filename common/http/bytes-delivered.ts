import { readFile } from 'node:fs/promises'
import type { Socket } from 'node:net'

/** The kernel's table can be large, so it is not read more often than this. */
const SAMPLE_MS = 500

/** What Node.js keeps about a connection, and does not document. With TLS, `_parent` is the TCP connection. */
interface Handle {
  readonly _parent?: Handle
  readonly bytesWritten?: number
  readonly writeQueueSize?: number
}

const delivered = new WeakMap<Socket, number>()
const asked = new Set<Socket>()
let nextSampleAt = 0

/**
 * How many bytes the peer of a connection had acknowledged a moment ago. Null: not known yet, ask again.
 *
 * Finished writes do not tell that. Linux buffers up to 4 MiB for a connection, and takes more only when a third of it is
 * free. So a client that reads 16 KiB a second would seem to stand still for over a minute. Where the kernel does not
 * list its send queues, their bytes count as delivered.
 */
export function bytesDelivered(socket: Socket): number | null {
  asked.add(socket)
  if (performance.now() >= nextSampleAt) void sample()
  return delivered.get(socket) ?? null
}

async function sample(): Promise<void> {
  nextSampleAt = Number.POSITIVE_INFINITY
  await Promise.resolve() // the other connections are asked about in the same turn
  // These come first. If more is written while the table is read, the result is too low and never too high.
  const written = [...asked].map((socket) => [socket, bytesInKernel(socket)] as const)
  asked.clear()
  const queues = await sendQueues()
  for (const [socket, bytes] of written) {
    const queued = queues.get(`${socket.localPort} ${socket.remotePort}`) ?? 0
    delivered.set(socket, Math.max(delivered.get(socket) ?? 0, bytes - queued))
  }
  nextSampleAt = performance.now() + SAMPLE_MS
}

/** How many bytes the kernel has taken, also those of a write that is not finished. */
function bytesInKernel(socket: Socket): number {
  const { _handle: handle } = socket as { _handle?: Handle | null }
  const { bytesWritten = socket.bytesWritten, writeQueueSize = socket.writableLength } =
    handle?._parent ?? handle ?? {}
  return bytesWritten - writeQueueSize
}

/** The local port, the remote port and the send queue of an established connection, in hexadecimal (proc_net(5)). */
const CONNECTION = /:(\w{4}) \w+:(\w{4}) 01 (?!0{8})(\w{8}):/g

/** The bytes that are not acknowledged yet, by the two ports of their connection. */
async function sendQueues(): Promise<ReadonlyMap<string, number>> {
  const tables = await Promise.all(
    ['tcp', 'tcp6'].map((name) => readFile(`/proc/net/${name}`, 'latin1').catch(() => '')),
  )
  const queues = new Map<string, number>()
  for (const [, ...fields] of tables.join('').matchAll(CONNECTION)) {
    const [local, remote, queued = 0] = fields.map((field) => Number.parseInt(field, 16))
    queues.set(`${local} ${remote}`, queued)
  }
  return queues
}
