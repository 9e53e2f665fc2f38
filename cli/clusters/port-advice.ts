import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { isInUse } from '../../common/disk/in-use.ts'
import { findStart, PROBE_TIMEOUT_MS, whereItRuns } from '../processes/control.ts'
import { type Cluster, clusters, gatewayPort, portsOf, usualPorts } from './clusters.ts'
import { readPortMap } from './port-map.ts'
import { listenError } from './ports.ts'

/** A start that cannot have its ports. */
interface Refusal {
  readonly data: string
  readonly host: string
  /** The clusters that were to be started. */
  readonly names: readonly string[]
  readonly isReserved: boolean
}

const RESERVED =
  'Windows reserves ports for WSL 2 and Hyper-V ("netsh interface ipv4 show excludedportrange protocol=tcp" lists them), and Linux those below 1024.'
const IN_USE =
  'Stop the program that uses these ports. If the containers of these clusters use them: docker compose --profile sixth stop.'
/** A suggested port is a base plus the last four digits of the usual one. All are below the ports of outgoing connections. */
const BASES = Array.from({ length: 47 }, (_, at) => 20_000 + 100 * at)

/** Says who has the ports. Unless that is a supervisor with the same data, it ends with a `ports.json` that avoids them. */
export async function portAdvice({ data, host, names, isReserved }: Refusal): Promise<string> {
  const supervisors = await Promise.all(Object.values(clusters(data)).map(supervisorOf))
  const own = supervisors.filter(({ isOwn }) => isOwn).map(({ cluster }) => cluster)
  if (own.some(({ control }) => names.includes(control.cluster))) {
    return 'These clusters run already, in another terminal: Ctrl-C there stops them.'
  }
  const other = supervisors.find(({ isOwn, where }) => !isOwn && where !== '')
  const inUse = other ? `A cluster with other data runs. ${other.where}` : IN_USE
  const why = isReserved ? RESERVED : inUse
  const ownPorts = own.flatMap(portsOf)
  if (own.some(({ control }) => control.cluster === 'raft')) ownPorts.push(gatewayPort(data))
  // The music cluster has stored the address of a node that joined it.
  const joined = clusters(data)['raft']?.members.find(({ env }) => env['JOIN'])?.ports['peers']
  // Another supervisor will also want the ports of its nodes that do not run now.
  const canStay = async (port: number) =>
    ownPorts.includes(port) ||
    ((other === undefined || port === joined) && (await areFree([port], host)))
  const ports = await freePortMap(data, host, canStay)
  if (ports === null) return why
  const first = existsSync(data) ? '' : `create the folder ${data} and `
  return `${why}\nTo use other ports, ${first}save this as ${join(data, 'ports.json')}:\n${JSON.stringify(ports)}`
}

async function supervisorOf(cluster: Cluster) {
  const { control, members } = cluster
  try {
    const found = await findStart(control, PROBE_TIMEOUT_MS)
    return { cluster, isOwn: Boolean(found?.nodes), where: whereItRuns(control, found) }
  } catch {
    // It is another program, or a supervisor that Ctrl-Z has suspended.
    const locks = members.map(({ name }) => isInUse(join(control.dataFolder, name)))
    return { cluster, isOwn: (await Promise.all(locks)).includes(true), where: '' }
  }
}

/** The present port map, with a free port for each that cannot stay. Null: none was found. */
async function freePortMap(
  data: string,
  host: string,
  canStay: (port: number) => Promise<boolean>,
): Promise<Record<number, number> | null> {
  const present = readPortMap(data)
  const staying: (readonly [usual: number, port: number])[] = []
  const moving: number[] = []
  const isTaken = (port: number) => staying.some(([, each]) => each === port)
  for (const usual of usualPorts()) {
    const port = present(usual)
    if (!isTaken(port) && (await canStay(port))) staying.push([usual, port])
    else moving.push(usual)
  }
  for (const base of BASES) {
    const moved = moving.map((usual) => [usual, base + (usual % 10_000)] as const)
    const ports = moved.map(([, port]) => port)
    if (ports.some(isTaken) || !(await areFree(ports, host))) continue
    return Object.fromEntries([...staying, ...moved].filter(([usual, port]) => usual !== port))
  }
  return null
}

/** The supervisor itself listens on loopback, wherever the nodes do. */
async function areFree(ports: readonly number[], host: string): Promise<boolean> {
  for (const address of new Set([host, '127.0.0.1'])) {
    for (const port of ports) if ((await listenError(port, address)) !== null) return false
  }
  return true
}
