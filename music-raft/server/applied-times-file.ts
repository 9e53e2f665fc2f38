import { readFile } from 'node:fs/promises'
import { uptime } from 'node:os'
import { join } from 'node:path'
import * as z from 'zod'
import type { DataDirectory } from '../../common/disk/data-directory.ts'
import { writeAll } from '../../common/disk/file-system.ts'
import type { Observer } from '../shell/observer.ts'
import type { AppliedTimes } from './applied-times.ts'

const FILE = 'applied-times.json'
/** While the log grows, the file is written this often. */
const SAVE_MS = 1000
/** Some systems count their uptime in whole seconds. */
const UPTIME_ERROR_MS = 1000

const savedSchema = z.object({
  clusterId: z.string(),
  wallMs: z.number(),
  uptimeMs: z.number(),
  samples: z.array(z.object({ agoMs: z.number().min(0), index: z.number().int().min(0) })),
})

/** The two clocks that keep running while no process runs. */
export interface Moment {
  readonly wallMs: number
  readonly uptimeMs: number
}

const systemMoment = (): Moment => ({ wallMs: Date.now(), uptimeMs: uptime() * 1000 })

/**
 * Persists `times` across restarts, in a file of the data directory. Without it, a node could not tell how many entries
 * have come since a request was first tried before the restart, and would have to refuse its retry.
 *
 * The file is a cache: if it is old, missing or unreadable, more retries are refused, and none is applied twice. So
 * it is not fsynced, and errors are ignored. Never rejects.
 */
export async function keepInFile(
  times: AppliedTimes,
  { path: directory, fileSystem: fs }: Pick<DataDirectory, 'path' | 'fileSystem'>,
  clusterId: () => string,
  moment: () => Moment = systemMoment,
): Promise<Observer & { close(): Promise<void> }> {
  const path = join(directory, FILE)
  const saved = await readFile(path, 'utf8')
    .then((text) => savedSchema.parse(JSON.parse(text)))
    .catch(() => null)
  if (saved !== null && saved.clusterId !== '' && saved.clusterId === clusterId()) {
    times.resume(saved.samples, minElapsedMs(saved, moment()))
  }
  const write = async () => {
    const samples = times.summary()
    const text = JSON.stringify({ clusterId: clusterId(), ...moment(), samples })
    const fd = await fs.open(`${path}.new`, 'create')
    await writeAll(fs, fd, Buffer.from(text), 0).finally(() => fs.close(fd))
    await fs.rename(`${path}.new`, path)
  }
  let timer: NodeJS.Timeout | null = null
  let saving = Promise.resolve()
  const save = () => {
    saving = saving.then(write).catch(() => undefined)
    timer = null
  }
  return {
    applied: () => {
      timer ??= setTimeout(save, SAVE_MS).unref()
    },
    close: async () => {
      if (timer !== null) {
        clearTimeout(timer)
        save()
      }
      await saving
    },
  }
}

/**
 * An underestimate is safe, an overestimate is not. The wall clock can be set forward, and the disk can be moved to a
 * machine with a longer uptime, so the smaller difference counts.
 */
function minElapsedMs(from: Moment, to: Moment): number {
  const byUptime = to.uptimeMs - from.uptimeMs - UPTIME_ERROR_MS
  return Math.max(0, Math.min(to.wallMs - from.wallMs, byUptime))
}
