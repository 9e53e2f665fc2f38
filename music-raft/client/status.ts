import { RUN_DOCTOR } from '../../common/run-doctor.ts'
import type { StatusReply__Output } from '../../protos/types/admin/StatusReply.ts'
import type { Cluster, NodeChannels } from './cluster.ts'
import type { Endpoint } from './endpoints.ts'
import { mebibytes, table } from './table.ts'
import { failureOf } from './verdict.ts'

/** The status of one node, or the reason why there is none. */
export interface NodeStatus {
  readonly endpoint: Endpoint
  readonly status: StatusReply__Output | null
  /** '' if it responded. */
  readonly problem: string
}

/**
 * Asks all endpoints at once, and then a node that is discovered by that. Adds the other members that the responses
 * name. Never rejects.
 */
export async function fetchStatus(
  cluster: Cluster,
  deadlineMs: number,
): Promise<readonly NodeStatus[]> {
  const ask = async ({ endpoint, admin }: NodeChannels): Promise<NodeStatus> => {
    try {
      const status = await admin.unary('Status', {}, { deadlineMs })
      return { endpoint, status, problem: '' }
    } catch (error) {
      const { unreachable, message } = failureOf(error)
      const problem = unreachable ? `not reachable: ${message}` : message
      return { endpoint, status: null, problem }
    }
  }
  const asked = await Promise.all(cluster.nodes.map(ask))
  const best = bestInformed(asked)
  for (const status of asked.flatMap((node) => node.status ?? [])) {
    // A node may have missed a joining or a removal. A leader knows better, unless its term is older.
    const view = best?.role === 'leader' && best.term >= status.term ? best : status
    for (const id of [view.leaderId, ...view.members.map((it) => it.id)]) cluster.discover(id)
  }
  asked.push(...(await Promise.all(cluster.nodes.slice(asked.length).map(ask))))
  const all = asked.map((node) => withMembership(node, asked))
  return [...all, ...notAsked(all)]
}

/** A node may not know that it was removed, or be too old to say so. The leader of its cluster knows. */
function withMembership(node: NodeStatus, all: readonly NodeStatus[]): NodeStatus {
  const { status } = node
  if (status === null || status.role === 'leader') return node
  const source = bestInformed(all.filter((other) => other.status?.clusterId === status.clusterId))
  if (source?.role !== 'leader' || source.term < status.term) return node
  const isListed = source.members.some(({ id }) => id === status.id)
  return isListed ? node : { ...node, status: { ...status, noMember: true } }
}

/** The most reliable view of the membership: that of the newest leader, else of a member, else of any node. */
export function bestInformed(nodes: readonly NodeStatus[]): StatusReply__Output | undefined {
  const known = nodes.flatMap(({ status }) => status ?? [])
  const [leader] = known.filter(({ role }) => role === 'leader').sort((a, b) => b.term - a.term)
  return leader ?? known.find(({ noMember }) => !noMember) ?? known[0]
}

/** A member that is not among the endpoints. Other nodes know only its peer address. */
function notAsked(asked: readonly NodeStatus[]): readonly NodeStatus[] {
  const members = bestInformed(asked)?.members ?? []
  const ids = asked.map(({ endpoint, status }) => status?.id ?? endpoint.id)
  return members
    .filter(({ id }) => !ids.includes(id))
    .map(({ id, address, voter }) => ({
      endpoint: { id, address },
      status: null,
      problem: `a ${voter ? 'voter' : 'learner'} that is not among the endpoints`,
    }))
}

/**
 * Two nodes that applied the same entries must have the same state.
 * @returns a sentence that names nodes whose states differ; null if there are none.
 */
export function diverged(nodes: readonly NodeStatus[]): string | null {
  const seen = new Map<string, StatusReply__Output>()
  for (const { status } of nodes) {
    if (status === null || status.stateHash === '') continue
    const key = `${status.clusterId} ${status.lastApplied}`
    const other = seen.get(key) ?? status
    seen.set(key, other)
    if (other.stateHash !== status.stateHash) {
      return `nodes ${other.id} and ${status.id} differ after entry ${status.lastApplied}: this is a defect; stop one of them and keep its data`
    }
  }
  return null
}

/** What is wrong with the nodes taken together, a sentence each. */
export function problemsOf(nodes: readonly NodeStatus[]): string[] {
  const known = nodes.flatMap(({ status }) => status ?? [])
  const lost = known
    .filter(({ lostWriteIndex }) => lostWriteIndex > 0)
    .map(
      ({ id, lostWriteIndex }) =>
        `acknowledged writes are lost: node ${id} saw entry ${lostWriteIndex} committed, and a later leader did not have it. ${RUN_DOCTOR}`,
    )
  return [severalClusters(known), diverged(nodes), ...lost].filter((text) => text !== null)
}

function severalClusters(known: readonly StatusReply__Output[]): string | null {
  const ids = [...new Set(known.map(({ clusterId }) => clusterId))].filter((id) => id !== '')
  if (ids.length < 2) return null
  const clusters = ids.map((id) => {
    const nodes = known.filter(({ clusterId }) => clusterId === id).map((node) => node.id)
    return `${id} (${nodes.length === 1 ? 'node' : 'nodes'} ${nodes.join(', ')})`
  })
  const count = ids.length === 2 ? 'two' : ids.length
  return `the nodes belong to ${count} clusters: ${clusters.join(' and ')}. ${RUN_DOCTOR}`
}

/** Prints one row for each node, also for those that do not respond. */
export function statusTable(nodes: readonly NodeStatus[]): string {
  const heading = ['NODE', 'ADDRESS', 'ROLE', 'TERM', 'LEADER', 'COMMIT', 'APPLIED', 'LOG']
  return table(
    [...heading, 'SNAPSHOT', 'QUEUE', 'STATE', 'MEMORY', 'VERSION'],
    nodes.map(({ endpoint, status: node, problem }) =>
      node === null
        ? [endpoint.id, endpoint.address, `– ${problem}`]
        : [
            node.id,
            endpoint.address,
            (node.noMember ? 'no member' : node.role) + (node.diskTrouble ? ' (disk trouble)' : ''),
            node.term,
            node.leaderId === 0 ? '–' : node.leaderId,
            node.commitIndex,
            node.lastApplied,
            `${node.firstLogIndex}…${node.lastLogIndex}`,
            node.snapshotIndex,
            node.queueLength,
            node.stateHash.slice(0, 8),
            mebibytes(node.residentBytes),
            node.logVersion,
          ],
    ),
  )
}
