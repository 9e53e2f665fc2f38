import { Random } from '../../../lab/world/random.ts'
import type { NodeId } from '../../raft/messages.ts'
import type { NodeProcess } from './node-process.ts'
import { nameOf } from './plan.ts'
import type { World } from './world.ts'

/** Between two false alarms, in milliseconds, on average. */
const FALSE_ALARM_EVERY = 6_000

/**
 * FAST_FAILOVER with a failure detector that is worse than the shipped one. It tells the nodes that a process has died,
 * but not always and sometimes late. It also says so of processes that are alive, to any number of nodes at once.
 */
export class FailureHints {
  readonly #world: World
  readonly #random: Random

  constructor(world: World) {
    this.#world = world
    this.#random = new Random(world.plan.seed, 'failure hints')
  }

  start(): void {
    const { plan, scheduler, nodes } = this.#world
    if (plan.staggerTicks === null || plan.faults.length === 0) return
    scheduler.after(this.#random.waiting(FALSE_ALARM_EVERY), () => {
      if (this.#world.isHealed) return
      const believed = this.#random.any(nodes)?.server?.leadership.leaderId
      const suspect = nodes.find(({ id }) => id === believed)
      const share = this.#random.pick([0.3, 0.6, 1])
      if (suspect?.isUp) this.#tell(suspect.id, () => this.#random.chance(share))
      this.start()
    })
  }

  /** The kernel closes the connections of a process that has died. */
  died({ id }: NodeProcess): void {
    this.#tell(id, () => true)
  }

  /** A node has acted on a hint. */
  suspected(leaderId: NodeId): void {
    this.#world.count(this.#world.node(leaderId)?.isUp ? 'false alarms' : 'dead leaders suspected')
  }

  /** The hint crosses the network, so it may be lost or come after the process has started again. */
  #tell(peer: NodeId, isTold: () => boolean): void {
    const { staggerTicks } = this.#world.plan
    if (staggerTicks === null) return
    for (const node of this.#world.nodes) {
      if (node.id === peer || !isTold()) continue
      this.#world.call(nameOf(peer), nameOf(node.id), () =>
        node.enter(() => node.server?.loop?.submit({ kind: 'peerDown', peer, staggerTicks })),
      )
    }
  }
}
