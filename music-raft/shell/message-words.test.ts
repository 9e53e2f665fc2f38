import assert from 'node:assert/strict'
import { test } from 'node:test'
import { describeAppend, describeMessage, listNodes, type MessageFields } from './message-words.ts'

const append = {
  type: 'AppendEntries',
  term: 2,
  prevLogIndex: 2,
  prevLogTerm: 1,
  leaderCommit: 2,
} as const
const vote = { type: 'RequestVote', term: 3, lastLogIndex: 3, lastLogTerm: 2 } as const
const rejection = { type: 'AppendEntriesResponse', term: 4, success: false } as const

test('a message is described by its deciding fields', () => {
  const cases: [MessageFields, string][] = [
    [{ ...append, entries: [] }, 'heartbeat'],
    [{ ...append, entries: [{}] }, 'term 2, log[3] after log[2] of term 1, commit 2'],
    [{ ...append, entries: 5 }, 'term 2, log[3..7] after log[2] of term 1, commit 2'],
    [{ ...append, entries: 1, prevLogIndex: 0, leaderCommit: 0 }, 'term 2, log[1], commit 0'],
    [{ ...vote, preVote: true }, 'pre-vote for term 3, last log[3] of term 2'],
    [{ ...vote, lastLogIndex: 0 }, 'vote for term 3, empty log'],
    [
      { type: 'RequestVoteResponse', term: 3, preVote: true, voteGranted: true },
      'pre-vote granted, term 3',
    ],
    [{ type: 'RequestVoteResponse', term: 3, voteGranted: false }, 'vote refused, term 3'],
    [{ ...rejection, success: true, matchIndex: 3 }, 'success, has log[3]'],
    [{ ...rejection, conflictIndex: 0 }, 'rejected, my term is 4'],
    [{ ...rejection, conflictIndex: 1, conflictTerm: 0 }, 'rejected, my log is empty'],
    [{ ...rejection, conflictIndex: 4, conflictTerm: 0 }, 'rejected, my log ends at log[3]'],
    [
      { ...rejection, conflictIndex: 4, conflictTerm: 2 },
      'rejected, my log has term 2 there, from log[4] on',
    ],
    [
      { type: 'InstallSnapshot', term: 2, snapshot: { lastIncludedIndex: 9, lastIncludedTerm: 1 } },
      'term 2, snapshot up to log[9] of term 1',
    ],
  ]
  for (const [message, words] of cases) assert.equal(describeMessage(message), words)
  assert.equal(describeAppend(append), 'term 2, no entries after log[2] of term 1, commit 2')
})

test('what the event of an older node does not say is left out', () => {
  assert.equal(describeMessage({ type: 'AppendEntries', term: 2, entries: 3 }), 'term 2, 3 entries')
  assert.equal(describeMessage({ type: 'RequestVote', term: 2, preVote: false }), 'vote for term 2')
  assert.equal(
    describeMessage({ type: 'RequestVoteResponse', term: 2, success: true }),
    'vote granted, term 2',
  )
})

test('nodes are listed as in a sentence', () => {
  assert.deepEqual([[1], [1, 4], [1, 4, 5]].map(listNodes), ['1', '1 and 4', '1, 4 and 5'])
})
