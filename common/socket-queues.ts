import { readFile } from 'node:fs/promises'
import type { Socket } from 'node:net'

// The bytes of a TCP connection that wait in the kernel. Node.js does not tell them.

/** The kernel's table can be large, so it should not be read more often than this. */
export const SAMPLE_MS = 500

interface Queues {
  /** The bytes that the peer has not acknowledged yet. */
  readonly send: number
  /** The bytes that have arrived, and that this process has not read yet. */
  readonly receive: number
}

const EMPTY: Queues = { send: 0, receive: 0 }
/** The local port, the remote port and the two queues of an established connection, in hexadecimal (proc_net(5)). */
const CONNECTION = /:(\w{4}) \w+:(\w{4}) 01 (?!0{8}:0{8})(\w{8}):(\w{8})/g

/** Reads the kernel's queues of all connections. Only Linux lists them: elsewhere they seem empty. */
export async function readKernelQueues(): Promise<(socket: Socket) => Queues> {
  const tables = await Promise.all(
    ['tcp', 'tcp6'].map((name) => readFile(`/proc/net/${name}`, 'latin1').catch(() => '')),
  )
  const queues = new Map<string, Queues>()
  for (const [, ...fields] of tables.join('').matchAll(CONNECTION)) {
    const [local, remote, send = 0, receive = 0] = fields.map((field) => Number.parseInt(field, 16))
    queues.set(`${local} ${remote}`, { send, receive })
  }
  return ({ localPort, remotePort }) => queues.get(`${localPort} ${remotePort}`) ?? EMPTY
}

let lastSample: (socket: Socket) => Queues = () => EMPTY
let nextSampleAt = 0

/**
 * The receive queue in the last sample. It asks for a new sample and does not wait for it, because a disk that hangs can
 * block the thread pool.
 */
export function bytesUnread(socket: Socket): number {
  if (performance.now() >= nextSampleAt) {
    nextSampleAt = Number.POSITIVE_INFINITY
    void readKernelQueues().then((sample) => {
      lastSample = sample
      nextSampleAt = performance.now() + SAMPLE_MS
    })
  }
  return lastSample(socket).receive
}
