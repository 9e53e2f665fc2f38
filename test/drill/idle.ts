import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { eventually } from '../child.ts'
import { MUSIC_NODES } from '../situations.ts'
import type { Installation } from './installation.ts'

/**
 * More than two gossip rounds (stale-disk-detector.ts): a node sends its position in one, and its peers save it in the
 * next. A round takes up to 3 s, because it waits for a heartbeat.
 */
const QUIET_MS = 8000

/** A music node ends when it would write to a disk that is gone or not its own. So disks change only when all are idle. */
export async function untilIdle({ data }: Installation): Promise<void> {
  const read = (node: string) =>
    readFile(join(data, node, 'data-1/identity.json'), 'utf8').catch(() => '')
  let last = { saved: '', since: 0 }
  await eventually('the music nodes write no more', async () => {
    const saved = (await Promise.all(MUSIC_NODES.map(read))).join()
    if (saved !== last.saved) last = { saved, since: performance.now() }
    return performance.now() - last.since > QUIET_MS
  })
}
