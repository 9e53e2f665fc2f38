// The address that outlives every node. It belongs to the supervisor of `start`, which passes requests on to its nodes.
// Rights belong to a listener: the teacher's is on loopback, and with `--room` the guests have one of their own.
import { isIPv6 } from 'node:net'
import { networkInterfaces } from 'node:os'
import { generate } from 'lean-qr'
import { toSvgDataURL } from 'lean-qr/extras/svg'
import { freeSpace } from '../../common/disk/free-space.ts'
import { messageOf } from '../../common/errors.ts'
import { startHttpServer } from '../../common/http/server.ts'
import { createLogger, type Logger } from '../../common/process/logger.ts'
import { configureTls, ownCertificates } from '../../common/tls/own.ts'
import { type Member, reachable } from '../clusters/clusters.ts'
import { answers } from '../clusters/ports.ts'
import type { NodeProcess } from '../processes/node-process.ts'
import { GuestLimits, MAX_CONNECTIONS } from './guest-limits.ts'
import { guestRights } from './guests.ts'
import { Half, type HalfName } from './half.ts'
import { type Halves, listener } from './listener.ts'
import { roomWarning } from './room-address.ts'
import { teacherRights } from './teacher.ts'
import { Upstream } from './upstream.ts'

export interface GatewayOptions {
  readonly port: number
  /** The address of the room. Null: there is none. */
  readonly room: string | null
  /** The data folder of the nodes. */
  readonly data: string
}

/** A node, with all variables that it gets, and its process. */
export interface Served {
  readonly member: Member
  readonly process: NodeProcess
}

export interface Gateway {
  /** The addresses of the listeners, without a slash at the end. Null: there is none. */
  readonly teacher: string | null
  readonly room: string | null
  /** What the teacher must know about the address of the room now. Null: nothing. */
  warning(): string | null
  close(): Promise<void>
}

/** An upload may take as long as at the coordinator. */
const LIMITS = { maxConnections: MAX_CONNECTIONS, requestTimeout: 300_000 }
const LOOPBACK = '127.0.0.1'

/** `host`: where the nodes listen. If the teacher's listener cannot be opened, this says so and goes on. */
export async function openGateway(
  { port, room, data }: GatewayOptions,
  nodes: readonly Served[],
  host: string,
  say: (line: string) => void,
): Promise<Gateway> {
  const destination = { write: (line: string) => say(`gateway: ${line.trimEnd()}`) }
  const { log } = createLogger({ node: 'gateway', level: 'warn', format: 'pretty', destination })
  const env = nodes[0]?.member.env ?? {}
  try {
    configureTls(env)
  } catch {
    // The nodes have the same settings. They say what is wrong with them, and end.
    return { teacher: null, room: null, warning: () => null, close: async () => undefined }
  }
  const endWatch = ownCertificates()?.watch(log)
  const halves = halvesOf(nodes, reachable(host).replace(/^\[|\]$/g, ''))
  const guests = room === null ? null : await openRoom(halves, room, port, data, log)
  const address = `${ownCertificates() === null ? 'http' : 'https'}://localhost:${port}`
  const warning = (): string | null =>
    room && (roomWarning(room, networkInterfaces()) ?? guests?.warning() ?? null)
  const invited = guests && invitation(guests.address)
  const about = (): object => ({
    gateway: `${address}/`,
    room: invited && { ...invited, warning: warning() },
  })
  const rights = teacherRights({ halves, token: env['API_TOKEN'] || undefined, about })
  const teacher = await refuseTaken(port)
    .then(() =>
      startHttpServer({ ...LIMITS, host: LOOPBACK, port, log }, listener(halves, rights, log)),
    )
    .catch((error: unknown) => {
      say(`${messageOf(error)} So the pages are at the addresses of their nodes only.`)
      return null
    })
  return {
    teacher: teacher && address,
    room: guests?.address ?? null,
    warning,
    close: async () => {
      endWatch?.()
      for (const half of halves.values()) half.close()
      await Promise.all([teacher?.close(0), guests?.close(0)])
    },
  }
}

/** macOS and Windows would let this listen on loopback while another program listens on all addresses. */
async function refuseTaken(port: number): Promise<void> {
  if (await answers(port, LOOPBACK)) throw new Error(`Port ${port} is in use by another process.`)
}

/** Guests scan the address, so any port will do if the usual one is taken. */
async function openRoom(halves: Halves, host: string, port: number, data: string, log: Logger) {
  const limits = new GuestLimits(async () => (await freeSpace(data)).bytes)
  limits.warning() // so that the first look is done when the terminal asks
  const listen = (at: number) =>
    startHttpServer(
      { ...LIMITS, host, port: at, log, onConnection: (socket) => limits.connect(socket) },
      listener(halves, guestRights(halves, limits), log),
    )
  const server = await listen(port).catch(() => listen(0))
  return {
    address: `http://${isIPv6(host) ? `[${host}]` : host}:${server.port}`,
    warning: () => limits.warning(),
    close: server.close,
  }
}

/** For the teacher's page: the address of the room, and its QR code as an image. */
function invitation(address: string): object {
  return { address, code: toSvgDataURL(generate(address), { on: 'black', off: 'white' }) }
}

function halvesOf(nodes: readonly Served[], host: string): Halves {
  const idOf = ({ name, env }: Member) => (name.startsWith('raft-') && env['NODE_ID']) || name
  const halves = new Map<HalfName, Half>()
  for (const name of ['music', 'pictures'] as const) {
    const own = nodes.filter(({ member }) => member.name.startsWith('raft-') === (name === 'music'))
    const upstreams = own.flatMap(({ member, process }) => {
      const port = member.ports['HTTP'] ?? member.ports['HTTPS']
      return port === undefined ? [] : new Upstream(idOf(member), host, port, process)
    })
    const processes = new Map(own.map(({ member, process }) => [idOf(member), process]))
    if (own.length > 0) halves.set(name, new Half(name, upstreams, processes))
  }
  return halves
}
