import { join } from 'node:path'
import * as grpc from '@grpc/grpc-js'
import { service as health } from 'grpc-health-check'
import pino from 'pino'
import { loadService } from '../../common/rpc/proto.ts'
import { ownCertificates } from '../../common/tls/own.ts'
import { channelSecurity } from '../../common/tls/rpc.ts'
import type { AdminServiceDefinition } from '../../protos/types/admin/AdminService.ts'
import type { StatusReply__Output } from '../../protos/types/admin/StatusReply.ts'
import type { QueueList__Output } from '../../protos/types/queue/QueueList.ts'
import type { QueueResponse__Output } from '../../protos/types/queue/QueueResponse.ts'
import type { QueueServiceDefinition } from '../../protos/types/queue/QueueService.ts'
import { RelayMesh } from '../../test/proof/relay-mesh.ts'
import { Child, eventually, type Measured, shipped } from '../../test/support/child.ts'
import { removeFolder, temporaryFolder } from '../../test/support/leftovers.ts'
import { freePorts } from '../../test/support/ports.ts'

const queueService = loadService<QueueServiceDefinition>('queue.proto', 'queue.QueueService')
const adminService = loadService<AdminServiceDefinition>('admin.proto', 'admin.AdminService')
const silent = pino({ level: 'silent' })
const services = { queue: queueService.definition, admin: adminService.definition, health }

export interface ClusterOptions {
  readonly size?: number
  /** Added to every process's environment. */
  readonly env?: Readonly<Record<string, string>>
  /** A compiled main to run in place of the shipped one. */
  readonly main?: string
  /** Puts a relay on every way between two processes. */
  readonly relayed?: boolean
  /** Sets PAGES, so that the page of a node can go on with another node. */
  readonly pages?: boolean
  /** The checkout whose production build runs in place of the test build, with its output in files. */
  readonly measured?: string
}

const MAIN = 'music-raft/server/main.js'

/** Metadata of a call. */
export type Sent = Readonly<Record<string, string>>

/** A member as a real process, and a client of it. */
export class Node {
  readonly id: number
  readonly child: Child
  readonly port: number
  readonly httpPort: number
  readonly peerAddress: string
  readonly dataDir: string
  #client: grpc.Client | null = null

  constructor(
    id: number,
    ports: { client: number; http: number; peerAddress: string },
    dataDir: string,
    env: Readonly<Record<string, string>>,
    main: string | Measured = MAIN,
  ) {
    this.id = id
    this.port = ports.client
    this.httpPort = ports.http
    this.peerAddress = ports.peerAddress
    this.dataDir = dataDir
    this.child = new Child(`raft-node${id}`, main, {
      NODE_ID: String(id),
      PORT: String(ports.client),
      HTTP_PORT: String(ports.http),
      DATA_DIR: dataDir,
      ...env,
    })
  }

  get url(): string {
    return `${ownCertificates() === null ? 'http' : 'https'}://127.0.0.1:${this.httpPort}`
  }

  /** Where its log and its snapshot are. */
  get dataFolder(): string {
    return join(this.dataDir, 'data-1')
  }

  /** A call of a service on the port for clients; `trailer` is filled in, if given. */
  call<T>(
    service: keyof typeof services,
    method: string,
    request: object = {},
    { sent = {}, deadlineMs = 5000 }: { sent?: Sent; deadlineMs?: number } = {},
  ): Promise<{ reply: T; trailer: grpc.Metadata }> {
    this.#client ??= this.#connect()
    const client = this.#client
    const definition = (services[service] as grpc.ServiceDefinition)[method]
    if (definition === undefined) throw new Error(`no method ${method}`)
    const metadata = new grpc.Metadata()
    for (const [key, value] of Object.entries(sent)) metadata.set(key, value)
    return new Promise((resolve, reject) => {
      let trailer = new grpc.Metadata()
      let reply: T | undefined
      const call = client.makeUnaryRequest(
        definition.path,
        definition.requestSerialize,
        definition.responseDeserialize,
        request,
        metadata,
        { deadline: Date.now() + deadlineMs },
        (error, answer) => {
          if (error !== null) reject(error)
          else reply = answer as T
        },
      )
      call.on('status', (status) => {
        trailer = status.metadata
        if (status.code === grpc.status.OK) resolve({ reply: reply as T, trailer })
      })
    })
  }

  #connect(): grpc.Client {
    const { credentials, options } = channelSecurity(this.child.name, silent)
    return new grpc.Client(`127.0.0.1:${this.port}`, credentials, { ...clientOptions, ...options })
  }

  async add(id: string, options: { sent?: Sent; deadlineMs?: number } = {}) {
    const track = { id, title: `T ${id}`, artist: 'A', duration: 100 }
    return (await this.call<QueueResponse__Output>('queue', 'AddTrack', track, options)).reply
  }

  /** The ids queued, or played, in order. */
  async ids(method: 'GetQueue' | 'GetHistory' = 'GetQueue', sent: Sent = {}): Promise<string[]> {
    const { reply } = await this.call<QueueList__Output>('queue', method, {}, { sent })
    return reply.queue.map(({ id }) => id)
  }

  async status(): Promise<StatusReply__Output> {
    return (await this.call<StatusReply__Output>('admin', 'Status', {}, { deadlineMs: 2000 })).reply
  }

  /** null: it does not answer. */
  async statusOrNull(): Promise<StatusReply__Output | null> {
    if (!this.child.running) return null
    return this.status().catch(() => null)
  }

  async http(path: string): Promise<{ status: number; body: Record<string, unknown> }> {
    const response = await fetch(this.url + path)
    const text = await response.text()
    const isJson = response.headers.get('content-type')?.includes('json') === true
    return { status: response.status, body: isJson ? JSON.parse(text) : { text } }
  }

  closeClient(): void {
    this.#client?.close()
    this.#client = null
  }
}

const clientOptions: grpc.ChannelOptions = {
  'grpc.enable_http_proxy': 0,
  'grpc.enable_retries': 0,
  'grpc.initial_reconnect_backoff_ms': 50,
  'grpc.max_reconnect_backoff_ms': 200,
  'grpc.use_local_subchannel_pool': 1,
}

/** Short, so that tests are; the proportions are the shipped ones. */
const TIMERS = {
  HEARTBEAT_INTERVAL_MS: '150',
  ELECTION_TIMEOUT_MIN_MS: '500',
  ELECTION_TIMEOUT_MAX_MS: '1000',
}

/** Long enough that nobody is elected only because the machine is at work. */
export const LONG_TIMEOUTS = {
  HEARTBEAT_INTERVAL_MS: '300',
  ELECTION_TIMEOUT_MIN_MS: '1500',
  ELECTION_TIMEOUT_MAX_MS: '2500',
}

/** For tests that fail at any election: a node must miss eight heartbeats before it begins one. */
export const NO_ELECTIONS = {
  HEARTBEAT_INTERVAL_MS: '500',
  ELECTION_TIMEOUT_MIN_MS: '4000',
  ELECTION_TIMEOUT_MAX_MS: '5000',
}

/** Real processes on this machine, with fresh data. */
export class RaftCluster implements AsyncDisposable {
  readonly folder: string
  readonly nodes: Node[]
  /** Null where the processes are connected directly. */
  readonly mesh: RelayMesh | null
  readonly #env: Readonly<Record<string, string>>

  private constructor(
    folder: string,
    nodes: Node[],
    env: Readonly<Record<string, string>>,
    mesh: RelayMesh | null,
  ) {
    this.folder = folder
    this.nodes = nodes
    this.#env = env
    this.mesh = mesh
  }

  /** Makes the processes without starting them. */
  static async create(options: ClusterOptions = {}): Promise<RaftCluster> {
    const { size = 5, env = {}, main = MAIN, relayed = false, measured } = options
    const folder = temporaryFolder('music-raft-')
    const ports = await freePorts(size * 3)
    const members = Array.from({ length: size }, (_, place) => {
      const [client = 0, http = 0, peer = 0] = ports.slice(place * 3)
      return { id: place + 1, name: `raft-node${place + 1}`, client, http, port: peer }
    })
    const names = members.map(({ name }) => name)
    const mesh = relayed ? await RelayMesh.between(names, members) : null
    const peersOf = (from?: string) =>
      members
        .map(({ id, name, port }) =>
          mesh === null || from === undefined || from === name
            ? `${id}=127.0.0.1:${port}`
            : `${id}=${mesh.address(from, name)}`,
        )
        .join(',')
    const PAGES = members.map(({ id, http }) => `${id}=http://127.0.0.1:${http}/`).join(',')
    const pages = options.pages === true ? { PAGES } : {}
    const common = { HOST: '127.0.0.1', LOG_FORMAT: 'pretty', ...TIMERS, ...pages, ...env }
    const nodes = members.map(({ id, name, client, http, port }) => {
      const process =
        measured === undefined ? main : shipped(measured, main, join(folder, `${name}.log`))
      const own = { PEERS: peersOf(name), ...common }
      const peerAddress = `127.0.0.1:${port}`
      return new Node(id, { client, http, peerAddress }, join(folder, `node${id}`), own, process)
    })
    return new RaftCluster(folder, nodes, { PEERS: peersOf(), ...common }, mesh)
  }

  /** Makes the processes, starts them and waits for a leader that serves. */
  static async start(options: ClusterOptions = {}): Promise<RaftCluster> {
    const cluster = await RaftCluster.create(options)
    try {
      for (const { child } of cluster.nodes) child.start()
      await cluster.leader()
    } catch (error) {
      await cluster.stop()
      throw error
    }
    return cluster
  }

  /** A further process that is no member yet. */
  async newcomer(id: number): Promise<Node> {
    const [client = 0, http = 0, peer = 0] = await freePorts(3)
    const peerAddress = `127.0.0.1:${peer}`
    const node = new Node(id, { client, http, peerAddress }, join(this.folder, `node${id}`), {
      ...this.#env,
      PEERS: `${this.#env['PEERS']},${id}=${peerAddress}`,
      JOIN: 'true',
    })
    this.nodes.push(node)
    return node
  }

  node(id: number): Node {
    const found = this.nodes.find((node) => node.id === id)
    if (found === undefined) throw new Error(`no node ${id}`)
    return found
  }

  get running(): Node[] {
    return this.nodes.filter(({ child }) => child.running)
  }

  /** Waits until one node leads and its term is the highest, and every running node says so. */
  async leader(among: readonly Node[] = this.running): Promise<Node> {
    let leader: Node | undefined
    await eventually('all nodes agree on a leader that is ready', async (see) => {
      const all = see(await Promise.all(among.map((node) => node.statusOrNull())))
      const ids = new Set(all.map((status) => status?.leaderId ?? 0))
      const terms = new Set(all.map((status) => status?.term ?? 0))
      const [id = 0] = ids
      leader = among.find((node) => node.id === id)
      if (ids.size !== 1 || terms.size !== 1 || leader === undefined) return false
      return see(await leader.http('/readyz').catch(() => null))?.status === 200
    })
    if (leader === undefined) throw new Error('no leader')
    return leader
  }

  followers(leader: Node): Node[] {
    return this.running.filter((node) => node !== leader)
  }

  /** Waits until all hold the same state up to the same index. */
  async agree(among: readonly Node[] = this.running): Promise<void> {
    await eventually('all nodes hold the same state', async (see) => {
      const all = see(await Promise.all(among.map((node) => node.statusOrNull())))
      const states = all.map((status) => `${status?.lastApplied} ${status?.stateHash}`)
      return new Set(states).size === 1 && all.every((status) => status !== null)
    })
  }

  async stop(): Promise<void> {
    for (const { child } of this.nodes) child.signal('SIGCONT')
    await Promise.all(this.running.map(({ child }) => child.end('SIGKILL')))
    for (const node of this.nodes) node.closeClient()
    await this.mesh?.close()
    removeFolder(this.folder)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop()
  }
}
