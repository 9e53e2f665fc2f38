import type { Logger } from '../../common/process/logger.ts'
import { createClient, type RpcClient } from '../../common/rpc/client.ts'
import { defaultFormatter } from '../../common/rpc/logging.ts'
import { loadService } from '../../common/rpc/proto.ts'
import type { AdminServiceDefinition } from '../../protos/types/admin/AdminService.ts'
import type { QueueServiceDefinition } from '../../protos/types/queue/QueueService.ts'
import { type Endpoint, sixthEndpoint } from './endpoints.ts'

export const queueService = loadService<QueueServiceDefinition>('queue.proto', 'queue.QueueService')
export const adminService = loadService<AdminServiceDefinition>('admin.proto', 'admin.AdminService')

/** The id of every client in log lines. */
const CLIENT = '0'

/** The channels to one node. They open when first used, and stay open until the client closes. */
export interface NodeChannels {
  readonly endpoint: Endpoint
  readonly queue: RpcClient<QueueServiceDefinition>
  readonly admin: RpcClient<AdminServiceDefinition>
}

/** The nodes that a client knows, and which of them leads. */
export class Cluster {
  nodes: readonly NodeChannels[]
  readonly #open: (endpoint: Endpoint) => NodeChannels
  #leader = 0

  /** @param endpoints at least one. */
  constructor(endpoints: readonly Endpoint[], log: Logger, throughProxy: boolean) {
    const channel = { 'grpc.enable_http_proxy': throughProxy ? 1 : 0 }
    this.#open = (endpoint) => {
      const peer = String(endpoint.id)
      const identity = { log, node: CLIENT, peer, formatter: defaultFormatter, channel }
      return {
        endpoint,
        queue: createClient(queueService, endpoint.address, identity),
        admin: createClient(adminService, endpoint.address, identity),
      }
    }
    this.nodes = endpoints.map(this.#open)
  }

  /** A node has named `id` as the leader or a member. If that is the sixth node, a list that we ship gets it, once. */
  discover(id: number | null): void {
    const sixth = sixthEndpoint(this.nodes.map(({ endpoint }) => endpoint))
    if (sixth?.id === id) this.nodes = [...this.nodes, this.#open(sixth)]
  }

  /** The next request goes here first: to the last known leader, and at the beginning to the first node. */
  get leader(): number {
    return this.#leader
  }

  at(index: number): NodeChannels {
    const node = this.nodes[index % this.nodes.length]
    if (node === undefined) throw new Error('a cluster has at least one endpoint')
    return node
  }

  /** The index of a node in the list. null: it is not in the list. */
  indexOf(id: number): number | null {
    const index = this.nodes.findIndex(({ endpoint }) => endpoint.id === id)
    return index === -1 ? null : index
  }

  /** The node at `index` answered a request and named `leaderId` as the leader, or no leader. */
  learn(index: number, leaderId: number | null): void {
    this.#leader = (leaderId === null ? null : this.indexOf(leaderId)) ?? index
  }

  close(): void {
    for (const { queue, admin } of this.nodes) {
      queue.close()
      admin.close()
    }
  }
}

/**
 * Decides which node a request tries next. That is the leader that a response named, or else each node in turn.
 * A leader that did not respond is not tried twice in one round: followers still name a dead leader until the
 * next one is elected.
 */
export class Route {
  readonly #cluster: Cluster
  readonly #failed = new Set<number>()
  #current: number
  #turn: number
  #failures = 0

  constructor(cluster: Cluster) {
    this.#cluster = cluster
    this.#current = cluster.leader
    this.#turn = cluster.leader
  }

  get current(): number {
    return this.#current
  }

  /** Goes to the next node after a failure. Returns how many milliseconds to wait first. */
  next(leaderHint: number | null): number {
    this.#failures += 1
    this.#failed.add(this.#current)
    const backoffMs = this.#backoff()
    const hinted = leaderHint === null ? null : this.#cluster.indexOf(leaderHint)
    if (hinted !== null && !this.#failed.has(hinted)) {
      this.#current = hinted
    } else {
      this.#turn = (this.#turn + 1) % this.#cluster.nodes.length
      this.#current = this.#turn
    }
    return backoffMs
  }

  /** No delay within a round. Then exponential backoff with jitter, so that clients do not all retry at once. */
  #backoff(): number {
    const count = this.#cluster.nodes.length
    if (this.#failures % count !== 0) return 0
    this.#failed.clear()
    const round = this.#failures / count
    return Math.min(1000, 50 * 2 ** Math.min(round, 10)) * (0.5 + Math.random() / 2)
  }
}
