import { noFaults } from '../../../lab/world/network.ts'
import { type ClusterModel, planOf } from './plan.ts'
import { World } from './world.ts'

/** A world in which nothing goes wrong but what a test does. Its nodes have not started. */
export function quietWorld(cluster: Partial<ClusterModel>): World {
  const plan = planOf(1)
  const timing = { tickMs: 50, heartbeatTicks: 2, electionTicks: [10, 20] as const, drift: 0 }
  return new World({
    ...plan,
    cluster: { ...plan.cluster, ...timing, options: {}, maxLogBytes: 2 ** 30, ...cluster },
    isRecovered: false,
    network: noFaults,
    far: { ids: [], delay: 0 },
    late: { ids: [], ms: 0 },
    disk: { ...plan.disk, crashAtStep: 0, latency: [0.1, 0.5] },
    staggerTicks: null,
    strikeLeader: 0,
    askLeader: 0,
  })
}
