import { randomInt } from 'node:crypto'
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

/** Has a file for each port that a test process of this machine has taken. */
const TAKEN = join(tmpdir(), 'test-ports')
const mine = new Set<string>()

process.once('exit', () => {
  for (const path of mine) rmSync(path, { force: true })
})

/**
 * A free TCP port. It is below 32768, because the kernel uses the ports above for outgoing connections: a server that restarts
 * could find its port taken. It is above the ports of `npm start`, which a test uses too. No other test process gets the
 * same port while this process runs.
 */
export async function freePort(): Promise<number> {
  mkdirSync(TAKEN, { recursive: true })
  for (let attempt = 0; attempt < 1000; attempt++) {
    const port = randomInt(19_000, 32_000)
    if (take(port) && (await isFree(port))) return port
  }
  throw new Error('no free port found in 1000 attempts')
}

/** Several different free ports. */
export async function freePorts(count: number): Promise<readonly number[]> {
  const ports: number[] = []
  while (ports.length < count) ports.push(await freePort())
  return ports
}

/** Whether no other test process that still runs has taken it. */
function take(port: number): boolean {
  const path = join(TAKEN, String(port))
  try {
    writeFileSync(path, String(process.pid), { flag: 'wx' })
  } catch {
    if (mine.has(path) || isAlive(readOwner(path))) return false
    writeFileSync(path, String(process.pid)) // left behind by a process that was killed
  }
  mine.add(path)
  return true
}

function readOwner(path: string): number {
  try {
    return Number(readFileSync(path, 'utf8'))
  } catch {
    return 0
  }
}

function isAlive(pid: number): boolean {
  if (pid <= 0) return true // being written
  try {
    process.kill(pid, 0)
    return true
  } catch {
    return false
  }
}

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer()
    server.once('error', () => resolve(false))
    server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)))
  })
}
