import { Readable } from 'node:stream'
import { nodeFileSystem } from '../../../common/disk/file-system.ts'
import { isMissing } from '../../../common/disk/storage-errors.ts'
import { RaftLog } from '../../raft/log.ts'
import { dataFolder } from '../../shell/storage/data-folder.ts'
import { readDisk } from '../../shell/storage/disk.ts'
import { readIdentity } from '../../shell/storage/identity.ts'
import { readOnlyFileSystem } from '../../shell/storage/read-only.ts'
import { CheckFile } from '../checks/check-file.ts'
import type { Replica } from '../replica/replica.ts'

export type StoppedDisk = Awaited<ReturnType<typeof readStopped>>

/** The snapshot is only checked, because `load` may be wrong for it. */
export async function readStopped(path: string, { name, kinds }: Replica) {
  const fileSystem = readOnlyFileSystem(nodeFileSystem)
  const directory = await dataFolder(path, fileSystem)
  const id = (await readIdentity(directory, fileSystem))?.nodeId ?? 1
  const restore = (chunks: AsyncIterable<Uint8Array>) => Readable.from(chunks).forEach(() => {})
  const disk = await readDisk(id, { name, kinds, restore }, { directory })
  const { log, recovering, lastApplied: snapshotIndex } = disk.state
  if (disk.storage.clusterId === '') throw new Error('It holds no data of a cluster')
  if (recovering) throw new Error('Its node began with an empty disk, and has not caught up')
  if (disk.identity.forked) throw new Error('It is of another history than its cluster')
  // After a kill, only this file has the results of the last second. It may have been deleted.
  const file = new CheckFile({ ...disk }, fileSystem)
  await file.open().catch((why: Error) => (isMissing(why.cause) ? null : Promise.reject(why)))
  await file.close()
  const lastResults = [disk.identity.results, file.newer].filter((each) => each !== undefined)
  return { ...disk, path, id, log, snapshotIndex, lastResults }
}

/** Puts the older entries of other disks before a log. Logs with the same term at an index are equal up to there (§3.5). */
export function extendedLog(log: RaftLog, disks: readonly StoppedDisk[]): RaftLog {
  const joint = log.firstIndex - 1
  const reachesBack = ({ log: it }: StoppedDisk): boolean =>
    it.firstIndex <= joint && it.term(joint) === log.term(joint)
  const older = disks.find(reachesBack)?.log
  if (older === undefined) return log
  const entriesOf = (it: RaftLog, upTo: number) => it.slice(it.firstIndex, Infinity, Infinity, upTo)
  const start = { index: older.firstIndex - 1, term: older.term(older.firstIndex - 1) ?? 0 }
  const entries = [...entriesOf(older, joint), ...entriesOf(log, log.lastIndex)]
  return extendedLog(new RaftLog(start, entries), disks)
}

/** Whether a disk contradicts a log. That happens if nodes have run on older copies of their disks. */
export function contradicts(disk: StoppedDisk, log: RaftLog): boolean {
  const { log: own, identity, snapshotIndex } = disk
  const { index = 0, term } = identity.committed ?? {}
  const committed = Math.max(snapshotIndex, own.term(index) === term ? index : 0)
  for (let at = Math.max(own.firstIndex, log.firstIndex) - 1; at <= own.lastIndex; at += 1) {
    if (own.term(at) !== log.term(at)) return at <= committed
    const [one, other] = [own.entry(at), log.entry(at)]
    if (one && other && Buffer.compare(one.data, other.data) !== 0) return true
  }
  return false
}
