import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import type { NodeId, Term } from '../messages.ts'
import { ids, log, messagesOf, SingleNode, type Start } from './build.ts'

// One test for each of etcd's raft_paper_test.go, under its name; sections are the paper's. Where
// the paper has no pre-vote, there is none.
const plain = { preVote: false, checkQuorum: false }
const plainServer = (start: Start = {}) => new SingleNode({ ...plain, ...start })

/** Each way to be in a role, to be disturbed. */
function inRole(role: 'follower' | 'candidate' | 'leader'): SingleNode {
  const server = plainServer({ currentTerm: 1 })
  if (role === 'candidate') server.step({ kind: 'campaign' }).drainReady()
  if (role === 'leader') server.lead()
  assert.equal(server.status.role, role)
  return server
}

describe('§5.1 terms', () => {
  for (const [name, role] of [
    ['TestFollowerUpdateTermFromMessage', 'follower'],
    ['TestCandidateUpdateTermFromMessage', 'candidate'],
    ['TestLeaderUpdateTermFromMessage', 'leader'],
  ] as const) {
    test(`${name}: on a higher term, a server becomes a follower and persists the term`, () => {
      const server = inRole(role)
      server.receive('AppendEntries', { from: 2, term: 5 })
      const { save } = server.drainReady()
      assert.equal(server.status.role, 'follower')
      assert.equal(server.status.currentTerm, 5)
      assert.deepEqual(save?.hardState, { currentTerm: 5, votedFor: null, recovering: 0 })
    })
  }

  test('TestRejectStaleTermMessage: a request of an old term changes nothing and is refused', () => {
    const server = plainServer({ currentTerm: 5 })
    server.receive('AppendEntries', { from: 2, term: 4, entries: log(4), leaderCommit: 1 })
    const [reply] = server.sent('AppendEntriesResponse')
    assert.equal(reply?.success, false)
    assert.equal(reply?.term, 5)
    assert.equal(server.status.lastIndex, 0)
    assert.equal(server.status.leaderId, null)
  })
})

describe('§5.2 elections', () => {
  test('TestStartAsFollower: a server starts as a follower', () => {
    assert.equal(plainServer().status.role, 'follower')
  })

  test('TestLeaderBcastBeat: the leader sends an empty AppendEntries to all followers at each heartbeat', () => {
    const server = plainServer({ heartbeatTicks: 3 }).lead().acknowledge(2, 3)
    server.tick(3).drainReady()
    for (let beat = 0; beat < 3; beat += 1) {
      assert.deepEqual(server.tick(2).sent('AppendEntries'), [])
      const sent = server.tick(1).sent('AppendEntries')
      assert.deepEqual(
        sent.map(({ to, entries, prevLogIndex, term }) => [to, entries.length, prevLogIndex, term]),
        [
          [2, 0, 1, 1],
          [3, 0, 1, 1],
        ],
      )
    }
  })

  for (const [name, role] of [
    ['TestFollowerStartElection', 'follower'],
    ['TestCandidateStartNewElection', 'candidate'],
  ] as const) {
    test(`${name}: on an election timeout, a server increments its term, votes for itself and sends RequestVote to all`, () => {
      const server = inRole(role)
      const { currentTerm } = server.status
      server.tick(19)
      const ready = server.drainReady()
      assert.equal(server.status.role, 'candidate')
      assert.equal(server.status.currentTerm, currentTerm + 1)
      const hardState = { currentTerm: currentTerm + 1, votedFor: 1, recovering: 0 }
      assert.deepEqual(ready.save?.hardState, hardState)
      assert.deepEqual(
        ready.send.map(({ type, to, term }) => [type, to, term]),
        [
          ['RequestVote', 2, currentTerm + 1],
          ['RequestVote', 3, currentTerm + 1],
        ],
      )
      assert.deepEqual(ready.sendNow, [], 'nothing leaves before the vote is on disk')
    })
  }

  test('TestLeaderElectionInOneRoundRPC: a candidate leads if a majority votes for it, steps down if a majority refuses, and otherwise waits', () => {
    const table: [size: number, votes: (boolean | null)[], role: string][] = [
      [1, [], 'leader'],
      [3, [true, true], 'leader'],
      [3, [true], 'leader'],
      [5, [true, true, true, true], 'leader'],
      [5, [true, true, true], 'leader'],
      [5, [true, true], 'leader'],
      [3, [false, false], 'follower'],
      [5, [false, false, false, false], 'follower'],
      [5, [true, false, false, false], 'follower'],
      [3, [], 'candidate'],
      [5, [true], 'candidate'],
      [5, [false, false], 'candidate'],
      [5, [], 'candidate'],
    ]
    for (const [size, votes, role] of table) {
      const server = plainServer({ voters: ids(size) })
      const asked = server.step({ kind: 'campaign' }).sent('RequestVote')
      for (const [i, voteGranted] of votes.entries()) {
        if (voteGranted === null) continue
        const sequence = asked[i]?.sequence ?? 0
        server.receive('RequestVoteResponse', { from: i + 2, term: 1, voteGranted, sequence })
      }
      assert.equal(server.status.role, role, `${size}: ${votes}`)
      assert.equal(server.status.currentTerm, 1)
    }
  })

  test('TestFollowerVote: one vote a term, first come first served', () => {
    const table: [votedFor: NodeId | null, candidate: NodeId, granted: boolean][] = [
      [null, 2, true],
      [null, 3, true],
      [2, 2, true],
      [3, 3, true],
      [2, 3, false],
      [3, 2, false],
    ]
    for (const [votedFor, from, granted] of table) {
      const server = plainServer({ currentTerm: 1, votedFor })
      server.receive('RequestVote', { from, term: 1 })
      const ready = server.drainReady()
      assert.deepEqual(
        messagesOf(ready, 'RequestVoteResponse').map((m) => [m.to, m.term, m.voteGranted]),
        [[from, 1, granted]],
      )
      const given = votedFor === null
      assert.equal(ready.send.length, given ? 1 : 0, 'a vote waits for the disk, once')
      assert.equal(ready.save?.hardState?.votedFor ?? null, given ? from : null)
    }
  })

  test('TestCandidateFallback: a candidate follows a leader of the same or a later term', () => {
    for (const term of [2, 3]) {
      const server = inRole('candidate')
      assert.equal(server.status.currentTerm, 2)
      server.receive('AppendEntries', { from: 3, term })
      const { role, currentTerm, leaderId } = server.status
      assert.deepEqual([role, currentTerm, leaderId], ['follower', term, 3])
    }
  })

  for (const [name, role] of [
    ['TestFollowerElectionTimeoutRandomized', 'follower'],
    ['TestCandidateElectionTimeoutRandomized', 'candidate'],
  ] as const) {
    test(`${name}: election timeouts cover exactly the range from min to max`, () => {
      const seen = new Set<number>()
      const server = inRole(role)
      for (let round = 0; round < 500; round += 1) {
        if (role === 'follower') {
          server.receive('AppendEntries', { from: 2, term: server.status.currentTerm + 1 })
        }
        const { currentTerm } = server.status
        let ticks = 0
        while (server.status.currentTerm === currentTerm) {
          server.tick()
          ticks += 1
        }
        seen.add(ticks)
      }
      assert.deepEqual(
        [...seen].sort((a, b) => a - b),
        [10, 11, 12, 13, 14, 15, 16, 17, 18, 19],
      )
    })
  }

  for (const [name, role] of [
    ['TestFollowersElectionTimeoutNonconflict', 'follower'],
    ['TestCandidatesElectionTimeoutNonconflict', 'candidate'],
  ] as const) {
    test(`${name}: with randomized election timeouts, servers usually do not tie for the first timeout`, () => {
      let conflicts = 0
      const rounds = 1000
      const servers = ids(5).map((id) => plainServer({ id, voters: ids(5), seed: id * 77 }))
      for (let round = 0; round < rounds; round += 1) {
        const next = Math.max(...servers.map((server) => server.status.currentTerm)) + 1
        for (const server of servers) {
          const from = server.id === 1 ? 2 : 1
          server.receive('AppendEntries', { from, term: next })
          if (role === 'candidate') server.step({ kind: 'campaign' })
        }
        const terms = servers.map((server) => server.status.currentTerm)
        let timedOut = 0
        while (timedOut === 0) {
          for (const server of servers) server.tick()
          timedOut = servers.filter((s, i) => s.status.currentTerm > (terms[i] ?? 0)).length
        }
        if (timedOut > 1) conflicts += 1
      }
      // Five draws from ten values: the first is shared in about a third of the rounds.
      assert(conflicts / rounds < 0.4, `conflicts: ${conflicts / rounds}`)
    })
  }
})

describe('§5.4 safety', () => {
  test('TestVoteRequest: a candidate sends its last log index and term to all servers (§5.4.1)', () => {
    for (const terms of [[1], [1, 2]]) {
      const server = plainServer({ entries: log(...terms) })
      const asked = server.tick(19).sent('RequestVote')
      const last = terms.at(-1)
      assert.deepEqual(
        asked.map((m) => [m.to, m.term, m.lastLogIndex, m.lastLogTerm]),
        [2, 3].map((to) => [to, (last ?? 0) + 1, terms.length, last]),
      )
    }
  })

  test('TestVoter: a server denies its vote to a candidate with a less up-to-date log (§5.4.1)', () => {
    const table: [own: Term[], lastTerm: Term, lastIndex: number, granted: boolean][] = [
      [[1], 1, 1, true],
      [[1], 1, 2, true],
      [[1, 1], 1, 1, false],
      [[1], 2, 1, true],
      [[1], 2, 2, true],
      [[1, 1], 2, 1, true],
      [[2], 1, 1, false],
      [[2], 1, 2, false],
      [[2, 2], 1, 1, false],
    ]
    for (const [own, lastLogTerm, lastLogIndex, granted] of table) {
      const server = plainServer({ entries: log(...own), currentTerm: 2 })
      server.receive('RequestVote', { from: 2, term: 3, lastLogTerm, lastLogIndex })
      const [reply] = server.sent('RequestVoteResponse')
      assert.equal(reply?.voteGranted, granted, `${own} ← ${lastLogTerm}.${lastLogIndex}`)
    }
  })

  test('TestLeaderOnlyCommitsLogFromCurrentTerm: entries of older terms are not committed by counting replicas (§5.4.2)', () => {
    for (const [matchIndex, commitIndex] of [
      [1, 0],
      [2, 0],
      [3, 3],
    ] as const) {
      const server = plainServer({ entries: log(1, 2), currentTerm: 2 }).lead()
      assert.equal(server.status.currentTerm, 3)
      const sent = server.sent('AppendEntries')
      const sequence = sent.find(({ to }) => to === 2)?.sequence ?? 0
      server.receive('AppendEntriesResponse', { from: 2, term: 3, matchIndex, sequence })
      assert.equal(server.status.commitIndex, commitIndex)
    }
  })
})
