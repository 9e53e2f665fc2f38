import { planOf } from './plan.ts'
import type { Workload } from './workload.ts'
import { World } from './world.ts'

export interface Result {
  readonly world: World
  /** What is wrong; null: nothing. */
  readonly failure: string | null
}

/** Runs one cluster from its start to the last check. */
export async function runSeed(seed: number, tracing = false, workload?: Workload): Promise<Result> {
  const world = new World(planOf(seed), tracing, workload)
  await world.run()
  return { world, failure: world.failure }
}
