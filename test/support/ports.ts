import { randomInt } from 'node:crypto'
import { createSocket } from 'node:dgram'
import { createServer } from 'node:net'

/** A refused `start` suggests ports with the last two digits of the usual ones. A test that follows it has no lock on them. */
const MAY_BE_SUGGESTED = /(01|5[1-6]|6[0-3]|8[0-6])$/

/**
 * A free TCP port. It is below 32768, because the kernel uses the ports above for outgoing connections: a server that restarts
 * could find its port taken. It is above the ports of `npm start`, which a test uses too. No other test process gets the
 * same port while this process runs.
 */
export async function freePort(): Promise<number> {
  for (let attempt = 0; attempt < 1000; attempt++) {
    const port = randomInt(19_000, 32_000)
    if (MAY_BE_SUGGESTED.test(String(port))) continue
    if ((await take(port)) && (await isFree(port))) return port
  }
  throw new Error('no free port found in 1000 attempts')
}

/** Several different free ports. */
export async function freePorts(count: number): Promise<readonly number[]> {
  const ports: number[] = []
  while (ports.length < count) ports.push(await freePort())
  return ports
}

/**
 * False if a test process has taken it already. The lock is the UDP port with the same number: it holds for all users of the
 * machine, and ends with this process.
 */
export function take(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const lock = createSocket('udp4').unref()
    lock.once('error', () => lock.close(() => resolve(false)))
    lock.bind(port, '127.0.0.1', () => resolve(true))
  })
}

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer()
    server.once('error', () => resolve(false))
    server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)))
  })
}
