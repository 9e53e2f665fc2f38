import type { RaftLog } from '../../raft/log.ts'
import type { OneOrMore } from './choose-log.ts'
import { type Finding, NEXT, Refusal, refusal } from './refusal.ts'
import type { Replay } from './replay.ts'
import type { Disks } from './stopped-disk.ts'

// Step 4 of a recovery: judge whether the state of the first replay may become the backup.

/** Throws Refusal. */
export function judge(
  replays: OneOrMore<Replay>,
  log: RaftLog,
  disks: Disks,
  acceptNewResults: boolean,
): void {
  if (disks.startFrom === null) checkOneState(replays)
  if (acceptNewResults) return
  // The option lifts all three checks. So the caller must see every check that fails.
  const checks = [lostEnd(log, disks), droppedRows(replays), otherResults(replays[0], disks)]
  const findings = checks.filter((finding) => finding !== null)
  if (findings.length > 0) throw new Refusal(findings)
}

/** If the snapshots do not vouch for one state, only the caller can know which snapshot is right. */
function checkOneState(replays: OneOrMore<Replay>): void {
  const [first] = replays
  const choices = replays.map(
    ({ start, rows }) =>
      `  ${start.path} gives ${rows} rows, by a replay from entry ${start.snapshotIndex + 1}.`,
  )
  const nextStep = [...choices, NEXT.choose].join('\n')
  const rival = replays.find(({ digest }) => digest !== first.digest)
  if (rival !== undefined) {
    throw refusal(rival.start.path, 'The snapshots lead to different states.', nextStep)
  }
  if (replays.every(({ start }) => start.identity.diverged)) {
    throw refusal(first.start.path, 'Only diverged nodes have a usable snapshot.', nextStep)
  }
}

/** Damage at the end of a log looks like a write that a crash has torn. Only the recorded results show that damage. */
function lostEnd(log: RaftLog, { present }: Disks): Finding | null {
  const disk = present.find(({ identity }) => (identity.results?.index ?? 0) > log.lastIndex)
  if (disk === undefined) return null
  const problem = 'The logs lack the last writes that its node has applied.'
  return { path: disk.path, problem, nextStep: NEXT.lostEnd }
}

/** A snapshot that the wrong `load` has led to lacks the rows already. Only another snapshot then shows the loss. */
function droppedRows(replays: readonly Replay[]): Finding | null {
  const replay = replays.find((each) => each.droppedRows > 0)
  if (replay === undefined) return null
  const problem = `load drops ${replay.droppedRows} rows of its snapshot.`
  return { path: replay.start.path, problem, nextStep: NEXT.drops }
}

/**
 * Only the replay from the newest snapshot counts. An older snapshot can be from before a deploy that changed a result.
 * Its replay gives other results, and still the same state.
 */
function otherResults({ differing }: Replay, { startFrom }: Disks): Finding | null {
  const [disk] = differing
  if (disk === undefined) return null
  const problem = 'The replay gives other results than its last run.'
  const mayBeTooEarly = startFrom !== null && differing.includes(startFrom)
  return {
    path: disk.path,
    problem,
    nextStep: mayBeTooEarly ? NEXT.copyTooEarly : NEXT.otherResults,
  }
}
