import { type Clock, nextTurn, sleep } from '../../../common/clock.ts'
import type { Entry } from '../../raft/messages.ts'
import type { ReplicatedNode } from '../../shell/assembly.ts'
import { readAhead } from '../../shell/storage/read-ahead.ts'
import { Replica } from '../replica/replica.ts'
import type { BackupOrigin } from '../replica/snapshot.ts'

/** With a leader, a node learns within this time that its last entries are committed. */
const COMMIT_WAIT_MS = 1000
const POLL_MS = 10

export type WriteBackup = (rows: AsyncIterable<Uint8Array>, origin: BackupOrigin) => Promise<void>

/** Writes the state as it is now. The node applies no entry until that is in memory as JSON. */
export function backUp(
  node: ReplicatedNode,
  replica: Replica,
  clock: Clock,
  write: WriteBackup,
): Promise<void> {
  const { loop, membership } = node.member
  const origin = { cluster: membership.clusterId(), index: loop?.lastApplied ?? 0 }
  const onEnd = loop?.pause()
  return readAhead(replica.backup(origin), (chunks) => write(chunks, origin), { clock, onEnd })
}

/**
 * Writes all that this node holds, and needs no other. The last entries of its log may have been acknowledged although
 * it does not know that they are committed. They must not get into its state, so they are applied to a copy.
 */
export async function backUpAlone(
  node: ReplicatedNode,
  replica: Replica,
  clock: Clock,
  write: WriteBackup,
): Promise<void> {
  // Otherwise a node with a new disk would replace a good backup with an empty one, or with the first part of the log.
  if (node.member.log.lastIndex === 0) throw new Error('this node holds no data of a cluster yet')
  if (node.member.raft.recovering)
    throw new Error('this node began with an empty disk, and has not caught up yet')
  const unconfirmed = await unconfirmedEntries(node, clock)
  const entries = unconfirmed().filter(({ command }) => Object.hasOwn(replica.kinds, command))
  if (entries.length === 0) return backUp(node, replica, clock, write)
  const origin = { cluster: node.member.membership.clusterId(), index: entries.at(-1)?.index ?? 0 }
  const copy = new Replica(replica.machine, replica.warnings)
  const onEnd = node.member.loop?.pause()
  await readAhead(replica.snapshot(), (chunks) => copy.restore(chunks), { clock, onEnd })
  for (const entry of entries) {
    copy.apply(entry)
    await nextTurn(clock)
  }
  return readAhead(copy.backup(origin), (chunks) => write(chunks, origin), { clock })
}

/** Waits, for a limited time, until the current log is applied. The result gives the entries that are still unapplied. */
async function unconfirmedEntries(
  { member }: ReplicatedNode,
  clock: Clock,
): Promise<() => readonly Entry[]> {
  const { lastIndex } = member.log
  const applied = () => member.loop?.lastApplied ?? 0
  const until = clock.now() + COMMIT_WAIT_MS
  const mayApplyMore = () => clock.now() < until || applied() < member.raft.commitIndex
  while (applied() < lastIndex && mayApplyMore() && !member.isEnded) await sleep(clock, POLL_MS)
  return () => {
    if (applied() >= lastIndex) return []
    const memory = member.memory()
    if (memory === null) throw new Error('this node is loading a snapshot')
    return memory.entries
  }
}
