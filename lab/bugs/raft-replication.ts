import { edit, killedBy, type Mutation, seenBy } from './mutation.ts'

const follower = 'music-raft/raft/follower.ts'
const leader = 'music-raft/raft/leader.ts'
const replication = 'music-raft/raft/replication.ts'
const tests = 'music-raft/raft/test'
const regressions = `${tests}/regressions.test.ts`

/** Known bugs of the log, of replication and of commitment. */
export const raftReplication: readonly Mutation[] = [
  {
    id: 'O1-commit-on-one-ack',
    story: 'The leader commits as soon as one follower has the entry.',
    rule: 'An entry is committed when a majority of the voters has it on disk.',
    edits: [
      edit(
        'music-raft/raft/quorum.ts',
        'const needed = quorum(matched.length);',
        'const needed = Math.min(2, matched.length);',
      ),
    ],
    killer: killedBy(regressions, 'a leader that reaches one of four followers commits nothing'),
  },
  {
    id: 'O2-overwrite-without-check',
    story:
      'A follower takes entries without checking that its log agrees with the leader before them.',
    rule: 'AppendEntries is refused unless the log holds the entry before it (§3.5).',
    edits: [
      edit(
        follower,
        'return compacted || held === prevLogTerm ? prevLogIndex + entries.length : null;',
        'return compacted || held !== null ? prevLogIndex + entries.length : null;',
      ),
    ],
    killer: killedBy(`${tests}/paper-replication.test.ts`, 'TestFollowerCheckMsgApp'),
    also: seenBy(/Log Matching/),
  },
  {
    id: 'R7-consistent-entries-deleted',
    story: 'An older, shorter AppendEntries makes a follower delete entries it has confirmed.',
    rule: 'A follower deletes entries only from the first one that conflicts.',
    edits: [
      edit(follower, 'return held !== null && held !== entry.term;', 'return held !== null;'),
    ],
    killer: killedBy(
      regressions,
      'an AppendEntries that repeats a prefix of a follower’s log truncates nothing',
    ),
  },
  {
    id: 'O7-tail-commit',
    story:
      'A follower commits up to its last entry, though the leader has not confirmed the last ones.',
    rule: 'A message commits entries only up to its own last entry: min(leaderCommit, last new entry).',
    edits: [
      edit(
        follower,
        'commitTo(state, Math.min(leaderCommit, matchIndex));',
        'commitTo(state, Math.min(leaderCommit, state.log.lastIndex));',
      ),
    ],
    killer: killedBy(
      regressions,
      'an AppendEntries that repeats a prefix of a follower’s log truncates nothing',
    ),
    also: seenBy(/State Machine Safety/),
  },
  {
    id: 'O8-match-goes-back',
    story:
      'A late answer moves matchIndex back, and the leader forgets that a follower has entries.',
    rule: 'matchIndex never goes down, because answers can arrive late and in any order.',
    edits: [
      edit(
        'music-raft/raft/progress.ts',
        'if (matchIndex <= progress.matchIndex) return false;',
        'if (matchIndex === progress.matchIndex) return false;',
      ),
    ],
    killer: killedBy(
      regressions,
      'a delayed AppendEntries response does not lower the leader’s matchIndex for that follower',
    ),
  },
  {
    id: 'R1-commit-old-term',
    story:
      'The leader counts the replicas of an entry of an earlier term and commits it (Figure 8).',
    rule: 'Only entries of the leader’s own term are committed by counting (§3.6.2).',
    edits: [
      edit(
        replication,
        'index > state.commitIndex && state.log.term(index) === state.currentTerm',
        'index > state.commitIndex',
      ),
    ],
    killer: killedBy(regressions, 'Figure 8'),
  },
  {
    id: 'O10-no-noop',
    story: 'A new leader starts its term without a no-op, and earlier entries stay uncommitted.',
    rule: 'A term begins with a no-op. When it is committed, all entries before it are (§3.6.2).',
    edits: [edit(leader, 'appendAsLeader(state, leader, NOOP, new Uint8Array());', '')],
    killer: killedBy(`${tests}/log.test.ts`, 'TestCommitWithoutNewTermEntry'),
  },
  {
    id: 'R8-committed-overwritten',
    story: 'A follower drops committed entries because a leader tells it to.',
    rule: 'A committed entry is never removed. A server that is asked to do it stops.',
    edits: [edit('music-raft/raft/log-writes.ts', 'assertMayTruncate(state, from);', '')],
    killer: killedBy(
      regressions,
      'a follower stops with an error if a leader would overwrite its committed entries',
    ),
  },
  {
    id: 'R9-confirmed-before-save',
    story: 'A follower confirms entries before they are on its disk.',
    rule: 'A server answers only when the entries are on its disk.',
    edits: [
      edit(
        follower,
        'sendAfterSave(state, response, matchIndex);',
        'state.output.sendNow.push(response);',
      ),
    ],
    killer: killedBy(
      `${tests}/async-storage.test.ts`,
      'async_storage_writes: a follower acknowledges only entries that it has persisted',
    ),
  },
  {
    id: 'S9-leader-counts-unsaved',
    story:
      'A leader counts its own copy of an entry before it is on disk, and can lose a committed entry in a crash.',
    rule: 'The leader counts its own copy only when it is on disk, like all others.',
    edits: [
      edit(
        'music-raft/raft/role.ts',
        'return state.saves.savedIndex;',
        'return state.log.lastIndex;',
      ),
    ],
    killer: killedBy(
      `${tests}/log.test.ts`,
      'TestSingleNodeCommit: a single node commits an entry once it is on disk',
    ),
  },
  {
    id: 'S18-gap-in-entries',
    story: 'The leader skips an entry between two messages.',
    rule: 'Entries are sent without a gap. Sender and receiver check it.',
    edits: [
      edit(
        replication,
        'progress.nextIndex += entries.length;',
        'progress.nextIndex += entries.length + 1;',
      ),
    ],
    killer: killedBy(
      `${tests}/flow-control.test.ts`,
      'log replication: entries split over several AppendEntries messages are sent in order',
    ),
  },
  {
    id: 'L1-dead-disk-keeps-leading',
    story:
      'A leader whose disk does not answer goes on with heartbeats. Nothing can be written, and nobody else is elected.',
    rule: 'A leader whose write to the disk is overdue hands over.',
    edits: [
      edit('music-raft/shell/health/hand-over.ts', 'savingTicks >= facts.deadlineTicks', 'false'),
    ],
    killer: killedBy(
      'music-raft/shell/health/hand-over.test.ts',
      'a leader transfers leadership once a disk write has been pending for 50 ticks',
    ),
  },
  {
    id: 'L5-window-never-reset',
    story:
      'After answers were lost, the leader sends a follower no more entries until it is restarted.',
    rule: 'If a follower does not answer for an election timeout, the leader asks whether its entries have arrived.',
    edits: [edit(leader, 'askForOverdue(state, progress);', ';')],
    killer: killedBy(
      `${tests}/flow-control.test.ts`,
      'log replication: if all acks for a full window are lost',
    ),
  },
]
