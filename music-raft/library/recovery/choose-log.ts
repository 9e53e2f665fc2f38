import { RaftLog } from '../../raft/log.ts'
import type { Entry, LogIndex } from '../../raft/messages.ts'
import { isUpToDate } from '../../raft/quorum.ts'
import { NEXT, refusal } from './refusal.ts'
import { allOf, type Disks, type StoppedDisk } from './stopped-disk.ts'

// Step 2 of a recovery: choose the log, and the snapshots with which its replay can begin.

export type OneOrMore<T> = readonly [T, ...T[]]

export interface ChosenLog {
  /** The disk with the most up-to-date log. */
  readonly source: StoppedDisk
  /** The log of `source`. Before it stand the older entries that only other disks still have. */
  readonly log: RaftLog
  /** The disks whose snapshots `log` continues without a gap. The first has the newest snapshot, and gives the backup. */
  readonly starts: OneOrMore<StoppedDisk>
}

/** Throws Refusal. */
export function chooseLog(disks: Disks): ChosenLog {
  const source = mostUpToDate(disks.present)
  const log = extendedLog(source.log, allOf(disks))
  for (const disk of allOf(disks)) {
    if (disk.clusterId !== source.clusterId || contradicts(disk, log)) {
      throw refusal(disk.path, `It is not of the same cluster as ${source.path}.`, NEXT.oneCluster)
    }
  }
  return { source, log, starts: usableStarts(disks, log) }
}

/**
 * Raft's rule for a vote (§3.6.1): the later last term wins, and then the longer log. So a recovery takes the log that
 * could win an election among these disks. If the disks are a majority, that log has every committed entry.
 */
function mostUpToDate(disks: readonly StoppedDisk[]): StoppedDisk {
  return disks.reduce((best, disk) => (isUpToDate(best.log.last, disk.log.last) ? best : disk))
}

/**
 * Puts the older entries of other disks before a log. That is safe by Log Matching (§3.5): two logs with the same term
 * at an index are equal up to that index.
 */
export function extendedLog(log: RaftLog, disks: readonly StoppedDisk[]): RaftLog {
  const joint = log.firstIndex - 1
  const older = disks
    .map((disk) => disk.log)
    .find((other) => other.firstIndex <= joint && other.term(joint) === log.term(joint))
  if (older === undefined) return log
  const index = older.firstIndex - 1
  const entries = [...entriesUpTo(older, joint), ...entriesUpTo(log, log.lastIndex)]
  return extendedLog(new RaftLog({ index, term: older.term(index) ?? 0 }, entries), disks)
}

function entriesUpTo(log: RaftLog, last: LogIndex): Entry[] {
  return log.slice(log.firstIndex, Infinity, Infinity, last)
}

/**
 * Whether a disk is of another history than a log. That happens if nodes were started on copies of their disks. A disk
 * may have other entries at its end, which were never committed. That is no contradiction.
 */
export function contradicts(disk: StoppedDisk, log: RaftLog): boolean {
  const own = disk.log
  const firstShared = Math.max(own.firstIndex, log.firstIndex) - 1
  for (let index = firstShared; index <= own.lastIndex; index += 1) {
    // Here the two logs part, or `log` has ended.
    if (own.term(index) !== log.term(index)) return index <= lastCommitted(disk)
    const [one, other] = [own.entry(index), log.entry(index)]
    if (one && other && Buffer.compare(one.data, other.data) !== 0) return true
  }
  return false
}

/** The last entry on this disk that is known to be committed. A node can see an entry committed before it stores it. */
function lastCommitted({ log, snapshotIndex, identity: { committed } }: StoppedDisk): LogIndex {
  const isStored = committed !== undefined && log.term(committed.index) === committed.term
  return isStored ? Math.max(snapshotIndex, committed.index) : snapshotIndex
}

function usableStarts({ present, startFrom }: Disks, log: RaftLog): OneOrMore<StoppedDisk> {
  const isUsable = (disk: StoppedDisk): boolean => disk.snapshotIndex >= log.firstIndex - 1
  if (startFrom !== null) {
    if (isUsable(startFrom)) return [startFrom]
    throw refusal(startFrom.path, 'The logs have a gap after it.', NEXT.gap)
  }
  // The log continues the snapshot of its own disk, and so it continues the newest snapshot too.
  const newest = present.reduce((best, disk) =>
    disk.snapshotIndex > best.snapshotIndex ? disk : best,
  )
  return [newest, ...present.filter((disk) => disk !== newest && isUsable(disk))]
}
