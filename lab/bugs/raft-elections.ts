import { edit, killedBy, type Mutation, seenBy } from './mutation.ts'

const election = 'music-raft/raft/election.ts'
const receive = 'music-raft/raft/receive.ts'
const role = 'music-raft/raft/role.ts'
const tests = 'music-raft/raft/test'
const paper = `${tests}/paper.test.ts`
const stories = `${tests}/stories.test.ts`

/** Known bugs of elections: terms, votes, and who may lead. */
export const raftElections: readonly Mutation[] = [
  {
    id: 'O3-lower-term-kept',
    story: 'A follower takes entries from a leader of a later term, but keeps its own term.',
    rule: 'A server that sees a higher term takes it over before it does anything else (§3.3).',
    edits: [
      edit(
        receive,
        'if (message.term <= state.currentTerm) return false;',
        "if (message.term <= state.currentTerm || message.type === 'AppendEntries') return false;",
      ),
    ],
    killer: killedBy(paper, 'TestFollowerUpdateTermFromMessage'),
  },
  {
    id: 'O4-late-votes-count',
    story: 'A candidate counts votes that it got in an earlier election, for an earlier term.',
    rule: 'A vote counts only in the election that asked for it.',
    edits: [
      edit(
        receive,
        'RequestVoteResponse: dropStale,',
        'RequestVoteResponse: handleRequestVoteResponse,',
      ),
      edit(
        election,
        'if (message.sequence <= role.sinceSequence || message.sequence > state.sequence) return;',
        '',
      ),
      edit(election, 'if (term !== asked) return;', ''),
    ],
    killer: killedBy(stories, 'votes from an earlier election elect no leader', /Election Safety/),
  },
  {
    id: 'O4-minority-elects',
    story:
      'A candidate leads with one vote less than a majority, so one term can have two leaders.',
    rule: 'A leader has the votes of a majority of the voters.',
    edits: [
      edit(
        'music-raft/raft/quorum.ts',
        'given >= quorum(voters.length)',
        'given >= quorum(voters.length) - 1',
      ),
    ],
    killer: killedBy(paper, 'TestLeaderElectionInOneRoundRPC'),
    also: seenBy(/Election Safety/),
  },
  {
    id: 'O6-candidate-stays',
    story: 'A candidate goes on although it has heard from the leader of its own term.',
    rule: 'A candidate that hears the leader of its term follows it (§3.4).',
    edits: [
      edit(
        receive,
        "becomeFollower(state, state.currentTerm, message.from, 'leaderFound');",
        "if (role.kind === 'follower') becomeFollower(state, state.currentTerm, message.from, 'leaderFound');",
      ),
    ],
    killer: killedBy(paper, 'TestCandidateFallback'),
  },
  {
    id: 'O9-vote-sent-before-save',
    story: 'A server sends its vote to the candidate before the vote is on its disk.',
    rule: 'Term and vote are on disk before they are sent (§3.8).',
    edits: [
      edit(
        election,
        'if (preVote) sendNow(state, response); else sendAfterSave(state, response);',
        'sendNow(state, response);',
      ),
    ],
    killer: killedBy(
      `${tests}/async-storage.test.ts`,
      'RequestVote and a response that grants a vote are sent only after currentTerm and votedFor are persisted',
    ),
  },
  {
    id: 'O9-vote-not-persisted',
    story:
      'A vote is not written if its term is on disk already, so the server votes again after a restart.',
    rule: 'Term and vote are written whenever one of them has changed.',
    edits: [
      edit(
        'music-raft/raft/save-tracker.ts',
        'a.currentTerm === b.currentTerm && a.votedFor === b.votedFor &&',
        'a.currentTerm === b.currentTerm &&',
      ),
    ],
    killer: killedBy(
      stories,
      'a server that adopts a term first and votes in it later persists that vote',
      /voted for/,
    ),
  },
  {
    id: 'R6-vote-seen-is-vote-given',
    story: 'A server refuses a candidate, but records a vote for it.',
    rule: 'votedFor changes only when the server grants a vote.',
    edits: [edit(election, 'if (voteGranted && !message.preVote)', 'if (!message.preVote)')],
    killer: killedBy(
      `${tests}/regressions.test.ts`,
      'a RequestVote with a higher term and a stale log raises the term but gets no vote',
    ),
  },
  {
    id: 'R6-log-not-compared',
    story: 'A candidate gets votes from servers whose log is ahead of its own.',
    rule: 'A server does not vote for a candidate whose log is behind its own (§3.6.1).',
    edits: [
      edit(
        election,
        "return isUpToDate({ term, index }, state.log.last) ? 'granted' : 'logBehind';",
        "return 'granted';",
      ),
    ],
    killer: killedBy(
      paper,
      'TestVoter: a server denies its vote to a candidate with a less up-to-date log (§5.4.1)',
    ),
    also: seenBy(/Leader Completeness/),
  },
  {
    id: 'R24-wiped-disk-votes',
    story:
      'A server that lost its disk votes under its old id and elects a leader without the data.',
    rule: 'A server that lost its disk does not vote before it has caught up.',
    edits: [edit(election, "if (state.recovering !== 0) return 'recovering';", '')],
    killer: killedBy(
      `${tests}/recovery.test.ts`,
      'a voter whose disk was wiped does not help elect a server that lacks a committed entry (scenario from the openraft FAQ)',
    ),
  },
  {
    id: 'R18-only-members-vote',
    story:
      'A server that does not know yet that it is a voter refuses to vote, and the cluster never gets a leader.',
    rule: 'A server votes even if its own log does not say that it is a voter: it may have become one.',
    edits: [
      edit(
        election,
        "if (state.recovering !== 0) return 'recovering';",
        "if (state.recovering !== 0 || !isVoter(state.configurations.current, state.id)) return 'recovering';",
      ),
    ],
    killer: killedBy(
      `${tests}/membership.test.ts`,
      'campaign_learner_must_vote: a learner that missed its own promotion helps elect the next leader',
    ),
  },
  {
    id: 'R21-refusal-without-term',
    story:
      'A refusal repeats the term of the candidate, so a candidate that is behind never learns the present term.',
    rule: 'A refusal has the term of the server that refuses.',
    edits: [
      edit(
        election,
        'term: granted && preVote ? term : reply.term,',
        'term: preVote ? term : reply.term,',
      ),
    ],
    killer: killedBy(
      stories,
      'a server with an outdated term is still elected if it is the only live one with an up-to-date log',
    ),
  },
  {
    id: 'L9-campaigns-while-stopping',
    story:
      'A server that is about to stop wins an election and leaves the cluster without a leader.',
    rule: 'A server that is stopping starts no election, and gives up one that it has started.',
    edits: [
      edit(
        election,
        'if (state.recovering !== 0 || state.retired) return false;',
        'if (state.recovering !== 0) return false;',
      ),
    ],
    killer: killedBy(
      `${tests}/transfer.test.ts`,
      'a server that is shutting down does not campaign',
    ),
  },
  {
    id: 'R20-transfer-needs-pre-vote',
    story: 'A server that was told to take over asks whether it may, and all others refuse.',
    rule: 'After TimeoutNow a server starts a real election at once, and others vote although the leader is alive.',
    edits: [
      edit(
        election,
        'if (!ours || !isVoter(state.configurations.current, state.id) || !isPromotable(state)) return; campaign(state, true);',
        'if (!ours || !isVoter(state.configurations.current, state.id) || !isPromotable(state)) return; campaignPreVote(state);',
      ),
    ],
    killer: killedBy(`${tests}/transfer.test.ts`, 'TestLeaderTransferWithCheckQuorum'),
  },
  {
    id: 'L3-heartbeat-does-not-reset-timer',
    story: 'A follower starts an election although the leader sends heartbeats in time.',
    rule: 'Every message of the leader restarts the election timer.',
    edits: [
      edit(
        role,
        'state.leaderContactTick = state.tick; resetElectionTimer(state);',
        'state.leaderContactTick = state.tick;',
      ),
    ],
    killer: killedBy(
      stories,
      'no follower starts an election while the leader’s heartbeats arrive on time',
    ),
  },
  {
    id: 'L4-vote-while-leader-lives',
    story: 'A server that can reach all others except the leader removes it again and again.',
    rule: 'A server that hears a leader ignores requests for votes (§4.2.3).',
    edits: [
      edit(
        role,
        'if (!state.options.checkQuorum) return false;',
        'if (state.id > 0) return false;',
      ),
    ],
    killer: killedBy(`${tests}/check-quorum.test.ts`, 'a partial partition'),
  },
  {
    id: 'L6-votes-asked-one-by-one',
    story: 'A candidate asks one server after the other, and waits for a dead one.',
    rule: 'All voters are asked at once.',
    edits: [
      edit(
        election,
        'else sendAfterSave(state, message); // after a crash, this node must know that it voted for itself',
        'else sendAfterSave(state, message); break;',
      ),
    ],
    killer: killedBy(`${tests}/elections.test.ts`, 'TestLeaderElection'),
  },
]
