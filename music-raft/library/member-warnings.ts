import type { Clock } from '../../common/clock.ts'
import type { Logger } from '../../common/process/logger.ts'
import type { NodeId } from '../raft/messages.ts'
import type { ClusterMember } from '../shell/member.ts'
import type { Observer } from '../shell/observer.ts'
import { NO_MEMBER } from '../shell/removal.ts'

/** A node that is being added is no member for a moment. */
const JOINING_MS = 1000

type Nodes = readonly { readonly id: NodeId }[]

/**
 * Warns if a node is no member, or if `peers` does not name the members. With an empty disk, it would then ask the wrong
 * nodes for its cluster.
 */
export class MemberWarnings implements Observer {
  readonly #member: ClusterMember
  readonly #peers: readonly NodeId[]
  readonly #log: Pick<Logger, 'warn'>
  readonly #clock: Clock
  /** When a node outside the cluster says so. */
  #outsideAt = Number.NEGATIVE_INFINITY
  #toldMembers = ''

  constructor(member: ClusterMember, peers: Nodes, log: Pick<Logger, 'warn'>, clock: Clock) {
    this.#member = member
    this.#peers = idsOf(peers)
    this.#log = log
    this.#clock = clock
  }

  started(): void {
    if (this.#member.isOutside) this.#outsideAt = this.#clock.now() + JOINING_MS
    else this.checkPeers(true)
  }

  ticked(): void {
    const { id, isOutside } = this.#member
    if (!isOutside) this.#outsideAt = Number.NEGATIVE_INFINITY
    else if (this.#clock.now() >= this.#outsideAt) {
      this.#outsideAt = Number.POSITIVE_INFINITY
      this.#log.warn(`Node ${id} is not ready · ${NO_MEMBER}`)
    }
  }

  /** While the cluster runs, `peers` may also name nodes that are about to be added. */
  checkPeers(isStart = false): void {
    const { id, membership } = this.#member
    const { voters, learners } = membership.configuration
    const [peers, members] = [this.#peers, idsOf([...voters, ...learners])]
    const isWrong =
      members.some((each) => !peers.includes(each)) || (isStart && peers.length > members.length)
    if (!isWrong || this.#toldMembers === members.join(', ')) return
    this.#toldMembers = members.join(', ')
    this.#log.warn(
      `Node ${id} has the members ${this.#toldMembers}, but its peers are ${peers.join(', ')}. Correct peers, because a node with an empty disk relies on them to find its cluster.`,
    )
  }
}

function idsOf(nodes: Nodes): NodeId[] {
  return nodes.map(({ id }) => id).sort((a, b) => a - b)
}
