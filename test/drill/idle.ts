import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { UNKNOWN_DISK } from '../../music-raft/shell/integrity/stale-disk-detector.ts'
import type { Identity } from '../../music-raft/shell/storage/identity.ts'
import { eventually } from '../support/child.ts'
import { MUSIC_NODES } from '../support/situations.ts'
import type { Installation } from './installation.ts'

/**
 * More than two gossip rounds (stale-disk-detector.ts): a node sends its position in one, and its peers save it in the
 * next. A round takes up to 3 s, because it waits for a heartbeat. Other late writes, such as `applied-times.json`, come sooner.
 */
export const GOSSIP_ROUNDS_MS = 8000
/** On a busy machine a save is slow, and the next one then comes much later (identity-file.ts). */
const QUIET_MS = 30_000

/** A music node ends when it would write to a disk that is gone or not its own. So disks change only when all are idle. */
export async function untilIdle(at: Installation, quietMs = QUIET_MS): Promise<void> {
  const read = (node: string) =>
    readFile(join(at.data, node, 'data-1/identity.json'), 'utf8').catch(() => '')
  let last = { saved: '', since: 0 }
  await eventually(
    'the music nodes write no more',
    async (see) => {
      const identities = see(await Promise.all(MUSIC_NODES.map(read)))
      const saved = identities.join()
      if (saved !== last.saved) last = { saved, since: performance.now() }
      const silentMs = performance.now() - last.since
      // With a node that is down or cut off, only a long silence tells.
      return (
        silentMs > quietMs || (silentMs > GOSSIP_ROUNDS_MS && (await isAllSaved(at, identities)))
      )
    },
    180_000,
  )
}

/** Whether each node has saved the last committed entry for itself and for each disk that it knows. Then no save is put off. */
async function isAllSaved(at: Installation, identities: readonly string[]): Promise<boolean> {
  try {
    const positions = identities.flatMap((text) => {
      const { committed, logDigest, heard }: Identity = JSON.parse(text)
      return [committed, logDigest, ...Object.values(heard)].map((it) => `${it?.term} ${it?.index}`)
    })
    if (identities.join().includes(`"${UNKNOWN_DISK}"`) || new Set(positions).size > 1) return false
    for (const node of MUSIC_NODES) {
      const { term, commitIndex } = JSON.parse(
        await (await at.fetch(node, '/status', { signal: AbortSignal.timeout(1000) })).text(),
      )
      if (`${term} ${commitIndex}` !== positions[0]) return false
    }
    return true
  } catch {
    return false
  }
}
