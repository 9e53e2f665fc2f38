import { isIPv4, isIPv6 } from 'node:net'
import { finalError, type RaftError } from './error.ts'

export interface RaftOptions<M> {
  /** This node: one of the keys of `peers`. */
  readonly id: number
  /** The `host:port` of every node, by its id. A new cluster begins with these members. */
  readonly peers: Readonly<Record<number, string>>
  /** A directory for this node alone. It is made if it is missing. */
  readonly dataDir: string
  readonly machine: M
  /** This node begins no cluster, but waits for a leader to call it. It counts only while `dataDir` is empty. */
  readonly join?: boolean | undefined
  /** Mutual TLS. The files hold PEM, and the certificate has the name `raft-node<id>`. New files are used without a restart. */
  readonly tls?:
    | { readonly certFile: string; readonly keyFile: string; readonly caFile: string }
    | undefined
  /** The address to listen on. Without `tls`, a node needs it to listen on anything but loopback. */
  readonly host?: string | undefined
  /** Is told of elections, snapshots and trouble. Without it, only danger to the data is told, by `process.emitWarning`. */
  readonly log?: ((level: 'info' | 'warn' | 'error', message: string) => void) | undefined
}

const NAMES = ['id', 'peers', 'dataDir', 'machine', 'join', 'tls', 'host', 'log']
const MAX_ID = 2 ** 31 - 1
const ADDRESS = /^(?:\[([0-9A-Fa-f:.]+)\]|([0-9A-Za-z._-]{1,253})):(\d{1,5})$/

/** Checks all but the machine, and returns the members. Throws RaftError. */
export function checkOptions(options: RaftOptions<unknown>): { id: number; address: string }[] {
  const { id, peers, dataDir, join, tls, host, log }: Partial<typeof options> = options ?? {}
  const unknown = Object.keys(options ?? {}).find((name) => !NAMES.includes(name))
  if (unknown !== undefined) throw invalid(`There is no option "${unknown}"`)
  checkId(id)
  const members = Object.entries(peers ?? {}).map(([key, address]) => {
    const peer = String(Number(key)) === key ? Number(key) : key
    checkId(peer, 'A key of peers')
    splitAddress(address)
    return { id: peer, address }
  })
  if (!members.some((member) => member.id === id)) {
    throw invalid(`peers must be an object with the address of each node, also of node ${id}`)
  }
  if (new Set(members.map(({ address }) => address)).size < members.length) {
    throw invalid('Each node in peers needs an address of its own')
  }
  checkText('dataDir', dataDir)
  if (host !== undefined) checkText('host', host)
  if (tls !== undefined) {
    for (const name of ['certFile', 'keyFile', 'caFile'] as const)
      checkText(`tls.${name}`, tls?.[name])
  }
  if (join !== undefined && typeof join !== 'boolean') throw invalid('join must be true or false')
  if (log !== undefined && typeof log !== 'function') throw invalid('log must be a function')
  return members
}

export function checkId(id: unknown, name = 'id'): asserts id is number {
  if (typeof id === 'number' && Number.isInteger(id) && id >= 1 && id <= MAX_ID) return
  const found = typeof id === 'string' ? `"${id}"` : String(id)
  throw invalid(`${name} is ${found}, and must be a whole number from 1 to ${MAX_ID}`)
}

export function checkText(name: string, value: unknown): void {
  if (typeof value !== 'string' || value === '')
    throw invalid(`${name} must be a string that is not empty`)
}

/** Throws RaftError. */
export function splitAddress(address: unknown): { host: string; port: number } {
  const [, bracketed, plain, digits] = (typeof address === 'string' && ADDRESS.exec(address)) || []
  const port = Number(digits)
  if (port >= 1 && port <= 65_535) return { host: bracketed ?? plain ?? '', port }
  throw invalid(`The address "${String(address)}" must have the form host:port`)
}

/** Where a node listens. Throws RaftError if only loopback is allowed, and the others would not find it there. */
export function listenAddress({ id, peers, tls, host }: RaftOptions<unknown>): {
  host: string
  port: number
} {
  const own = splitAddress(peers[id])
  if (host !== undefined) return { ...own, host }
  const isLoopback = isIPv4(own.host)
    ? own.host.startsWith('127.')
    : /^(localhost|::1)$/i.test(own.host)
  if (isLoopback) return own
  if (tls !== undefined) return { ...own, host: isIPv6(own.host) ? '::' : '0.0.0.0' }
  throw invalid(
    `Without tls a node listens on loopback only, and ${peers[id]} is not there. Set tls, or set host if everybody who can reach that address may change the state`,
  )
}

function invalid(problem: string): RaftError {
  return finalError(`${problem}.`)
}
