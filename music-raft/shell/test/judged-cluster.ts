import type { NodeId } from '../../raft/messages.ts'
import type { RaftNode } from '../../raft/node.ts'
import { DEFAULTS } from '../../raft/options.ts'
import { Cluster, type ClusterSetup } from '../../raft/test/cluster.ts'
import { FactCollector } from '../health/facts.ts'
import { leaderInputs } from '../health/hand-over.ts'

export const SETTINGS = { ...DEFAULTS, tickMs: 100, requestTimeoutMs: 5000 }

/** Cores with the shipped timeouts, ticks of 100 ms and the health policy. Node 1 leads. */
export class JudgedCluster extends Cluster {
  /** How long the current write to the disk of each node has taken. */
  readonly savingTicks = new Map<NodeId, number>()
  readonly #collectors = new WeakMap<RaftNode, FactCollector>()

  constructor(setup: ClusterSetup) {
    super({ ...DEFAULTS, ...setup })
    this.elect(1)
  }

  facts(id: NodeId) {
    return this.#collector(id).collect(this.server(id).status)
  }

  override tick(times = 1): void {
    for (let i = 0; i < times; i += 1) {
      for (const { id } of this.alive) {
        this.step(id, ...leaderInputs(this.facts(id), this.savingTicks.get(id) ?? 0))
      }
      super.tick()
    }
  }

  #collector(id: NodeId): FactCollector {
    const { node } = this.server(id)
    const collector = this.#collectors.get(node) ?? new FactCollector(SETTINGS)
    this.#collectors.set(node, collector)
    return collector
  }
}
