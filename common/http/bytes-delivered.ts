import type { Socket } from 'node:net'
import { tcpHandleOf } from '../private-fields.ts'
import { readKernelQueues, SAMPLE_MS } from '../socket-queues.ts'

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
  const queuesOf = await readKernelQueues()
  for (const [socket, bytes] of written) {
    const queued = queuesOf(socket).send
    delivered.set(socket, Math.max(delivered.get(socket) ?? 0, bytes - queued))
  }
  nextSampleAt = performance.now() + SAMPLE_MS
}

/** How many bytes the kernel has taken, also those of a write that is not finished. */
function bytesInKernel(socket: Socket): number {
  const { bytesWritten = socket.bytesWritten, writeQueueSize = socket.writableLength } =
    tcpHandleOf(socket)
  return bytesWritten - writeQueueSize
}
