import { setTimeout as sleep } from 'node:timers/promises'
import { Comparison, progress, type Task, withSystems } from './compare.ts'
import { PHOTO_BYTES } from './load/photos.ts'
import type { PhotosOptions } from './options.ts'
import type { Measured } from './raft.ts'
import type { Row } from './rows.ts'
import { Pictures } from './systems/pictures.ts'
import { SeaweedFs } from './systems/seaweedfs.ts'
import type { System } from './systems/system.ts'

const TASKS: readonly Task[] = [
  { what: 'uploads of 3 MB', operation: 'write', atATime: 4, warmUp: 12 },
  { what: 'downloads of 3 MB', operation: 'read', atATime: 4, warmUp: 24 },
]

/**
 * Measures uploads and downloads of photos with three copies. `versus`: beside `seaweedfs`, or nodes that `record` what
 * happens.
 */
export async function benchPhotos(
  { versus, before, effort, idle }: PhotosOptions,
  reversed: boolean,
): Promise<Measured> {
  const starts = [() => Pictures.start().then(forPhotos)]
  if (versus === 'seaweedfs') starts.push(() => SeaweedFs.start())
  if (versus === 'record') starts.push(() => Pictures.start('recorded').then(forPhotos))
  if (before !== undefined) starts.push(() => Pictures.start('before', before).then(forPhotos))
  return withSystems(starts, reversed, async (systems) => {
    const versions = Object.fromEntries(systems.map(({ name, version }) => [name, version]))
    const comparison = new Comparison(systems, async () => [0])
    try {
      await comparison.warm(TASKS)
      const { rows, rounds } = await comparison.measure(TASKS, effort)
      const facts = rows.map(perCpuSecond)
      if (idle > 0) {
        // V8 shrinks the heap of an idle process, which could undo what the flags gain.
        progress(`idle for ${idle} s`)
        await sleep(idle * 1000)
        const later = TASKS.map((task) => ({ ...task, what: `${task.what} after ${idle} s idle` }))
        rows.push(...(await comparison.measure(later, effort)).rows)
      }
      return { rounds, versions, rows, facts }
    } finally {
      await comparison.stop()
    }
  })
}

/** The same cluster with another client. Nothing is deleted, so no work is left after a response. */
export function forPhotos(pictures: Pictures): System {
  const { name, version, addresses, loadProcesses } = pictures
  return {
    name,
    version,
    addresses,
    loadProcesses,
    client: 'photos',
    pids: () => pictures.pids(),
    stop: () => pictures.stop(),
  }
}

function perCpuSecond({ what, figures }: Row): Measured['facts'][number] {
  const each = Object.entries(figures).map(
    ([name, { serverMicros }]) => [name, Math.round(PHOTO_BYTES / serverMicros)] as const,
  )
  return { what: `${what}, per CPU second`, unit: 'MB', figures: Object.fromEntries(each) }
}
