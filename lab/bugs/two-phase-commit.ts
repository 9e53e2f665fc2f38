import { edit, killedBy, type Mutation } from './mutation.ts'

const coordinator = 'picture-2pc/protocol/coordinator.ts'
const guard = 'picture-2pc/protocol/fencing.ts'
const participant = 'picture-2pc/protocol/participant.ts'
const handshake = 'picture-2pc/protocol/handshake.ts'
const simulation = 'picture-2pc/test/simulation/simulation.slow.test.ts'
const seeds = 'seeded simulations'
const participantTest = 'picture-2pc/protocol/participant.test.ts'
const coordinatorTest = 'picture-2pc/protocol/coordinator.test.ts'

const forcedPrepare = "this.#record('force', { type: 'prepare', transaction });"

/** Known bugs of two-phase commit: votes, decisions, locks, and questions about decisions. */
export const twoPhaseCommit: readonly Mutation[] = [
  {
    id: 'P4-vote-not-forced',
    story: 'A participant writes its yes without fsync, and a crash loses it.',
    rule: 'The prepare record is written with fsync.',
    edits: [edit(participant, forcedPrepare, forcedPrepare.replace('force', 'write'))],
    killer: killedBy(simulation, seeds, /termination|agreement/),
  },
  {
    id: 'O16-vote-in-memory',
    story: 'Votes and locks are only in memory, and a participant that restarts forgets its yes.',
    rule: 'Each vote is a record in the log, which a restart reads.',
    edits: [
      edit(participant, forcedPrepare, "this.state.apply({ type: 'prepare', transaction });"),
    ],
    killer: killedBy(simulation, seeds, /commits without being prepared/),
  },
  {
    id: 'H1-if-match-ignored',
    story:
      'A participant votes yes although If-Match names another version, and an update is lost.',
    rule: 'A participant compares If-Match with its picture before it votes.',
    edits: [edit('picture-2pc/protocol/pictures.ts', '!ifMatch.includes(picture.sha256)', 'false')],
    killer: killedBy(
      'picture-2pc/test/simulation/if-match.slow.test.ts',
      'in simulated clusters, a change with If-Match never commits on a different version of the picture',
      /If-Match was not met/,
    ),
  },
  {
    id: 'P5-decision-not-forced',
    story: 'The coordinator writes its commit without fsync, and a crash turns it into an abort.',
    rule: 'The commit record is written with fsync. With it the transaction is decided.',
    edits: [
      edit(
        coordinator,
        "this.#record('force', this.#commitRecord(decided, requestKey))",
        "this.#record('write', this.#commitRecord(decided, requestKey))",
      ),
    ],
    killer: killedBy(simulation, seeds, /agreement|expected/),
  },
  {
    id: 'P19-ack-before-commit-is-saved',
    story: 'A participant acknowledges a commit that is not on its disk yet.',
    rule: 'A participant acknowledges a commit when its own commit record is on disk.',
    edits: [
      edit(
        participant,
        "this.#record('force', { type: 'commit', transactionId, position });",
        "this.#record('write', { type: 'commit', transactionId, position });",
      ),
    ],
    killer: killedBy(simulation, seeds, /agreement|termination|answer|called finished/),
  },
  {
    id: 'P1-ack-of-unknown',
    story: 'A participant acknowledges the commit of a transaction it never prepared.',
    rule: 'The commit of an unknown transaction is an error, and the coordinator sends it again.',
    edits: [
      edit(
        participant,
        "return castVote === null || castVote === 'yes' ? 'UNKNOWN_TRANSACTION' : 'DECISION_CONFLICT';",
        'return null;',
      ),
    ],
    killer: killedBy(participantTest, 'GlobalCommit of what was never prepared'),
  },
  {
    id: 'O15-P1-lost-vote-acknowledged',
    story: 'A participant that lost its vote in a crash acknowledges the commit.',
    rule: 'A vote is written with fsync, and the commit of an unknown transaction is an error.',
    edits: [
      edit(participant, forcedPrepare, forcedPrepare.replace('force', 'write')),
      edit(
        participant,
        "return castVote === null || castVote === 'yes' ? 'UNKNOWN_TRANSACTION' : 'DECISION_CONFLICT';",
        'return null;',
      ),
    ],
    killer: killedBy(simulation, seeds, /p\d.png on n\d|answer/),
  },
  {
    id: 'P9-decides-by-itself',
    story: 'A participant in doubt aborts because none of the others knows the decision.',
    rule: 'A participant in doubt waits until one of the others has the decision on its disk.',
    edits: [
      edit(
        participant,
        "if (answer === 'commit' || answer === 'abort') { this.#decide(prepared, answer,",
        "if (answer === 'commit' || answer === 'abort' || answer === null || answer === 'inDoubt') { this.#decide(prepared, answer === 'commit' ? 'commit' : 'abort',",
      ),
    ],
    killer: killedBy(simulation, seeds, /agreement/),
  },
  {
    id: 'O14-lock-freed-by-name',
    story: 'The abort of one transaction frees the lock of another on the same picture.',
    rule: 'A lock belongs to a transaction, and only it releases it.',
    edits: [
      edit(
        participant,
        'if (this.state.committed.has(message.transactionId)) { return decision',
        "if (decision === 'abort') this.state.locks.delete(message.filename); if (this.state.committed.has(message.transactionId)) { return decision",
      ),
    ],
    killer: killedBy(
      participantTest,
      'participant: aborting one transaction does not release a lock held by another',
    ),
  },
  {
    id: 'P8-locks-do-not-hold',
    story: 'Two transactions prepare on the same picture at the same time.',
    rule: 'A locked picture votes no.',
    edits: [
      edit(
        participant,
        "if (state.locks.has(filename)) return 'PICTURE_LOCKED';",
        'state.locks.delete(filename);',
      ),
    ],
    killer: killedBy(simulation, seeds, /only its own transaction may release a lock/),
  },
  {
    id: 'O18-never-asks',
    story: 'A participant in doubt never asks for the decision, and its lock stays for ever.',
    rule: 'A participant in doubt asks the coordinator and the other participants until it gets an answer.',
    edits: [edit(participant, "this.#emit({ kind: 'ask', to, decisionRequest });", 'void to;')],
    killer: killedBy(simulation, seeds, /termination/),
  },
  {
    id: 'P3-abort-presumed-while-preparing',
    story: 'The coordinator answers "aborted" about a transaction it may still commit.',
    rule: 'The answer about a transaction that is not decided yet is "pending". Only an unknown transaction counts as aborted.',
    edits: [
      edit(
        coordinator,
        "if (transaction?.state === 'preparing') return 'pending';",
        "if (transaction?.state === 'preparing') return 'abort';",
      ),
    ],
    killer: killedBy(simulation, seeds, /agreement/),
  },
  {
    id: 'P6-no-taken-for-yes',
    story: 'The coordinator commits although a participant voted no.',
    rule: 'A commit needs the yes of every participant.',
    edits: [
      edit(
        coordinator,
        "votes.every((vote) => vote?.vote === 'commit')",
        "votes.every((vote) => vote?.vote !== 'none')",
      ),
    ],
    killer: killedBy(simulation, seeds, /unanimity/),
  },
  {
    id: 'P6-yes-taken-for-no',
    story: 'The coordinator aborts although every participant voted yes and nothing failed.',
    rule: 'If all vote yes in time, the coordinator commits.',
    edits: [
      edit(
        coordinator,
        "votes.every((vote) => vote?.vote === 'commit')",
        "votes.every((vote) => vote?.vote === 'commit') && votes.length < 3",
      ),
    ],
    killer: killedBy(simulation, seeds, /non-triviality/),
  },
  {
    id: 'O17-failure-taken-for-ack',
    story: 'The coordinator forgets a commit that a participant has not acknowledged.',
    rule: 'A commit is forgotten when all have acknowledged it.',
    edits: [
      edit(
        coordinator,
        'this.#onDeliveryFailed(input.transactionId, input.from, input.reason, now);',
        'this.#onAck(input.transactionId, input.from);',
      ),
    ],
    killer: killedBy(simulation, seeds, /agreement|termination|answer/),
  },
  {
    id: 'O17-told-once',
    story:
      'The coordinator sends its decision once, and a participant that misses it never gets it.',
    rule: 'The coordinator repeats a commit, with growing delays, until it is acknowledged.',
    edits: [
      edit(
        'picture-2pc/protocol/delivery.ts',
        'attempt.nextAt = now + this.#timing.ackTimeout * 1.5;',
        'attempt.nextAt = Number.POSITIVE_INFINITY;',
      ),
      edit(
        'picture-2pc/protocol/delivery.ts',
        'attempt.nextAt = now + Math.min(this.#timing.first * 2 ** attempt.failures, this.#timing.most);',
        '',
      ),
    ],
    killer: killedBy(simulation, seeds, /termination|forgotten/),
  },
  {
    id: 'P16-promise-forgotten',
    story:
      'A participant that has not voted tells another one to abort. Then it crashes, and votes yes after its restart.',
    rule: 'A VoteRequest is meant for one incarnation of a participant. After a restart it is refused.',
    edits: [
      edit(
        participant,
        "return to === this.state.lineage.incarnation ? null : no('NODE_RESTARTED');",
        'return null;',
      ),
    ],
    killer: killedBy(
      'picture-2pc/test/simulation/late-vote.slow.test.ts',
      'a participant that has not voted and answers an in-doubt peer "abort" never votes yes afterwards',
      /agreement/,
    ),
  },
  {
    id: 'P20-answers-for-an-earlier-run',
    story: 'A participant on an older copy of its disk says that it never voted, though it did.',
    rule: 'A missing record proves that there was no vote only if the participant has run without a break since then.',
    edits: [
      edit(
        participant,
        'request.origin === null || request.to !== this.state.lineage.incarnation',
        'false',
      ),
    ],
    killer: killedBy(
      'picture-2pc/protocol/termination.test.ts',
      'a restarted participant with no record of a transaction tells a peer "unknown"',
    ),
  },
  {
    id: 'P20-older-copy-takes-part',
    story:
      'A participant is started on the copy of its disk of the day before, and nobody notices.',
    rule: 'If the log ends before a position that the participant had confirmed, it is an older copy, and the participant stops.',
    edits: [edit(participant, "verdict === 'stop'", 'false')],
    killer: killedBy(
      'picture-2pc/protocol/participant.test.ts',
      'a participant stops if the coordinator’s handshake shows that the participant’s disk was rolled back or superseded by another',
    ),
  },
  {
    id: 'P20-older-coordinator-takes-over',
    story:
      'A coordinator is started on an older copy of its disk, and answers "aborted" for transactions that committed.',
    rule: 'A coordinator stops when a participant knows a later position in its log.',
    edits: [edit(handshake, '!lineage.covers(at)', 'false')],
    killer: killedBy(
      'picture-2pc/protocol/coordinator-recovery.test.ts',
      'a coordinator whose log is shorter than a participant remembers fences itself: no new transaction',
    ),
  },
  {
    id: 'P20-presumes-before-all-are-heard',
    story:
      'A coordinator on an older copy of its disk answers "aborted" while the participant that knows better is down.',
    rule: 'After a restart the coordinator answers "aborted" for an unknown transaction only when all participants have accepted it.',
    edits: [
      edit(guard, 'reply === null || !allAnswered', 'reply === null'),
      edit(guard, '.every(({ acceptedBy }) => acceptedBy !== null)', '.length > 0'),
    ],
    killer: killedBy(
      'picture-2pc/test/explorer/explorer.test.ts',
      'with a changed disk',
      /one commits what another aborts/,
    ),
  },
  {
    id: 'P7-hanging-prepare',
    story: 'A VoteRequest arrives after the abort of its transaction, and its lock stays for ever.',
    rule: 'A participant remembers each abort, even if it never prepared the transaction.',
    edits: [
      edit(
        participant,
        "// The VoteRequest may still arrive, after its own abort. Then it must be refused. this.#voteCache.record(message, 'TRANSACTION_ABORTED');",
        '',
      ),
    ],
    killer: killedBy(participantTest, 'a VoteRequest that arrives after its abort gets a no'),
  },
  {
    id: 'P18-commit-forgotten',
    story:
      'A checkpoint leaves out committed transactions, and a commit that is repeated after a restart is unknown.',
    rule: 'A checkpoint has every commit that the coordinator may repeat.',
    edits: [
      edit(
        'picture-2pc/protocol/participant-state.ts',
        'committed: [...this.committed],',
        'committed: [],',
      ),
    ],
    killer: killedBy(simulation, seeds, /agreement|termination|answer|UNKNOWN|called finished/),
  },
  {
    id: 'O21-repeat-refused',
    story: 'A repeated VoteRequest is refused because its own transaction has locked the picture.',
    rule: 'A repeated VoteRequest gets the same vote as before.',
    edits: [
      edit(
        participant,
        'if (prepared !== undefined) { return sameTransaction',
        'if (false) { return sameTransaction',
      ),
    ],
    killer: killedBy(
      participantTest,
      'a duplicate VoteRequest before the decision gets the same yes',
    ),
  },
  {
    id: 'P6-decision-reversed',
    story: 'A participant that committed acknowledges the abort of the same transaction.',
    rule: 'A decision never changes. The opposite decision is an error.',
    edits: [
      edit(
        participant,
        "return decision === 'commit' ? null : 'DECISION_CONFLICT';",
        'return null;',
      ),
    ],
    killer: killedBy(
      participantTest,
      'participant: a decision that contradicts the earlier one is rejected',
    ),
  },
  {
    id: 'P12-old-coordinator-not-fenced',
    story: 'Two copies of the coordinator run, and the older one goes on starting transactions.',
    rule: 'A participant accepts one incarnation of a coordinator, and refuses all others.',
    edits: [
      edit(
        participant,
        "if (!this.#hasAccepted(coordinatorId, origin)) return no('COORDINATOR_FENCED');",
        '',
      ),
    ],
    killer: killedBy(
      participantTest,
      'participant: a VoteRequest from an unrecognized coordinator process is refused',
    ),
  },
  {
    id: 'T13-name-with-separator',
    story: 'A picture can have the name "../../etc/passwd".',
    rule: 'The name of a picture has no slash and no control character, and is not a folder.',
    edits: [edit('picture-2pc/shell/picture-name.ts', 'FORBIDDEN.test(name) ||', '')],
    killer: killedBy('picture-2pc/shell/picture-name.test.ts', 'pictureName rejects non-strings'),
  },
  {
    id: 'P2-presumes-for-others',
    story:
      'A coordinator answers "aborted" about a transaction of another coordinator or of another disk.',
    rule: 'A coordinator may answer "aborted" for an unknown transaction only if it was started with the same log.',
    edits: [
      edit(
        guard,
        'if (this.fenced || origin.log !== log || this.incarnationOf(from.name) !== from.incarnation)',
        'if (false)',
      ),
    ],
    killer: killedBy(
      coordinatorTest,
      'a coordinator does not presume abort for a transaction begun by another coordinator',
    ),
  },
  {
    id: 'S6-duty-loop-sends-before-save',
    story: 'A process answers before its records are on disk.',
    rule: 'Answers wait until the records before them are on disk.',
    edits: [
      edit(
        'picture-2pc/shell/effect-loop.ts',
        'if (this.#flush) await this.#save();',
        'if (this.#flush) void this.#save();',
      ),
    ],
    killer: killedBy(
      'picture-2pc/shell/effect-loop.test.ts',
      'EffectLoop: a message queued after a forced log record is not sent until the record is on disk',
    ),
  },
  {
    id: 'S6-loop-runs-twice',
    story:
      'An output submits an input, and the main loop starts a second time. A checkpoint overtakes a record, and the node cannot start again.',
    rule: 'The main loop takes no input while a write is under way.',
    edits: [
      edit(
        'picture-2pc/shell/effect-loop.ts',
        'this.#running = this.#run()',
        'this.#scheduled = false; this.#running = this.#run()',
      ),
    ],
    killer: killedBy(
      'picture-2pc/shell/effect-loop.test.ts',
      'EffectLoop: a checkpoint waits for earlier log records to reach the disk',
    ),
  },
  {
    id: 'S6-failed-save-taken-for-done',
    story: 'A write fails and the process goes on, though the system has lost the data.',
    rule: 'After a failed write the process ends, because a later fsync could succeed without the lost data.',
    edits: [
      edit('common/record-log/record-log.ts', "throw this.#fail(error, 'writing to the log');", ''),
    ],
    killer: killedBy(simulation, seeds, /agreement|termination|expected|CorruptLog/),
  },
]
