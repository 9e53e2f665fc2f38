import { edit, killedBy, type Mutation } from './mutation.ts'

const handOver = 'music-raft/shell/health/hand-over.ts'
const replication = 'music-raft/raft/replication.ts'
const overdue = 'music-raft/shell/health/overdue.ts'
const TABLE = 'test/half-failures/music.slow.test.ts'
const POLICY = 'music-raft/shell/health/hand-over.test.ts'
const NO_HARM = 'music-raft/test/simulation/no-harm.long.test.ts'

function seenBySimulation(what: RegExp) {
  const file = 'music-raft/test/simulation/half-failures.slow.test.ts'
  return killedBy(
    file,
    'under lasting partial failures, music queue nodes that report ready serve requests',
    what,
  )
}

/** Known bugs by which the music fails beside a node with a gray failure. */
export const halfFailuresRaft: readonly Mutation[] = [
  {
    id: 'L12-unreachable-leader-stays',
    story: 'No follower can open a connection to the leader. Its heartbeats arrive, so it stays.',
    rule: 'A leader whom no majority reaches hands over.',
    edits: [edit(handOver, "return 'unreachable';", 'return null;')],
    killer: killedBy(TABLE, 'packets to its peer port are dropped', /get no answer/),
    also: seenBySimulation(/No majority is ready/),
  },
  {
    id: 'L12-one-follower-deposes',
    story: 'One follower with a bad link deposes a leader whom all others reach.',
    rule: 'A leader stays while a majority reaches it.',
    edits: [
      edit(handOver, '!isMajority(facts.raft, heard.length + 1)', 'heard.length < active.length'),
    ],
    killer: killedBy(POLICY, 'a leader keeps leading while a majority can reach it'),
    also: seenBySimulation(/Needless election/),
  },
  {
    id: 'L12-slow-leader-stays',
    story: 'The links of the leader are too slow for the writes. It commits too late, and stays.',
    rule: 'A leader that cannot commit in time hands over.',
    edits: [edit(handOver, 'facts.uncommittedTicks >= facts.backoffTicks', 'false')],
    killer: killedBy(
      POLICY,
      'a leader whose heartbeats arrive but whose entries are all lost gives up leadership after a timeout',
    ),
  },
  {
    id: 'L12-slow-leader-elected-again',
    story:
      'A node with slow links wins an election with its long log. Nobody is served until it has sent all of that log.',
    rule: 'A new leader hands over too, if it cannot commit its first entry.',
    edits: [
      edit(
        handOver,
        'if (!couldElect)',
        'if (!couldElect || facts.raft.commitIndex < facts.raft.terms.at(-1).from)',
      ),
    ],
    killer: killedBy(
      'music-raft/shell/health/slow-leader.test.ts',
      'is elected with a backlog',
      /no write is committed/,
    ),
  },
  {
    id: 'L12-slow-reads-depose',
    story:
      'All links are slow. Followers call a late answer "cut off", and each leader hands over to one with the same links.',
    rule: 'A leader stays while the requests of a majority reach it, however late.',
    edits: [
      edit(
        'music-raft/raft/read-index.ts',
        'state.reads.confirm(message.readIndex);',
        'state.lateTick = unansweredTicks(state) >= 0.4 * Math.max(100, state.options.readTimeoutTicks) ? state.tick : NaN; state.reads.confirm(message.readIndex);',
      ),
      edit(
        'music-raft/raft/follower.ts',
        'unansweredTicks(state) >= state.options.electionTimeoutMinTicks',
        '(unansweredTicks(state) >= state.options.electionTimeoutMinTicks || state.tick - unansweredTicks(state) <= state.lateTick + 3)',
      ),
      edit('music-raft/raft/status.ts', 'peer.askedTick ?? 0', '0'),
      edit(
        handOver,
        'unheardTicks < facts.backoffTicks',
        'unheardTicks < 2 * facts.timing.electionTimeoutMinTicks',
      ),
    ],
    killer: killedBy(NO_HARM, 'allLinks:', /does harm/),
  },
  {
    id: 'L12-slow-disks-depose',
    story:
      'All disks are slow. The leader hands over when two writes take an election timeout, and nobody can be elected.',
    rule: 'A disk hangs when one write is overdue.',
    edits: [
      edit(
        handOver,
        'savingTicks >= facts.deadlineTicks',
        '2 * savingTicks >= facts.timing.electionTimeoutMaxTicks',
      ),
    ],
    killer: killedBy(NO_HARM, 'allDisks:', /does harm/),
  },
  {
    id: 'L12-ready-by-heartbeats',
    story:
      'A follower that cannot reach its leader says that it is ready, because it gets heartbeats.',
    rule: 'A node whose requests get no answer is not ready.',
    edits: [edit(overdue, 'requestTicks >= deadlineTicks', 'false')],
    killer: seenBySimulation(/is ready and does not serve/),
  },
  {
    id: 'L12-ready-though-behind',
    story: 'A follower that is minutes behind says that it is ready, and its reads time out.',
    rule: 'A node that does not apply its entries in time is not ready.',
    edits: [
      edit(overdue, '|| work.lastApplied < dueIndex', ''),
      edit(overdue, 'Math.max(readTicks,', 'Math.max('),
    ],
    killer: seenBySimulation(/is ready and does not serve/),
  },
  {
    id: 'L12-read-on-another-connection',
    story:
      'A follower proves its link by a read, but its writes need another connection, which cannot be opened.',
    rule: 'Reads and writes go to the leader on the same connection.',
    edits: [
      edit(
        'music-raft/shell/peers/peer.ts',
        "kind === 'TimeoutNow' ?",
        "kind === 'TimeoutNow' || kind === 'ReadIndex' ?",
      ),
    ],
    killer: killedBy(
      'test/half-failures/music.long.test.ts',
      'leader: new connections to it are dropped',
      /serves/,
    ),
  },
  {
    id: 'L12-ping-behind-entries',
    story:
      'On a slow link the keepalive ping waits behind the entries, and the connection is closed again and again.',
    rule: 'A connection lives while its bytes move.',
    edits: [
      edit(
        'common/rpc/keepalive.ts',
        'hasRead || now.unread > before.unread || now.unsent < before.unsent',
        'false',
      ),
    ],
    killer: killedBy(
      'common/rpc/keepalive.versions.test.ts',
      'keepalive does not drop a connection that is busy sending a large request over a 128 kbit/s link',
      /Connection dropped/,
    ),
  },
  {
    id: 'L12-slow-entries-sent-again',
    story:
      'A leader takes slow entries for lost ones and sends them again, until the link carries nothing else.',
    rule: 'Entries are sent again only when the follower says that it lacks them.',
    edits: [
      edit(
        replication,
        'progress.waitingSince = state.tick; if (state.log.term(nextIndex - 1) !== null)',
        'pauseReplication(state, progress); if (false)',
      ),
      edit(replication, 'state.options.minInflightBytes + inflight.recentBytes', 'Infinity'),
    ],
    // If the first copies get through in time, it is a read that waits behind the later ones.
    killer: killedBy(
      TABLE,
      'links of 128 kbit/s',
      /has caught up|a link to it, was too slow|is behind its leader/,
    ),
    also: seenBySimulation(/has not caught up/),
  },
]
