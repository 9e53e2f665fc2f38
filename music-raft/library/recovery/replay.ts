import type { RaftLog } from '../../raft/log.ts'
import type { LogIndex } from '../../raft/messages.ts'
import { type Hashes, resultsDiffer } from '../checks/replay-check.ts'
import type { AnyMachine } from '../machine/machine.ts'
import { countRows, rowsOf } from '../machine/rows.ts'
import { digestOf, mix } from '../replica/digest.ts'
import { MissingCommand } from '../replica/missing-command.ts'
import { Replica } from '../replica/replica.ts'
import type { OneOrMore } from './choose-log.ts'
import { NEXT, refusalAfter } from './refusal.ts'
import { allOf, type Disks, type StoppedDisk } from './stopped-disk.ts'

// Step 3 of a recovery: load a snapshot, and apply the entries after it.

/** What one replay has shown. */
export interface Replay {
  /** The disk whose snapshot began the replay. */
  readonly start: StoppedDisk
  /** How many rows of that snapshot `load` has dropped. */
  readonly droppedRows: number
  /** The disks whose last run had other results. Any of these nodes may have answered a caller. */
  readonly differing: readonly StoppedDisk[]
  /** The hashes of all results up to the end of the log. */
  readonly results: Hashes
  /** How many rows the state has at the end of the log. */
  readonly rows: number
  /** A hash of those rows. */
  readonly digest: number
}

export interface Replayed {
  /** One for each start, in the same order. */
  readonly replays: OneOrMore<Replay>
  /** Holds the state at the end of the first replay. */
  readonly replica: Replica
}

/** No disk says whether the right code took its snapshot. So each snapshot gets a replay. Rejects with Refusal. */
export async function replayAll(
  [first, ...others]: OneOrMore<StoppedDisk>,
  log: RaftLog,
  disks: Disks,
  machine: AnyMachine,
): Promise<Replayed> {
  const replayInto = (replica: Replica, start: StoppedDisk): Promise<Replay> =>
    replay(replica, start, log, allOf(disks)).catch((error: unknown) => {
      throw refusalAfter(error, start.path, NEXT.otherMachine)
    })
  // The state that is kept is built last, so that only one state is in memory at a time.
  const otherReplays: Replay[] = []
  for (const start of others) otherReplays.push(await replayInto(new Replica(machine), start))
  const replica = new Replica(machine)
  return { replays: [await replayInto(replica, first), ...otherReplays], replica }
}

async function replay(
  replica: Replica,
  start: StoppedDisk,
  log: RaftLog,
  disks: readonly StoppedDisk[],
): Promise<Replay> {
  const droppedRows = start.snapshotIndex === 0 ? 0 : await loadSnapshot(replica, start)
  const differing = disks.filter((disk) => hadOtherResults(disk, start.snapshotIndex, replica))
  for (const entry of log.slice(start.snapshotIndex + 1, Infinity, Infinity)) {
    // The other entries are Raft's own, such as a no-op or a change of the members.
    if (Object.hasOwn(replica.kinds, entry.command)) replica.apply(entry)
    differing.push(...disks.filter((disk) => hadOtherResults(disk, entry.index, replica)))
  }
  return { start, droppedRows, differing, results: hashesOf(replica), ...fingerprintOf(replica) }
}

/** `replica` has the state after the entry at `index`. */
function hadOtherResults(disk: StoppedDisk, index: LogIndex, replica: Replica): boolean {
  return disk.lastResults.some(
    (last) => last.index === index && resultsDiffer(last, hashesOf(replica)),
  )
}

function hashesOf(replica: Replica): Hashes {
  return { hash: replica.stateHash(), sum: replica.results.sum }
}

/** Resolves with the number of rows that `load` has dropped. */
async function loadSnapshot(replica: Replica, disk: StoppedDisk): Promise<number> {
  await replica.restore(disk.readSnapshot())
  // A running node only warns of this. A backup would make a loss permanent.
  const [missing] = replica.missingCommands
  if (missing !== undefined) {
    const { name } = replica.machine
    throw new MissingCommand(
      `The command "${missing}" has changed the state, but the machine "${name}" has no such command now.`,
    )
  }
  return Math.max(0, replica.loadedRows - countRows(replica.machine, replica.state))
}

function fingerprintOf({ machine, state }: Replica): Pick<Replay, 'rows' | 'digest'> {
  let rows = 0
  let digest = 0
  for (const row of rowsOf(machine, state)) {
    if (row === null) continue
    rows += 1
    digest = mix(digest, digestOf(row))
  }
  return { rows, digest }
}
