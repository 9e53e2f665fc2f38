import assert from 'node:assert/strict'
import { test } from 'node:test'
import fc from 'fast-check'
import type { RaftNodeState } from '../../../server/event-stream/types.ts'
import { compareWithLeader, logAxis, logRanges, positionOn } from '../log-axis.ts'
import type { NodeView } from '../node-views.ts'
import { RoleHistory } from '../roles.ts'
import { leader, state } from './events.ts'

function node(value: RaftNodeState, matchIndex: number | null = null): NodeView {
  return {
    id: value.id,
    name: String(value.id),
    freshness: 'live',
    state: value,
    heardAt: 0,
    silent: false,
    reason: '',
    restarts: 0,
    member: null,
    matchIndex,
    leaderContactMs: null,
    lastSignAt: 0,
  }
}

const at = (index: number, more: Partial<RaftNodeState> = {}) =>
  state(2, { lastIndex: index, savedIndex: index, commitIndex: index, lastApplied: index, ...more })

test('cluster page: the bar that depicts a node’s log is split into ranges (snapshot, applied, committed…) that cover it without gaps', () => {
  const index = fc.nat(1000)
  const any = fc.tuple(index, index, index, index, index)
  fc.assert(
    fc.property(any, (values) => {
      const [snapshotIndex, lastApplied, commitIndex, savedIndex, lastIndex] = values.toSorted(
        (a, b) => a - b,
      ) as [number, number, number, number, number]
      const firstIndex = snapshotIndex + 1
      const value = state(1, {
        firstIndex,
        snapshotIndex,
        lastApplied,
        commitIndex,
        savedIndex,
        lastIndex,
      })
      const parts = logRanges(node(value))
      let end = 0
      for (const part of parts) {
        assert.equal(part.from, end)
        assert.ok(part.to > part.from)
        end = part.to
      }
      assert.equal(end, lastIndex)
    }),
  )
})

test('cluster page: when the log chart is zoomed in on the newest entries, its axis still includes every node’s last index', () => {
  const index = fc.integer({ min: 1, max: 5_000_000 })
  fc.assert(
    fc.property(index, index, (one, other) => {
      const axis = logAxis([node(at(one)), node(at(other))], 'tail')
      for (const each of [one, other]) assert.ok(axis.begin <= each && each <= axis.end)
      assert.ok(axis.begin >= 0 && axis.end > axis.begin)
    }),
  )
})

test('cluster page: as the logs grow, the log chart’s index axis shifts only every few entries', () => {
  const axes = Array.from({ length: 200 }, (_, more) =>
    JSON.stringify(logAxis([node(at(100_000 + more))], 'tail')),
  )
  assert.ok(new Set(axes).size <= 50, `${new Set(axes).size}`)
})

test('cluster page: a node that is 100 entries behind has a visibly shorter log bar', () => {
  const axis = logAxis([node(at(1_000_000)), node(at(999_900))], 'tail')
  assert.ok(positionOn(axis, 1_000_000) - positionOn(axis, 999_900) > 0.2)
})

test('cluster page: a follower is shown as in sync only if it has matched and applied the leader’s whole log', () => {
  const terms = [
    { term: 1, from: 1, to: 8000 },
    { term: 3, from: 8001, to: 9000 },
  ]
  const first = node(leader({ ...at(9000), role: 'leader', id: 1, terms }), 9000)
  const standing = (index: number, match: number | null, more: Partial<RaftNodeState> = {}) =>
    compareWithLeader(node(at(index, { terms, ...more }), match), first)
  assert.deepEqual(compareWithLeader(first, first), { kind: 'leads' })
  assert.deepEqual(standing(9000, 9000), { kind: 'same' })
  assert.deepEqual(standing(8999, 8999), { kind: 'behind', entries: 1 })
  assert.deepEqual(standing(9000, 9000, { lastApplied: 0 }), { kind: 'behind', entries: 9000 })
  assert.deepEqual(standing(9000, null), { kind: 'notCompared' })
  assert.deepEqual(standing(9000, 9000, { diverged: true }), { kind: 'diverged' })
  // It led term 2 alone: its entry was never committed, and the leader has another in its place.
  const own = [
    { term: 1, from: 1, to: 8000 },
    { term: 2, from: 8001, to: 8001 },
  ]
  assert.deepEqual(standing(8001, null, { terms: own }), { kind: 'conflict', index: 8001 })
  const stale: NodeView = { ...node(at(5000)), freshness: 'stale' }
  assert.deepEqual(compareWithLeader(stale, first), { kind: 'unknown' })
})

test('cluster page: a node’s role changes are shown in time order even if they arrive out of order, and its current role has no end time', () => {
  const roles = new RoleHistory()
  roles.mark(1, { time: 300, state: 'leader', term: 2 })
  roles.mark(1, { time: 100, state: 'follower', term: 1 })
  roles.mark(1, { time: 200, state: 'candidate', term: 2 })
  roles.mark(1, { time: 400, state: 'leader', term: 2 })
  const segments = roles.segments(1, 150, 1000)
  assert.deepEqual(
    segments.map((each) => [each.state, each.time, each.until]),
    [
      ['follower', 100, 200],
      ['candidate', 200, 300],
      ['leader', 300, null],
    ],
  )
  assert.deepEqual(roles.segments(1, 0, 50), [])
  assert.equal(roles.begin, 100)
})
