import type { Rule } from '../run/line.ts'

const rule = (term: string, section: string | null, file: string, name: string): Rule => ({
  term,
  source:
    section === null
      ? 'A rule of this project'
      : `${section} of “Consensus: Bridging Theory and Practice” (Ongaro 2014)`,
  code: { file: `music-raft/raft/${file}`, name },
})

/** The rules that the lines of the story name. */
export const RULES = {
  timeout: rule('election timeout', '§3.4', 'election.ts', 'electionTimeout'),
  suspected: rule('fast failover', null, 'election.ts', 'suspectLeader'),
  preVote: rule('pre-vote', '§9.6', 'election.ts', 'campaignPreVote'),
  campaign: rule('candidate', '§3.4', 'election.ts', 'campaign'),
  vote: rule('one vote a term', '§3.4', 'election.ts', 'decideVote'),
  logs: rule('election restriction', '§3.6.1', 'quorum.ts', 'isUpToDate'),
  won: rule('majority', '§3.4', 'quorum.ts', 'tally'),
  commit: rule('commitment', '§3.6.2', 'replication.ts', 'advanceCommit'),
  propose: rule('log replication', '§3.5', 'leader.ts', 'handlePropose'),
  conflict: rule('log matching', '§3.5', 'follower.ts', 'handleAppendEntries'),
  backUp: rule('log repair', '§3.5', 'replication.ts', 'handleRejection'),
  quorumLost: rule('check quorum', '§6.2', 'step-down.ts', 'isQuorumActive'),
  higherTerm: rule('term', '§3.3', 'role.ts', 'becomeFollower'),
  recovery: rule('lost disk', null, 'recovery.ts', 'noteRecovery'),
} as const
