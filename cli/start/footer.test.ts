import assert from 'node:assert/strict'
import { test } from 'node:test'
import { type KeyedNode, statusOf } from './footer.ts'

const VIEW = { counts: { heartbeat: 8, housekeeping: 2 }, showsAll: false }

function node(id: number, more: Partial<KeyedNode['process']>): KeyedNode {
  const usual = { name: `raft-node${id}`, state: 'running', ledTerm: null, belongs: true } as const
  return { key: String(id % 6), process: { ...usual, ...more } }
}

test('the footer has each node with its key and state, and the leader of the newest term', () => {
  const nodes = [
    node(1, { ledTerm: 2 }),
    node(2, { ledTerm: 3 }),
    node(3, { state: 'dead' }),
    node(6, { state: 'dead', belongs: false }),
  ]
  assert.deepEqual(statusOf(nodes, VIEW, true), {
    heading: [
      'raft-node2 leads in term 3',
      'h shows 8 heartbeats, 2 housekeeping',
      'digits kill, start',
    ],
    cells: [
      '1:raft-node1 runs',
      '2:raft-node2 leads',
      '3:raft-node3 dead',
      '0:raft-node6 can join',
    ],
  })
})

test('a paused node does not lead, and without keys the footer names none', () => {
  assert.deepEqual(statusOf([node(1, { ledTerm: 2, state: 'paused' })], VIEW, false), {
    heading: ['no leader', 'hidden: 8 heartbeats, 2 housekeeping'],
    cells: ['raft-node1 paused'],
  })
})
