import assert from 'node:assert/strict'
import { test } from 'node:test'
import { toSvg } from '../../common/sequence/svg.ts'
import type { RaftTraceBody } from './events.ts'
import { findElection } from './find-election.ts'
import { raftSequence } from './sequence.ts'

type Happening = readonly [node: string, body: RaftTraceBody]

function inOrder(happenings: readonly Happening[]) {
  return happenings.map(([node, body], time) => ({ ...body, node, time, sequence: time }))
}

for (const early of [0, 1, 2]) {
  test(`the SVG draws the last follower below the answer, when ${early} others apply before it`, () => {
    const applied = { kind: 'applied', index: 3, term: 1, command: 'ADD' } as const
    const applies = [...'1234'].map((node): Happening => [node, applied])
    const events = inOrder([
      ['1', { kind: 'called', call: 'a', rpc: 'AddTrack', text: '' }],
      ['1', { kind: 'committed', index: 3, term: 1, storedOn: [1, 2, 3] }],
      ...applies.toSpliced(1 + early, 0, ['1', { kind: 'answered', call: 'a', code: 'OK' }]),
    ])
    assert.match(
      toSvg(raftSequence({ subject: 'write', which: '3', nodes: [], events })),
      />applies log\[3\]<.*>Answer<.*4: appl\w+ log\[3\] on hearing of the commit</s,
    )
  })
}

test('an election names the old leader, although it is dead and a term had no winner', () => {
  const events = inOrder([
    ['2', { kind: 'leaderChanged', term: 1, leaderId: 3 }],
    ['2', { kind: 'leaderChanged', term: 2, leaderId: 1 }],
    ['2', { kind: 'electionTimeout', term: 2 }],
    ['2', { kind: 'becameLeader', term: 4, index: 2 }],
  ])
  const records = events.map((event, at) => ({
    key: `${at + 1}`,
    beganAt: event.time,
    events: [event],
  }))
  const draw = (kept: typeof records) => {
    const nodes = [{ node: '1', absence: 'silent', startedAt: 0, aheadMs: 0 }] as const
    const found = findElection({ nodes, records: kept, faults: [] }, '')
    return 'missing' in found ? assert.fail(found.missing) : raftSequence(found)
  }
  const { lanes, remarks } = draw(records)
  assert.equal(lanes[0]?.role, 'old leader')
  assert.equal(remarks[0], 'Node 1 was the leader before this election.')
  assert.doesNotMatch(draw(records.toSpliced(1, 1)).remarks.join(), /was the leader/)
})
