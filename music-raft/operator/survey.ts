import { type Inventory, type InventoryNode, isLocal } from '../../common/operator/maintenance.ts'
import { createLogger } from '../../common/process/logger.ts'
import { createClient, type RpcClient } from '../../common/rpc/client.ts'
import { defaultFormatter } from '../../common/rpc/logging.ts'
import type { AdminServiceDefinition } from '../../protos/types/admin/AdminService.ts'
import type { StatusReply__Output } from '../../protos/types/admin/StatusReply.ts'
import { adminService } from '../client/cluster.ts'
import { failureOf } from '../client/verdict.ts'
import type { NodeId } from '../raft/messages.ts'
import { readRaftConfig } from '../server/config.ts'
import { type DiskContent, examineDisk, factsOfStatus, type ReplicaFacts } from './replica-facts.ts'

const STATUS_TIMEOUT_MS = 5000

/** All that can be found out about a node from here. */
export interface NodeView {
  readonly id: NodeId
  readonly name: string
  readonly node: InventoryNode
  /** null: it does not answer. */
  readonly status: StatusReply__Output | null
  /** Why it does not answer. */
  readonly problem: string
  /** null: it runs, or its disk is not local. */
  readonly disk: DiskContent | null
  /** null: it has no data, or they cannot be read from here. */
  readonly facts: ReplicaFacts | null
}

/** Asks all nodes at once. */
export function askNodes(inventory: Inventory): Promise<NodeView[]> {
  return Promise.all(
    inventory.nodes.map(async (node): Promise<NodeView> => {
      const { name } = node
      const id = Number(/\d+$/.exec(name)?.[0])
      const down = { id, name, node, status: null, disk: null, facts: null }
      try {
        const status = await withAdmin(node, (admin) =>
          admin.unary('Status', {}, { deadlineMs: STATUS_TIMEOUT_MS }),
        )
        if (status.id !== id) return { ...down, problem: `node ${status.id} answers in its place` }
        return { ...down, status, problem: '', facts: factsOfStatus(status) }
      } catch (error) {
        return { ...down, problem: failureOf(error).message }
      }
    }),
  )
}

/** Asks all nodes, and reads the local disks of those that do not answer, one at a time. Changes nothing. */
export async function survey(inventory: Inventory): Promise<NodeView[]> {
  const views: NodeView[] = []
  for (const view of await askNodes(inventory)) {
    views.push(view.status === null ? await withDisk(inventory, view) : view)
  }
  return views
}

/** Adds what the disk holds, if it is local. */
export async function withDisk(inventory: Inventory, view: NodeView): Promise<NodeView> {
  if (!isLocal(view.node)) return view
  inventory.progress(`reading the disk of ${view.name}`)
  const disk = await examineDisk(readRaftConfig(view.node.env).DATA_DIR)
  return { ...view, disk, facts: disk.kind === 'data' ? disk.facts : null }
}

export async function withAdmin<T>(
  { name, grpc }: InventoryNode,
  call: (admin: RpcClient<AdminServiceDefinition>) => Promise<T>,
): Promise<T> {
  const { log } = createLogger({ node: '0', level: 'silent', format: 'json' })
  const options = { log, node: '0', peer: name, formatter: defaultFormatter }
  const admin = createClient(adminService, grpc, options)
  try {
    return await call(admin)
  } finally {
    admin.close()
  }
}

/** The settings of a local node. All nodes have the same tokens and the same PEERS. null: no node is local. */
export function sharedSettings(inventory: Inventory) {
  const local = inventory.nodes.find(isLocal)
  return local === undefined ? null : readRaftConfig(local.env)
}

export function namesOf(views: readonly NodeView[]): string[] {
  return views.map(({ name }) => name)
}
