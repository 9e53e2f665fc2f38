import { edit, killedBy, type Mutation, seenBy } from './mutation.ts'

const tests = 'music-raft/raft/test'
const oldDisks = 'music-raft/test/simulation/old-disks.slow.test.ts'
const coordinator = 'picture-2pc/protocol/coordinator.ts'
const handshakeSafety = 'picture-2pc/protocol/handshake-safety.test.ts'

/** Bugs that this code once had. `npm run repro -- ID` shows each at work. */
export const ownBugs: readonly Mutation[] = [
  {
    id: 'O9-leads-unsaved-term',
    story: 'A candidate with all votes begins to lead before the term is on its own disk.',
    rule: 'A server leads only when the term is on its own disk.',
    edits: [
      edit(
        'music-raft/raft/election.ts',
        'return saved.currentTerm === currentTerm && saved.votedFor === id;',
        'return saved.currentTerm <= currentTerm && id > 0;',
      ),
    ],
    killer: killedBy(
      `${tests}/async-storage.test.ts`,
      'a candidate does not become leader before its term is persisted',
    ),
  },
  {
    id: 'R24-former-life-counts',
    story:
      'A member left, lost its disk and came back. The leader still counts what it had confirmed before.',
    rule: 'When a member comes back, the leader forgets what it knew about it.',
    edits: [
      edit(
        'music-raft/raft/membership.ts',
        'if (leader.progress.get(id)?.leavingSince === null)',
        'if (leader.progress.has(id))',
      ),
    ],
    killer: killedBy(
      `${tests}/membership.test.ts`,
      'a removed and re-added server starts with fresh progress: its earlier acks do not count',
    ),
  },
  {
    id: 'L5-lost-probe-not-repeated',
    story:
      'A leader asks a follower once where their logs agree. If that is lost, it never asks again.',
    rule: 'Every heartbeat asks again, until there is an answer.',
    edits: [
      edit(
        'music-raft/raft/replication.ts',
        "if (mode.kind === 'probe' && mode.probeSent && !heartbeat)",
        "if (mode.kind === 'probe' && mode.probeSent)",
      ),
    ],
    killer: killedBy(
      `${tests}/flow-control.test.ts`,
      'log replication: a lost probe is resent even if frequent reads keep resetting the heartbeat timer',
    ),
  },
  {
    id: 'L5-late-refusal-ignored',
    story:
      'A leader believes only the answer to its latest question. Far followers always answer an older one, and never catch up.',
    rule: 'A refusal counts because of what it says about the follower’s log, even if it answers an earlier question.',
    edits: [
      edit(
        'music-raft/raft/replication.ts',
        'if (next >= progress.nextIndex ||',
        'if (next >= progress.nextIndex || state.sequence - sequence > 1 ||',
      ),
    ],
    killer: killedBy(`${tests}/slow-links.test.ts`, 'when answers take 6 ticks'),
    also: seenBy(/not settled/),
  },
  {
    id: 'S16-empty-log-before-snapshot',
    story: 'A node that was killed after its second snapshot stops at every start.',
    rule: 'An empty log continues after the snapshot.',
    edits: [
      edit(
        'music-raft/shell/storage/raft-storage.ts',
        'if (image.next === null || image.next > snapshotIndex) return entries;',
        'return entries;',
      ),
    ],
    killer: killedBy(
      'music-raft/shell/storage/install-crash.test.ts',
      'over an earlier snapshot and no entry leaves a usable disk if, at any step, the process',
    ),
  },
  {
    id: 'S14-long-log-in-one-turn',
    story: 'A node that starts with a long log applies it in one turn, and misses every heartbeat.',
    rule: 'A node applies a long log in parts, and sends heartbeats in between.',
    edits: [
      edit(
        'music-raft/shell/loop.ts',
        'if (this.#clock.now() < until) continue;',
        'if (until > 0) continue;',
      ),
    ],
    killer: killedBy(
      'music-raft/shell/loop-turns.test.ts',
      'applying a long log yields to the event loop between batches',
    ),
  },
  {
    id: 'R23-cluster-taken-from-candidate',
    story:
      'A new node takes the name of the cluster from a candidate, which may belong to a cluster that was given up.',
    rule: 'A new node joins the cluster of the leader that sends it entries.',
    edits: [
      edit(
        'music-raft/shell/peers/membership-check.ts',
        'if (fromLeader && own ===',
        'if (own ===',
      ),
    ],
    killer: killedBy(
      'music-raft/shell/peers/peer.test.ts',
      'a node without a cluster id adopts that of a leader',
    ),
  },
  {
    id: 'R25-term-zero-not-checked',
    story:
      'A node starts on a copy of its disk from before the first election, and asks nobody whether that is an old one.',
    rule: 'Every disk that may vote is compared with what the other nodes remember.',
    edits: [
      edit(
        'music-raft/shell/integrity/stale-disk-detector.ts',
        'if (durable === null)',
        'if (durable === null || durable.term === 0)',
      ),
    ],
    killer: killedBy(
      oldDisks,
      'a node that has acknowledged entries refuses to start on a copy of its disk from before the first election',
      /it has begun with the old/,
    ),
  },
  {
    id: 'R25-two-histories',
    story:
      'An old disk has voted twice in a term. Two logs have different entries with the same terms and indexes, and both are served.',
    rule: 'A follower compares a digest of its log with the leader’s, and ends if they differ.',
    edits: [
      edit(
        'music-raft/shell/integrity/log-digests.ts',
        "if ((own - base) >>> 0 !== sum) return 'different';",
        '',
      ),
    ],
    killer: killedBy(
      oldDisks,
      'if a disk rollback made the cluster overwrite committed entries',
      /Two histories/,
    ),
  },
  {
    id: 'P18-lost-end-told-for-ever',
    story:
      'A coordinator that lost its end record repeats a commit for ever, because all others have forgotten the transaction.',
    rule: 'A commit is finished only when its end record is on disk.',
    edits: [
      edit(
        coordinator,
        '...open.map(({ transactionId }) => transactionId), ...this.#ending',
        '...open.map(({ transactionId }) => transactionId)',
      ),
    ],
    killer: killedBy(
      'picture-2pc/protocol/coordinator.test.ts',
      'coordinator: participants are not told that they may forget a commit until its end record is durable',
    ),
  },
  {
    id: 'P20-early-commit-not-remembered',
    story:
      'A participant learns a commit before the handshake, and then accepts a copy of the coordinator’s disk that lacks it.',
    rule: 'A participant stores with each commit a position in the coordinator’s log that includes the commit record.',
    edits: [
      edit(
        'picture-2pc/protocol/fencing.ts',
        'this.lineage.endOf(origin.incarnation) ?? this.logPosition',
        '{ ...origin, position: 0 }',
      ),
    ],
    killer: killedBy(
      handshakeSafety,
      'a coordinator on a stale disk clone is fenced if even one participant knows of a commit that the clone lacks',
      /agreement/,
    ),
  },
  {
    id: 'P20-accepted-on-an-old-reply',
    story:
      'A copy of the coordinator is accepted, although the original has committed more since the copy asked.',
    rule: 'A participant accepts an incarnation only if that has judged all that the participant knows.',
    edits: [edit('picture-2pc/protocol/handshake.ts', 'judged === undefined', 'true')],
    killer: killedBy(
      'picture-2pc/test/explorer/explorer.test.ts',
      'with a changed disk',
      /one commits what another aborts/,
    ),
  },
  {
    id: 'P20-commit-from-a-superseded-disk',
    story:
      'A copy of the coordinator has presumed abort. Then the original disk is started, and tells another participant to commit.',
    rule: 'A participant takes a decision only from the incarnation that it has accepted.',
    edits: [
      edit(
        'picture-2pc/protocol/participant.ts',
        "isFenced ? 'unknown' : input.answer",
        'input.answer',
      ),
    ],
    killer: killedBy(
      handshakeSafety,
      'once a coordinator on a stale disk clone has presumed abort',
      /agreement/,
    ),
  },
  {
    id: 'P20-empty-disk-erases-memory',
    story:
      'A coordinator on an empty disk makes the participants forget that a copy has superseded the original disk.',
    rule: 'A participant remembers its position in each log that it has accepted.',
    edits: [edit('picture-2pc/protocol/handshake.ts', '[formerly, committed]', '[committed]')],
    killer: killedBy(
      handshakeSafety,
      'a coordinator replaced by its clone is fenced when it restarts',
      /agreement/,
    ),
  },
  {
    id: 'P20-commit-overtakes-hello',
    story:
      'A participant votes yes and restarts on an older copy. It passes the handshake, because the commit is decided while Hello is in flight.',
    rule: 'A reply to Hello counts only if that Hello named the participant’s position at its last commit.',
    edits: [
      edit('picture-2pc/protocol/fencing.ts', 'isOutdated(input, participant.committed)', 'false'),
    ],
    killer: killedBy(
      'picture-2pc/protocol/fencing.test.ts',
      'after voting yes is treated as outdated only if that disk lacks its prepare record',
    ),
  },
]
