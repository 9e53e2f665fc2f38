import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Message } from '../../raft/messages.ts'
import { PromiseFilter } from './promise-filter.ts'

function filter() {
  const directory = { isDisplaced: false }
  const promises = new PromiseFilter(directory)
  const acknowledged = (term: number, matchIndex: number) => {
    const sent = promises.outgoing({ type: 'AppendEntriesResponse', term, matchIndex } as Message)
    return sent?.type === 'AppendEntriesResponse' ? sent.matchIndex : null
  }
  return { directory, promises, acknowledged }
}

test('a node whose data directory is displaced answers heartbeats, and acknowledges only what it had acknowledged in that term', () => {
  const { directory, acknowledged } = filter()
  assert.deepEqual([acknowledged(2, 7), acknowledged(2, 5)], [7, 5])
  directory.isDisplaced = true
  assert.deepEqual([acknowledged(2, 5), acknowledged(2, 9)], [5, 7])
  // The leader of term 3 may have replaced entry 6.
  assert.equal(acknowledged(3, 6), 0)
  directory.isDisplaced = false
  assert.equal(acknowledged(3, 9), 9)
})

test('a node whose data directory is displaced neither votes, nor asks for votes, nor acknowledges a snapshot', () => {
  const { directory, promises } = filter()
  const held = ['RequestVote', 'RequestVoteResponse', 'InstallSnapshotResponse']
  const types = [...held, 'AppendEntries', 'ReadIndex', 'ReadIndexResponse', 'TimeoutNow']
  const dropped = () => types.filter((type) => promises.outgoing({ type } as Message) === null)
  assert.deepEqual(dropped(), [])
  directory.isDisplaced = true
  assert.deepEqual(dropped(), held)
})
