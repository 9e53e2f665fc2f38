import { connect, createServer } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'

/** On Linux, a closed connection keeps its port for 60 s. This is a little longer. */
const WAIT_MS = 75_000

/** A process and its ports, by their purpose. */
export interface Listener {
  readonly name: string
  readonly ports: Readonly<Record<string, number>>
}

/** The system forbids a port, although no process uses it. */
export class ReservedPort extends Error {}

const IS_RESERVED = 'is reserved by the system (EACCES)'

/** Resolves when all these ports are free. The error names the first one that cannot be used, and counts the others. */
export async function portsFree(
  listeners: readonly Listener[],
  host: string,
  say: (line: string) => void,
): Promise<void> {
  const wanted = listeners.flatMap(({ name, ports }) =>
    Object.entries(ports).map(([what, port]) => ({ port, is: `port ${port} (${name} ${what})` })),
  )
  const refused = new AbortController()
  const problems = await Promise.all(
    wanted.map(async ({ port, is }) => {
      const problem = await problemOf(port, is, host, say, refused.signal)
      if (problem !== null) refused.abort()
      return problem
    }),
  )
  const found = problems.filter((problem) => problem !== null)
  if (found.length === 0) return
  const others = found.length === 1 ? '' : `, and ${found.length - 1} others cannot be used either`
  const message = `${found[0]}${others}`
  throw found[0]?.endsWith(IS_RESERVED) ? new ReservedPort(message) : new Error(message)
}

/**
 * Systems also give ports above 50,000 to outgoing connections. Such a connection keeps its port for up to a minute
 * after its end. This waits for that, and says so, unless another port has been `refused`.
 */
async function problemOf(
  port: number,
  is: string,
  host: string,
  say: (line: string) => void,
  refused: AbortSignal,
): Promise<string | null> {
  const began = Date.now()
  for (let attempt = 0; ; attempt += 1) {
    const error = await listenError(port, host)
    if (error === null) return null
    if (error.code === 'EACCES') return `${is} ${IS_RESERVED}`
    if (error.code !== 'EADDRINUSE') return `${is} cannot be used: ${error.message}`
    if (await answers(port, host)) return `${is} is in use by another process`
    if (Date.now() - began > WAIT_MS) return `${is} is held by a connection of another process`
    if (refused.aborted) return null
    if (attempt === 0) say(`${is} is held by a connection: waiting for its end, a minute at most`)
    await sleep(250)
  }
}

/** The error that a server gets on this port, or null if it can listen there. */
export function listenError(port: number, host: string): Promise<NodeJS.ErrnoException | null> {
  return new Promise((resolve) => {
    const server = createServer()
    server.once('error', resolve)
    server.listen(port, host, () => server.close(() => resolve(null)))
  })
}

/** Whether a server of this machine listens on any of these ports. */
export async function listens(listeners: readonly Listener[]): Promise<boolean> {
  const ports = listeners.flatMap(({ ports }) => Object.values(ports))
  return (await Promise.all(ports.map((port) => answers(port, '127.0.0.1')))).includes(true)
}

/** Whether a server listens on this port. */
export function answers(port: number, host: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(port, host === '0.0.0.0' ? '127.0.0.1' : host)
    const end = (answer: boolean) => {
      socket.destroy()
      resolve(answer)
    }
    socket.once('connect', () => end(true))
    socket.once('error', () => end(false))
    socket.setTimeout(1_000, () => end(false))
  })
}
