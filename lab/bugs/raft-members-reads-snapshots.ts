import { edit, killedBy, type Mutation, seenBy } from './mutation.ts'

const follower = 'music-raft/raft/follower.ts'
const membership = 'music-raft/raft/membership.ts'
const readIndex = 'music-raft/raft/read-index.ts'
const tests = 'music-raft/raft/test'
const reads = `${tests}/reads.test.ts`
const regressions = `${tests}/regressions.test.ts`
const stories = `${tests}/stories.test.ts`

/** Known bugs of changes of members, linearizable reads and snapshots. */
export const raftMembersReadsSnapshots: readonly Mutation[] = [
  {
    id: 'R2-no-membership-barrier',
    story: 'A new leader changes the membership before its no-op is committed (Ongaro, 2015).',
    rule: 'A change waits until an entry of the leader’s own term is committed.',
    edits: [
      edit(membership, "if (!hasCommittedInTerm(state)) return 'noOwnTermCommit';", ''),
      edit(
        'music-raft/raft/invariants.ts',
        "assert(state.log.term(state.commitIndex) === state.currentTerm, 'an entry of this term is committed before the members change');",
        '',
      ),
    ],
    killer: killedBy(
      stories,
      'Raft stays safe when a partitioned leader and its successor each try to remove the other from the cluster',
      /Election Safety|Leader Completeness|State Machine Safety/,
    ),
  },
  {
    id: 'R3-config-not-rolled-back',
    story: 'A configuration stays in force although the entry that brought it was overwritten.',
    rule: 'The latest configuration in the log is in force. If its entry is removed, the one before is in force again.',
    edits: [
      edit(
        'music-raft/raft/log-writes.ts',
        'if (!state.configurations.truncateFrom(from)) return;',
        'if (from > 0) return;',
      ),
    ],
    killer: killedBy(regressions, 'a configuration takes effect when it is appended'),
  },
  {
    id: 'R4-snapshot-keeps-config',
    story: 'After a snapshot an uncommitted configuration of the old log is still in force.',
    rule: 'After a snapshot is installed, its configuration is in force, and none of the old log.',
    edits: [edit(follower, 'state.configurations.restore(index, configuration);', '')],
    killer: killedBy(regressions, 'when a snapshot replaces a conflicting log'),
  },
  {
    id: 'R5-snapshot-keeps-tail',
    story: 'A snapshot is installed, and the conflicting end of the old log is kept.',
    rule: 'A log that conflicts with the snapshot is removed as a whole (Figure 5.3).',
    edits: [
      edit(
        follower,
        'log.resetTo({ term, index });',
        'const tail = log.lastIndex > index ? log.slice(index + 1, 1e9, 1e9) : []; log.resetTo({ term, index }); log.append(tail);',
      ),
    ],
    killer: killedBy(
      `${tests}/snapshots.test.ts`,
      'a snapshot discards a conflicting log entirely',
    ),
  },
  {
    id: 'R10-read-before-noop',
    story: 'A new leader answers a read before it knows what is committed.',
    rule: 'A leader answers reads only after the no-op of its own term is committed.',
    edits: [edit(readIndex, 'reads.waiting > 0 && hasCommittedInTerm(state)', 'reads.waiting > 0')],
    killer: killedBy(reads, 'TestReadOnlyForNewLeader'),
    also: seenBy(/Linearizability/),
  },
  {
    id: 'R11-read-context-reused',
    story: 'Answers to messages that were sent before a read confirm the read.',
    rule: 'Only answers to messages that were sent after the read show that the leader still led.',
    edits: [
      edit(
        readIndex,
        'confirmedSequence(state, leader) <= attempt.sequence',
        'confirmedSequence(state, leader) === 0',
      ),
    ],
    killer: killedBy(
      stories,
      'a heartbeat response from before a partition does not confirm a deposed leader’s read',
    ),
  },
  {
    id: 'R12-deposed-leader-answers',
    story: 'A leader that lost its role and got it again answers reads from before.',
    rule: 'After a change of role, term or leader every read starts again.',
    edits: [
      edit(
        'music-raft/raft/role.ts',
        'state.verifiedIndex = 0; state.reads.restart();',
        'state.verifiedIndex = 0;',
      ),
    ],
    killer: killedBy(
      reads,
      'a leader that is deposed before a quorum confirms a read does not serve it',
    ),
  },
  {
    id: 'O7-read-commits-unverified',
    story:
      'A follower commits entries up to a read index, though it does not know that its log agrees with the leader up to there.',
    rule: 'A read index commits only entries that the present leader has confirmed.',
    edits: [
      edit(
        readIndex,
        'commitTo(state, Math.min(message.readIndex, state.verifiedIndex));',
        'commitTo(state, Math.min(message.readIndex, state.log.lastIndex));',
      ),
    ],
    killer: killedBy(
      reads,
      'a ReadIndex response does not make a follower commit entries that are not yet known to match the leader’s log',
    ),
  },
  {
    id: 'R19-removed-leader-goes-on',
    story: 'A leader goes on leading a cluster it has been removed from.',
    rule: 'A leader steps down when the configuration without it is committed.',
    edits: [
      edit(
        membership,
        'if (isVoter(configurations.current, state.id)) return false;',
        'if (state.id > 0) return false;',
      ),
    ],
    killer: killedBy(`${tests}/membership.test.ts`, 'confchange_v1_remove_leader'),
  },
  {
    id: 'S13-tail-fills-the-log',
    story:
      'So many entries stay in the log after a snapshot that it remains full: every write is refused for ever.',
    rule: 'At most a quarter of the log’s budget stays behind a snapshot.',
    edits: [
      edit(
        'music-raft/raft/compaction.ts',
        'if (bytes > (kept > pinned ? pinnedBytes : usualBytes)) break;',
        '',
      ),
    ],
    killer: killedBy(
      `${tests}/snapshots.test.ts`,
      'the entries that compaction retains for lagging followers take at most a quarter of maxLogBytes',
    ),
    also: seenBy(/not settled|requests are not answered/),
  },
]
