import assert from 'node:assert/strict'
import { test } from 'node:test'
import { sentenceOf } from '../../common/sequence/words.ts'
import type { Message } from '../raft/messages.ts'
import type { RaftEvent } from '../raft/ready.ts'
import { Tracers } from '../server/traces/tracers.ts'
import { findElection } from './find-election.ts'
import { raftSequence } from './sequence.ts'

/** Three nodes with the shipped tracers. Node 1 has won term 1. */
function cluster() {
  let now = 0
  const nodes = ['1', '2', '3'].map((node) => new Tracers({ node, wallTime: () => now }))
  const tell = (id: number, time: number, ...events: RaftEvent[]) => {
    now = time
    for (const event of events)
      for (const each of nodes[id - 1]?.observers ?? []) each.event?.(event)
  }
  const campaign = (id: number, time: number, term: number) =>
    tell(
      id,
      time,
      { kind: 'electionTimeout', term: term - 1 },
      { kind: 'roleChanged', role: 'candidate', term, leaderId: null, reason: 'electionTimeout' },
    )
  const draw = (which: string) => {
    const records = nodes.flatMap(({ store }) => store.read('election').records)
    const found = findElection({ nodes: [], records, faults: [] }, which)
    if ('missing' in found) return [found.missing]
    const sequence = raftSequence(found)
    return [sequence.title, ...sequence.rows.map((row) => sentenceOf(row, sequence))]
  }
  campaign(1, 1000, 1)
  tell(1, 1010, { kind: 'roleChanged', role: 'leader', term: 1, leaderId: 1, reason: 'won' })
  tell(1, 1010, { kind: 'becameLeader', term: 1, index: 1 })
  for (const id of [2, 3]) tell(id, 1020, { kind: 'leaderChanged', term: 1, leaderId: 1 })
  /** Node `from` times out, and gets the pre-vote of node 3. Without `isKept` it has forgotten that. */
  const preVote = (from: number, time: number, isKept: boolean) => {
    const head = { term: 2, sequence: time, preVote: true }
    const last = { lastLogIndex: 1, lastLogTerm: 1 }
    const request = { ...head, ...last, type: 'RequestVote', from, to: 3 } as Message
    const reply = {
      ...head,
      type: 'RequestVoteResponse',
      from: 3,
      to: from,
      voteGranted: true,
    } as Message
    now = time
    if (isKept) tell(from, time, { kind: 'electionTimeout', term: 1 })
    const [asker, voter] = [
      isKept ? nodes[from - 1]?.observers[0] : undefined,
      nodes[2]?.observers[0],
    ]
    asker?.sent?.(request)
    voter?.received?.(request)
    voter?.sent?.(reply)
    asker?.received?.(reply)
  }
  /** Node 2 sends or gets a message about the vote in term 2. */
  const vote = (direction: 'sent' | 'received', peer: number) => {
    const head = { term: 2, sequence: peer, preVote: false }
    const message =
      direction === 'sent'
        ? { ...head, type: 'RequestVote', from: 2, to: peer, lastLogIndex: 1, lastLogTerm: 1 }
        : { ...head, type: 'RequestVoteResponse', from: peer, to: 2, voteGranted: true }
    nodes[1]?.observers[0]?.[direction]?.(message as Message)
  }
  return { tell, campaign, preVote, vote, draw }
}

test('the terms of a split vote are one election, by whichever of them it is asked for', () => {
  const { tell, campaign, draw } = cluster()
  campaign(2, 5000, 2)
  campaign(3, 5001, 2)
  campaign(2, 7000, 3)
  tell(2, 7010, { kind: 'becameLeader', term: 3, index: 2 })
  assert.equal(draw('')[0], 'Election for term 3: Node 2 wins')
  assert.ok(draw('').includes('Node 3: candidate in term 2, votes for itself'))
  assert.deepEqual(draw('2'), draw('3'))
  assert.match(draw('4').join(), /No election for term 4 is kept.*: 1, 3\./)
})

test('the attempts of a node that is cut off are the latest election only when the leader has resigned', () => {
  const { tell, draw } = cluster()
  tell(3, 5000, { kind: 'electionTimeout', term: 1 })
  assert.equal(draw('')[0], 'Election for term 1: Node 1 wins')
  assert.equal(draw('2')[0], 'Election for term 2: no winner is known')
  tell(1, 6000, {
    kind: 'roleChanged',
    role: 'follower',
    term: 1,
    leaderId: null,
    reason: 'quorumLost',
  })
  assert.deepEqual(draw(''), draw('2'))
})

test('an attempt that was given up long before is no part of the election that follows', () => {
  const { tell, campaign, draw } = cluster()
  tell(3, 5000, { kind: 'electionTimeout', term: 1 })
  tell(3, 6000, { kind: 'leaderChanged', term: 1, leaderId: 1 })
  campaign(2, 900_000, 2)
  tell(2, 900_010, { kind: 'becameLeader', term: 2, index: 2 })
  assert.deepEqual(draw('').slice(0, 2), [
    'Election for term 2: Node 2 wins',
    'Node 2: election timeout',
  ])
  assert.doesNotMatch(draw('').join(), /Node 3/)
})

test('pre-votes that lead to nothing are one counted note, however many there are', () => {
  const notes = (rounds: number, isKept: boolean) => {
    const { preVote, draw } = cluster()
    for (let round = 1; round <= rounds; round += 1) preVote(2, round * 2000, isKept)
    return draw('2').slice(1)
  }
  assert.deepEqual(notes(9, true), [
    'Node 2: election timeout, too few pre-votes: no election began (9 times)',
  ])
  assert.ok(
    notes(5000, true).includes(
      'Node 2: election timeout, too few pre-votes: no election began (at least 66 times)',
    ),
  )
  assert.ok(notes(5000, true).length <= 2)
  assert.deepEqual(notes(9, false), ['Node 3: grants Node 2 a pre-vote (9 times)'])
  assert.deepEqual(notes(5000, false), ['Node 3: grants Node 2 a pre-vote (at least 100 times)'])
})

test('the old leader steps down in the figure, although that is an hour later', () => {
  const { tell, campaign, draw } = cluster()
  campaign(2, 5000, 2)
  tell(2, 5010, { kind: 'becameLeader', term: 2, index: 2 })
  tell(1, 3_600_000, {
    kind: 'roleChanged',
    role: 'follower',
    term: 2,
    leaderId: null,
    reason: 'higherTerm',
  })
  assert.equal(draw('').at(-1), 'Node 1: steps down as leader, follower in term 2')
})

test('the title names every winner of a term, also one that only its follower knows of', () => {
  const { tell, campaign, draw } = cluster()
  campaign(3, 5000, 2)
  tell(3, 5010, { kind: 'becameLeader', term: 2, index: 2 })
  tell(1, 5020, { kind: 'leaderChanged', term: 2, leaderId: 5 })
  assert.equal(draw('')[0], 'Election for term 2: Nodes 3 and 5 win')
  tell(2, 5030, { kind: 'becameLeader', term: 2, index: 2 })
  assert.equal(draw('')[0], 'Election for term 2: Nodes 2, 3 and 5 win')
})

test('each of two winners is a new leader with its own commit, which claims no majority', () => {
  const records = [1, 3].map((id) => {
    const bodies: RaftEvent[] = [
      { kind: 'electionTimeout', term: 1 },
      { kind: 'becameLeader', term: 2, index: 2 },
      { kind: 'committed', term: 2, index: 2, storedOn: [id, id + 1] },
    ]
    const events = bodies.map((body, time) => ({ ...body, node: `${id}`, time, sequence: time }))
    return { key: '2', beganAt: 0, events }
  })
  const found = findElection({ nodes: [], records, faults: [] }, '')
  assert.ok(!('missing' in found))
  const sequence = raftSequence(found)
  assert.deepEqual(
    sequence.lanes.map(({ role }) => role),
    ['new leader', 'new leader'],
  )
  assert.deepEqual(
    sequence.rows.slice(-2).map((row) => sentenceOf(row, sequence)),
    ['Node 1: commits log[2]: stored on 1 and 2', 'Node 3: commits log[2]: stored on 3 and 4'],
  )
})

const change = { kind: 'roleChanged', role: 'follower', term: 2, leaderId: null } as const
const DEFEATS: Readonly<Record<string, RaftEvent>> = {
  'election timeout': { kind: 'electionTimeout', term: 2 },
  'follower in term 3': { ...change, term: 3, reason: 'higherTerm' },
  'follows Node 3 in term 2': { ...change, leaderId: 3, reason: 'leaderFound' },
  'follower again: the election was lost': { ...change, reason: 'lost' },
  'candidate in term 3, votes for itself': {
    ...change,
    role: 'candidate',
    term: 3,
    reason: 'transfer',
  },
}
for (const [words, defeat] of Object.entries(DEFEATS)) {
  test(`a candidate's votes are counted when it loses with "${words}"`, () => {
    const { tell, campaign, vote, draw } = cluster()
    campaign(2, 5000, 2)
    for (const peer of [1, 3, 4, 5]) vote('sent', peer)
    vote('received', 1)
    assert.doesNotMatch(draw('2').join(), /no majority/)
    tell(2, 5100, defeat)
    tell(2, 5200)
    vote('received', 4) // too late
    assert.match(
      draw('2').join(),
      RegExp(`has 2 of 5 votes in term 2: no majority,Node 2: ${words}`),
    )
  })
}
