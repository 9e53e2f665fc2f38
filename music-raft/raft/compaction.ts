import assert from 'node:assert/strict'
import type { LogIndex, SnapshotMetadata } from './messages.ts'
import type { Progress } from './progress.ts'
import type { State } from './state.ts'

export type SnapshotPoint = Pick<
  SnapshotMetadata,
  'lastIncludedIndex' | 'lastIncludedTerm' | 'configuration'
>

/**
 * The last entry that a snapshot taken now would cover: the last one that the shell reported as applied.
 * null: a snapshot of the leader is being restored, so another one is not needed.
 */
export function snapshotPoint(state: State): SnapshotPoint | null {
  const lastIncludedTerm = state.log.term(state.applied)
  if (lastIncludedTerm === null) return null
  const configuration = state.configurations.at(state.applied)
  return { lastIncludedIndex: state.applied, lastIncludedTerm, configuration }
}

/**
 * The shell has written a snapshot, so the log before it may be discarded. Its last entries stay: a follower that is
 * only a little behind then needs no snapshot.
 */
export function handleCompact(state: State, snapshot: SnapshotMetadata): void {
  const { lastIncludedIndex: index, lastIncludedTerm } = snapshot
  // Meanwhile a newer snapshot has come from the leader. One with the same index is taken: it replaces a corrupt one.
  if (index < (state.snapshot?.lastIncludedIndex ?? 0)) return
  assert(index <= state.applied, `snapshot up to ${index}, but only ${state.applied} is applied`)
  assert.equal(lastIncludedTerm, state.log.term(index), 'the snapshot belongs to this log')
  state.snapshot = snapshot
  state.configurations.compactTo(index)
  const keepFrom = lastDropped(state, snapshot)
  if (keepFrom >= state.log.firstIndex) {
    state.log.compactTo(keepFrom)
    state.output.releaseTo = keepFrom
  }
  const { firstIndex } = state.log
  state.output.events.push({ kind: 'compacted', index, firstIndex })
}

/**
 * The last entry that is dropped. The entries that stay before a snapshot fill at most a quarter of `maxLogBytes`. That is
 * less than lies between two snapshots, so a log without a limit keeps more for a follower that needs them.
 */
function lastDropped(state: State, snapshot: SnapshotMetadata): LogIndex {
  const { log, options, role } = state
  const snapshotIndex = snapshot.lastIncludedIndex
  const followers = role.kind === 'leader' ? [...role.progress.values()] : []
  const pins = followers.map((progress) => pinnedBy(state, progress, snapshot))
  const pinned = Math.min(snapshotIndex, ...pins)
  const wanted = Math.min(snapshotIndex - options.trailingEntries, pinned)
  const usualBytes = options.maxLogBytes / 4
  const pinnedBytes = options.limitsLog ? usualBytes : options.maxLogBytes + 2 * snapshot.size
  let kept = snapshotIndex
  let bytes = 0
  while (kept > wanted && kept >= log.firstIndex) {
    bytes += log.entry(kept)?.encoded.length ?? 0
    if (bytes > (kept > pinned ? pinnedBytes : usualBytes)) break
    kept -= 1
  }
  return kept
}

/**
 * The last entry that this follower does not need. One that is receiving a snapshot needs the entries after it. Without
 * them it would need another snapshot at once, and so on for ever. The same holds while a slow follower works through
 * those entries, unless the new snapshot is smaller than they are. Entries are not kept for an unresponsive follower.
 */
function pinnedBy(state: State, progress: Progress, snapshot: SnapshotMetadata): LogIndex {
  const { mode, matchIndex, lastContactTick } = progress
  const all = snapshot.lastIncludedIndex
  if (state.tick - lastContactTick >= state.options.electionTimeoutMaxTicks) return all
  if (mode.kind === 'snapshot') return mode.snapshot.lastIncludedIndex
  const hasAnsweredWhileBehind = matchIndex < progress.expectedIndex
  if (!hasAnsweredWhileBehind || state.log.term(matchIndex) === null) return all
  let bytes = 0
  for (let index = matchIndex + 1; index <= all; index += 1) {
    bytes += state.log.entry(index)?.encoded.length ?? 0
    if (bytes > snapshot.size) return all
  }
  return matchIndex
}
