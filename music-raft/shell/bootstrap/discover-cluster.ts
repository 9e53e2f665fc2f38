import { type Clock, sleep } from '../../../common/clock.ts'
import type { Logger } from '../../../common/process/logger.ts'
import type { Member, NodeId, Term } from '../../raft/messages.ts'
import type { PositionInfo, Transport } from '../peers/network.ts'

const POLL_MS = 200
/** The timeout of the first round. It doubles with each later round. */
const RPC_TIMEOUT_MS = 1000
const MAX_RPC_TIMEOUT_MS = 8000
const LOG_EVERY_ROUNDS = 25

/** What the other nodes know. */
export interface Discovery {
  /** '': the cluster is new. */
  readonly clusterId: string
  /** If it is new: the last term in which this node may have voted, on a disk that is gone. */
  readonly term: Term
  /** Another node remembers entries that this one has acknowledged. So it lost its disk, and is not just late. */
  readonly hadEntries: boolean
}

export const NEW_CLUSTER: Discovery = { clusterId: '', term: 0, hadEntries: false }

/**
 * For a node with an empty disk: is its cluster bootstrapped? Either the cluster is new, or this node lost its
 * disk. A node that lost its disk must not vote as if it were new: it could elect a leader that lacks
 * committed entries. Only the other nodes know, so they are asked until their answers agree:
 * - One of them knows the cluster's id: this node lost its disk, or the others bootstrapped without it. It must assume
 *   the former. Resolves with that id.
 * - A majority, this node included, has empty disks: the cluster is new. No acknowledged write can be lost by that:
 *   each one is on a majority of the disks, and comes after the cluster's id.
 * - All nodes answer, and none of them has a command of a client: the cluster is new too. Their entries are from an
 *   election, after which disks were emptied.
 * - The answers name several clusters: some nodes are left over from a cluster that was abandoned (operator/).
 *   Only an operator can say which cluster is the right one.
 * - A node has entries and no id, and others do not answer: the id may be in flight.
 *
 * Nodes that start together do not answer at the same time, and the slowest may be the only one with data, after a
 * restore. So a majority of empty disks waits `graceMs` for the others before it begins without them.
 *
 * This cannot recognize one case. Nodes 1 and 2 of three bootstrapped without node 3. Now node 1 loses its disk
 * while node 2 is unreachable: to nodes 1 and 3 the cluster looks new. So a disk may be lost only when a
 * majority of the other nodes knows the cluster's id.
 *
 * `isObsolete`: the caller has learned the answer in another way (library/checks/second-cluster-guard.ts).
 */
export async function discoverCluster(
  self: NodeId,
  voters: readonly Member[],
  peers: Pick<Transport, 'position'>,
  clock: Clock,
  log: Logger,
  signal: AbortSignal,
  graceMs = 0,
  isObsolete: () => boolean = () => false,
): Promise<Discovery> {
  const others = voters.filter(({ id }) => id !== self)
  const majority = Math.floor(voters.length / 2) + 1
  const graceEndsAt = clock.now() + graceMs
  /** Until the grace ends, a round waits for nodes that do not listen yet, instead of asking the others again and again. */
  const askAll = async (timeoutMs: number): Promise<readonly PositionInfo[]> => {
    const until = Math.min(clock.now() + timeoutMs, graceEndsAt)
    let answers = await Promise.all(others.map(({ id }) => peers.position(id, timeoutMs)))
    while (
      answers.includes(null) &&
      !answers.some((each) => each?.clusterId) &&
      clock.now() < until
    ) {
      await sleep(clock, POLL_MS, signal)
      if (signal.aborted || isObsolete()) break
      // Bootstrapping without some nodes requires fresh answers from the others.
      const kept = clock.now() < graceEndsAt ? answers : []
      answers = await Promise.all(
        others.map(({ id }, at) => kept[at] ?? peers.position(id, timeoutMs)),
      )
    }
    return answers.filter((answer) => answer !== null)
  }
  for (let round = 0; !signal.aborted && !isObsolete(); round += 1) {
    const timeoutMs = Math.min(RPC_TIMEOUT_MS * 2 ** round, MAX_RPC_TIMEOUT_MS)
    const replies = await askAll(timeoutMs)
    const clusterIds = new Set(replies.map(({ clusterId }) => clusterId).filter((id) => id !== ''))
    const [clusterId] = clusterIds
    if (clusterId !== undefined && clusterIds.size === 1) {
      return { clusterId, term: 0, hadEntries: replies.some(({ knownIndex }) => knownIndex > 0) }
    }
    const empty = replies.filter(({ lastIndex }) => lastIndex === 0).length
    const isNew = empty === replies.length && empty + 1 >= majority && clock.now() >= graceEndsAt
    const hasNothing = replies.length === others.length && replies.every((each) => each.hasNoWrites)
    if (clusterIds.size === 0 && (isNew || hasNothing)) {
      return { ...NEW_CLUSTER, term: Math.max(0, ...replies.map(({ term }) => term)) }
    }
    if (round % LOG_EVERY_ROUNDS === 0) {
      log.info(
        clusterIds.size > 1
          ? `Node ${self} has an empty disk and hears of several clusters, ${[...clusterIds].join(' and ')}: stop the nodes of all but one`
          : `Node ${self} has an empty disk and waits to hear from a majority whether the cluster has begun: ${replies.length + 1} of ${voters.length} heard`,
      )
    }
    await sleep(clock, POLL_MS, signal)
  }
  return NEW_CLUSTER
}
