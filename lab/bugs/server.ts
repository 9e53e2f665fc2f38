import { edit, killedBy, type Mutation, seenBy } from './mutation.ts'

const loop = 'music-raft/shell/loop.ts'
const loopTest = 'music-raft/shell/loop.test.ts'
const queue = 'music-raft/queue'
const session = `${queue}/test/session.test.ts`

/** Known bugs of the queue, and of the code around the Raft protocol. */
export const server: readonly Mutation[] = [
  {
    id: 'O5-answer-before-commit',
    story: 'A client hears "Queued" when the leader has taken the entry, not when it is committed.',
    rule: 'A request is answered when its entry is applied, in the term it was taken in.',
    edits: [
      edit(
        'music-raft/shell/requests/pending-requests.ts',
        'this.#byIndex.set(index, pending);',
        'this.#byId.delete(pending.id); pending.resolve({ index, outcome: null });',
      ),
    ],
    killer: killedBy(
      'music-raft/shell/requests/pending-requests.test.ts',
      'PendingRequests: a request succeeds when the entry applied at its index has the term in which it was proposed',
    ),
  },
  {
    id: 'O5-another-entry-answers',
    story:
      'A client is told that its request was done, though the entry of another leader took its place.',
    rule: 'If an entry of another term is at its place, the request had no effect.',
    edits: [
      edit(
        'music-raft/shell/requests/pending-requests.ts',
        'if (pending.position?.term === term)',
        'if (term > 0)',
      ),
    ],
    killer: killedBy(
      'music-raft/shell/requests/pending-requests.test.ts',
      'a request had no effect if another entry is applied at its index',
    ),
  },
  {
    id: 'O9-driver-sends-before-save',
    story: 'The loop sends votes and confirmations before the disk has saved them.',
    rule: 'The loop saves first and sends then (§3.8).',
    edits: [
      edit(
        loop,
        'this.#pendingSaves.push({ save, send: [...send], releaseTo });',
        'this.#send(send); this.#pendingSaves.push({ save, send: [], releaseTo });',
      ),
    ],
    killer: killedBy(loopTest, 'a vote is sent only after it is on disk'),
  },
  {
    id: 'O9-only-in-memory',
    story: 'Term, vote and log are never written: a node that is killed has forgotten everything.',
    rule: 'Term, vote and log are on disk before the core is told that they are.',
    edits: [
      edit(
        'music-raft/shell/storage/raft-storage.ts',
        'const { first } = await this.#log.append(all.map(encoded));',
        'const first = this.#log.nextSequence;',
      ),
    ],
    killer: killedBy(
      'music-raft/shell/storage/raft-storage.test.ts',
      'any sequence of saves is read back correctly',
      /Property failed/,
    ),
    also: seenBy(/Durability/),
  },
  {
    id: 'L3-pause-is-caught-up',
    story:
      'After a pause all missed ticks come at once, and the node starts an election though a heartbeat is waiting.',
    rule: 'Ticks that were missed in a pause are left out.',
    edits: [edit(loop, 'i < maxTicks && this.#ticksDue >= 1;', 'this.#ticksDue >= 1;')],
    killer: killedBy(
      'music-raft/shell/loop-pause.test.ts',
      'a follower that resumes from a pause handles the queued heartbeat first',
    ),
  },
  {
    id: 'L7-bad-timeouts-accepted',
    story: 'An election timeout below the heartbeat is accepted: the cluster never keeps a leader.',
    rule: 'Timeouts that cannot work are refused at start, by name.',
    edits: [edit('music-raft/server/config.ts', 'if (min <= heartbeat) {', 'if (min < 0) {')],
    killer: killedBy('music-raft/server/config.test.ts', 'election timeout below the heartbeat'),
  },
  {
    id: 'S8-log-dropped-before-snapshot',
    story: 'The log is removed before the snapshot that replaces it is on disk.',
    rule: 'The log is removed only when the snapshot that replaces it is on disk.',
    edits: [
      edit(
        'music-raft/raft/node.ts',
        'if (restore === null || saves.savedIndex < restore.lastIncludedIndex) return null;',
        'if (restore === null) return null;',
      ),
      edit(
        loop,
        'this.#pendingSaves.push({ save, send: [...send], releaseTo });',
        'this.#release(releaseTo); this.#pendingSaves.push({ save, send: [...send], releaseTo: null });',
      ),
    ],
    killer: killedBy(
      loopTest,
      'a follower discards its log and acknowledges InstallSnapshot only once the installation is saved to disk',
    ),
  },
  {
    id: 'R16-retry-applied-twice',
    story: 'A client repeats a request after a timeout, and it takes effect twice.',
    rule: 'A request id is applied once; a repeat gets the first answer.',
    edits: [
      edit(
        'music-raft/raft/sessions.ts',
        'known === undefined || requestId > known.requestId',
        'known === undefined || requestId >= known.requestId',
      ),
    ],
    killer: killedBy(session, 'a repeated request takes effect once'),
    also: seenBy(/Exactly-once/),
  },
  {
    id: 'R16-dedupe-lost-in-snapshot',
    story: 'A node restored from a snapshot has forgotten which requests it has answered.',
    rule: 'The sessions are part of the state machine and of its snapshot.',
    edits: [edit(`${queue}/queue.ts`, 'new Sessions(sessions)', 'new Sessions()')],
    killer: killedBy(session, 'client sessions: cached responses survive a snapshot and a restart'),
  },
  {
    id: 'R17-random-in-apply',
    story:
      'Replicas order tracks with equal votes at random. They applied the same log, and their queues are different.',
    rule: 'What is applied depends on the log and on nothing else.',
    edits: [
      edit(
        `${queue}/track.ts`,
        'return b.votes - a.votes || a.order - b.order;',
        'return b.votes - a.votes || (a.order === b.order ? 0 : Math.random() - 0.5);',
      ),
    ],
    killer: killedBy(`${queue}/queue.test.ts`, 'queue: tracks are ordered by votes descending'),
    also: seenBy(/State hash/),
  },
  {
    id: 'R17-divergence-unseen',
    story: 'Nobody notices that the state of a replica is different from the leader’s.',
    rule: 'The replicas compare hashes of their state, and report a difference.',
    edits: [
      edit(
        'music-raft/shell/integrity/state-check.ts',
        'if (own === undefined ||',
        'if (own !== leader ||',
      ),
    ],
    killer: killedBy(
      'music-raft/shell/integrity/state-check.test.ts',
      'a node whose state hash differs from the leader’s counts as diverged until a later comparison with another node matches',
    ),
  },
]
