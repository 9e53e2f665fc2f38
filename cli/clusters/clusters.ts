import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { SIXTH } from '../../common/sixth-node.ts'
import type { ControlAddress } from '../processes/control.ts'
import type { TlsSetup } from '../tls/tls-setup.ts'
import { type PortMap, readPortMap } from './port-map.ts'

/** One node of a cluster, as it runs on this machine without containers. */
export interface Member {
  readonly name: string
  /** Path of its compiled main, relative to the build folder. */
  readonly main: string
  /** The ports that it listens on, by their purpose. */
  readonly ports: Readonly<Record<string, number>>
  readonly env: Readonly<Record<string, string>>
  /** What people see on the page of the whole cluster. Only one node of each cluster has it. */
  readonly page?: string
}

export interface Cluster {
  readonly members: readonly Member[]
  /** The node that can join later. It is among the members while its folder exists. */
  readonly joiner?: Member
  /** The port where `start` accepts commands for these nodes. */
  readonly control: ControlAddress
}

export type Clusters = Readonly<Record<string, Cluster>>

/**
 * All clusters, by the names that `start` accepts. The ports are the same as in the compose files, unless the data
 * folder has a `ports.json`. `host` is where all nodes listen.
 */
export function clusters(
  dataFolder: string,
  tlsSetup: TlsSetup | null = null,
  host = '127.0.0.1',
): Clusters {
  const at = reachable(host)
  const web = tlsSetup === null ? 'HTTP' : 'HTTPS'
  const port = readPortMap(dataFolder)
  const protect = (member: Member): Member => {
    return { ...member, env: { ...member.env, ...tlsSetup?.env(member.name) } }
  }
  const hasSixth = dataFolder !== '' && existsSync(join(dataFolder, SIXTH.name))
  const ids = hasSixth ? [...RAFT_IDS, SIXTH.id] : RAFT_IDS
  const raftNode = (id: number) => protect(musicNode(id, ids, dataFolder, web, host, port))
  return {
    raft: {
      members: ids.map(raftNode),
      joiner: raftNode(SIXTH.id),
      control: { cluster: 'raft', port: port(15161), dataFolder },
    },
    '2pc': {
      members: picture2pc(dataFolder, web, at, port).map(protect),
      control: { cluster: '2pc', port: port(15162), dataFolder },
    },
  }
}

/** Where the supervisor serves the pages. Under Compose, nginx has this port. */
export function gatewayPort(dataFolder: string): number {
  return readPortMap(dataFolder)(RAFT_HTTP_PORT)
}

/** The host in the address of a node that listens at `host`. */
export function reachable(host: string): string {
  if (host === '0.0.0.0') return '127.0.0.1'
  if (host === '::') return '[::1]'
  return host.includes(':') ? `[${host}]` : host
}

/** The host in the address of a page. A page can go on with another node only under the name that PAGES has. */
export function siteOf(host: string): string {
  const at = reachable(host)
  return at === '127.0.0.1' || at === '[::1]' ? 'localhost' : at
}

const HTTP_PORT = 5001
const COORDINATOR_GRPC_PORT = 15160
const PARTICIPANT_PORTS = { 'grpc-node1': 50061, 'grpc-node2': 50062, 'grpc-node3': 50063 }

/** The protocol of the addresses of pages. */
type Web = 'HTTP' | 'HTTPS'

function picture2pc(dataFolder: string, web: Web, at: string, portFor: PortMap): readonly Member[] {
  const [http, grpc] = [portFor(HTTP_PORT), portFor(COORDINATOR_GRPC_PORT)]
  const participants = Object.entries(PARTICIPANT_PORTS).map(
    ([name, usual]) => [name, portFor(usual)] as const,
  )
  const addresses = participants.map(([name, port]) => `${name}=${at}:${port}`).join(',')
  const coordinator: Member = {
    name: 'http-node1',
    main: 'picture-2pc/coordinator/main.js',
    page: 'the pictures',
    ports: { [web]: http, gRPC: grpc },
    env: {
      NODE_NAME: 'http-node1',
      PORT: String(http),
      GRPC_PORT: String(grpc),
      PARTICIPANTS: addresses,
      DATA_DIR: join(dataFolder, 'http-node1'),
    },
  }
  return [
    coordinator,
    ...participants.map(([name, port]) => ({
      name,
      main: 'picture-2pc/participant/main.js',
      ports: { gRPC: port },
      env: {
        NODE_NAME: name,
        PORT: String(port),
        COORDINATORS: `http-node1=${at}:${grpc}`,
        PEERS: addresses,
        DATA_DIR: join(dataFolder, name),
      },
    })),
  ]
}

const RAFT_IDS = [1, 2, 3, 4, 5]
const RAFT_CLIENT_PORT = 50050
const RAFT_HTTP_PORT = 18080
const RAFT_PEER_PORT = 15150

/** Each port is one of these numbers plus the number of the node. `ids`: the nodes that have a page now. */
function musicNode(
  id: number,
  ids: readonly number[],
  dataFolder: string,
  web: Web,
  host: string,
  portFor: PortMap,
): Member {
  const [at, site] = [reachable(host), siteOf(host)]
  // PEERS is also the first configuration, so only the sixth node itself has its own address there.
  const peers = [...new Set([...RAFT_IDS, id])].map(
    (each) => `${each}=${at}:${portFor(RAFT_PEER_PORT + each)}`,
  )
  const scheme = web.toLowerCase()
  const pages = [...new Set([...ids, id])].map(
    (each) => `${each}=${scheme}://${site}:${portFor(RAFT_HTTP_PORT + each)}/`,
  )
  const name = `raft-node${id}`
  const [client, http] = [portFor(RAFT_CLIENT_PORT + id), portFor(RAFT_HTTP_PORT + id)]
  return {
    name,
    main: 'music-raft/server/main.js',
    ...(id === 1 ? { page: 'the music' } : {}),
    ports: { [web]: http, gRPC: client, peers: portFor(RAFT_PEER_PORT + id) },
    env: {
      NODE_ID: String(id),
      ...(id === SIXTH.id ? { JOIN: 'true' } : {}),
      PEERS: peers.join(','),
      PAGES: pages.join(','),
      PORT: String(client),
      HTTP_PORT: String(http),
      DATA_DIR: join(dataFolder, name),
    },
  }
}

/** The members of a cluster, and the node that can join it. */
export function possibleMembers({ members, joiner }: Cluster): readonly Member[] {
  return joiner === undefined || members.some(({ name }) => name === joiner.name)
    ? members
    : [...members, joiner]
}

/** Every port that a cluster may listen on, except that of the gateway. */
export function portsOf(cluster: Cluster): readonly number[] {
  const ofNodes = possibleMembers(cluster).flatMap(({ ports }) => Object.values(ports))
  return [cluster.control.port, ...ofNodes]
}

/** Every port that `ports.json` can move. */
export function usualPorts(): readonly number[] {
  return [...Object.values(clusters('')).flatMap(portsOf), gatewayPort('')]
}

/** The members of a cluster, also one that `start` runs although its folder is lost. `supervised`: what `start` lists. */
export function presentMembers(
  cluster: Cluster,
  supervised: readonly { readonly name: string }[] | null,
): readonly Member[] {
  const present = [...cluster.members, ...(supervised ?? [])].map(({ name }) => name)
  return possibleMembers(cluster).filter(({ name }) => present.includes(name))
}

/** The value of QUEUE_ENDPOINTS for these music nodes. */
export function endpointsOf(members: readonly Member[], host: string): string {
  return members.map(({ ports }) => `${reachable(host)}:${ports['gRPC']}`).join(',')
}

/** Where the other music nodes reach this one. */
export function peerAddressOf({ ports }: Member, host: string): string {
  return `${reachable(host)}:${ports['peers']}`
}
