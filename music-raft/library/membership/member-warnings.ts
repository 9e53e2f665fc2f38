import type { Clock } from '../../../common/clock.ts'
import type { Logger } from '../../../common/process/logger.ts'
import type { Configuration, NodeId } from '../../raft/messages.ts'
import type { ReplicatedNode } from '../../shell/assembly.ts'
import { NO_MEMBER } from '../../shell/membership/removal-check.ts'
import type { Observer } from '../../shell/observer.ts'

/** A node that is being added is no member for a moment. */
const JOINING_MS = 1000

const WAITS_FOR_LEADER = 'It waits for the leader, because it began with an empty disk.'
const NEEDS_MAJORITY =
  'A majority of the members must run with their data. If most disks are lost, use recoverBackup. A node that is new to the cluster must also be added. See "Lost disks" and "Add or remove a member" in LIBRARY.md.'

type Node = Pick<ReplicatedNode, 'member' | 'status'>
type Nodes = readonly { readonly id: NodeId }[]

/**
 * Warns if a node is no member, or if `peers` does not name the members. With an empty disk, it would then ask the wrong
 * nodes for its cluster.
 */
export class MemberWarnings implements Observer {
  readonly #node: Node
  readonly #peers: readonly NodeId[]
  readonly #log: Pick<Logger, 'warn'>
  readonly #clock: Clock
  /** When to warn that this node is not a member. */
  #outsideAt = Number.NEGATIVE_INFINITY
  #toldMembers = ''
  /** The last configuration that was compared with `peers` while the node was ready. */
  #checked: Configuration | null = null

  constructor(node: Node, peers: Nodes, log: Pick<Logger, 'warn'>, clock: Clock) {
    this.#node = node
    this.#peers = idsOf(peers)
    this.#log = log
    this.#clock = clock
  }

  started(): void {
    if (this.#node.member.isOutside) this.#outsideAt = this.#clock.now() + JOINING_MS
    else this.#checkPeers(true)
  }

  ticked(): void {
    const { id, isOutside, membership } = this.#node.member
    // A node that catches up passes through configurations that are long over.
    if (membership.configuration !== this.#checked && this.#node.status().ready) {
      this.#checked = membership.configuration
      this.#checkPeers(false)
    }
    if (!isOutside) this.#outsideAt = Number.NEGATIVE_INFINITY
    else if (this.#clock.now() >= this.#outsideAt) {
      this.#outsideAt = Number.POSITIVE_INFINITY
      this.#log.warn(`Node ${id} is not ready · ${whyNotReady(this.#node, NO_MEMBER)}`)
    }
  }

  /** While the cluster runs, `peers` may also name nodes that are about to be added. */
  #checkPeers(isStart: boolean): void {
    const { id, membership } = this.#node.member
    const { voters, learners } = membership.configuration
    const [peers, members] = [this.#peers, idsOf([...voters, ...learners])]
    const isWrong =
      members.some((each) => !peers.includes(each)) || (isStart && peers.length > members.length)
    if (!isWrong || this.#toldMembers === members.join(', ')) return
    this.#toldMembers = members.join(', ')
    this.#log.warn(
      `Node ${id} has the members ${this.#toldMembers}, but its peers are ${peers.join(', ')}. Correct the option peers. A node with an empty disk needs that option to find its cluster.`,
    )
  }
}

/** A node with an empty disk knows no members yet, so it cannot tell whether it is one. */
export function whyNotReady({ member }: Node, reason: string): string {
  if (!member.raft.recovering || reason === '') return reason
  const why = reason === NO_MEMBER ? WAITS_FOR_LEADER : reason
  return member.leadership.leaderId === null ? `${why} ${NEEDS_MAJORITY}` : why
}

function idsOf(nodes: Nodes): NodeId[] {
  return nodes.map(({ id }) => id).sort((a, b) => a - b)
}
