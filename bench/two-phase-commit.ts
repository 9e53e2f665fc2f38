import { Comparison, type Effort, type Task } from './compare.ts'
import type { Measured } from './raft.ts'
import { Pictures } from './systems/pictures.ts'
import { Postgres } from './systems/postgres.ts'
import type { PictureSystem } from './systems/system.ts'

const ONE_DELETE: Task = { what: 'deletes', operation: 'delete', atATime: 1, warmUp: 180 }
const TASKS: readonly Task[] = [
  ONE_DELETE,
  { ...ONE_DELETE, atATime: 8, warmUp: 250 },
  { ...ONE_DELETE, atATime: 32, warmUp: 150 },
  { ...ONE_DELETE, atATime: 128, warmUp: 384 },
]

/**
 * Measures deletes by two-phase commit on three servers. `versus`: beside three of `postgres`, or three that `record` what
 * happens.
 */
export async function benchTwoPhaseCommit(
  versus: string | undefined,
  effort: Effort,
): Promise<Measured> {
  const systems: PictureSystem[] = []
  try {
    // First, because it may not be installed.
    if (versus === 'postgres') systems.push(await Postgres.start())
    if (versus === 'record') systems.push(await Pictures.start('recorded'))
    systems.unshift(await Pictures.start())
    const versions = Object.fromEntries(systems.map(({ name, version }) => [name, version]))
    const comparison = new Comparison(systems, async (system, _, label, length) => {
      const calls = 'calls' in length ? length.calls : 0
      await system.store(Array.from({ length: calls }, (_, at) => `${label}-${at}`))
      return [0]
    })
    const cold = await comparison.cold(ONE_DELETE, 'deletes')
    await comparison.warm(TASKS)
    const { rows, rounds } = await comparison.measure(TASKS, effort)
    await comparison.stop()
    return { rounds, versions, rows: [cold, ...rows], facts: [] }
  } finally {
    await Promise.all(systems.map((system) => system.stop()))
  }
}
