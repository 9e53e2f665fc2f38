import { halfFailurePlanOf, type Plan, planOf } from './plan.ts'
import type { Workload } from './workload.ts'
import { World } from './world.ts'

export interface Result {
  readonly world: World
  /** What is wrong; null: nothing. */
  readonly failure: string | null
}

/** Runs one cluster from its start to the last check. */
export function runSeed(seed: number, tracing = false, workload?: Workload): Promise<Result> {
  return run(planOf(seed), tracing, workload)
}

/** The same for a cluster with half failures. */
export function runHalfFailures(
  seed: number,
  tracing = false,
  workload?: Workload,
): Promise<Result> {
  const plan = halfFailurePlanOf(seed)
  return run({ ...plan, cluster: { ...plan.cluster, ...workload?.timing } }, tracing, workload)
}

async function run(plan: Plan, tracing: boolean, workload?: Workload): Promise<Result> {
  const world = new World(plan, tracing, workload)
  await world.run()
  return { world, failure: world.failure }
}
