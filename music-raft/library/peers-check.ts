import type { NodeId } from '../raft/messages.ts'
import type { RaftStatus } from './raft-node.ts'
import type { Warnings } from './warnings.ts'

/**
 * Warns if `peers` does not name the members. With an empty disk, the node would ask the wrong nodes for its cluster.
 * While the cluster runs, `peers` may also name nodes that are about to be added.
 */
export function checkPeers(
  peers: readonly { readonly id: NodeId }[],
  { id, members }: RaftStatus,
  warnings: Warnings,
  isStart: boolean,
): void {
  const [named, actual] = [idsOf(peers), idsOf(members)]
  if (!actual.includes(id)) return
  const lacksOne = actual.some((each) => !named.includes(each))
  if (!lacksOne && !(isStart && named.length > actual.length)) return
  warnings.once(
    `Node ${id} has the members ${actual.join(', ')}, but its peers are ${named.join(', ')}.`,
    'Correct peers, because a node with an empty disk relies on them to find its cluster',
  )
}

function idsOf(nodes: readonly { readonly id: NodeId }[]): NodeId[] {
  return nodes.map(({ id }) => id).sort((a, b) => a - b)
}
