import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  counted,
  MAX_REMEMBERED,
  notQueued,
  playedSince,
  stepsOf,
  type Votes,
  votesIn,
  votesText,
} from './votes.ts'

const NONE: Votes = new Map()
const part = (total: number, ...ids: string[]) => ({ total, items: ids.map((id) => ({ id })) })

test('queue page: clicking a track’s vote button casts, withdraws or reverses the user’s vote, depending on their previous one', () => {
  assert.deepEqual([stepsOf(0, 1), stepsOf(1, 1), stepsOf(-1, 1)], [[1], [-1], [1, 1]])
  assert.deepEqual([stepsOf(0, -1), stepsOf(-1, -1), stepsOf(1, -1)], [[-1], [1], [-1, -1]])
})

test('queue page: the browser remembers a limited number of the user’s song votes, dropping the oldest and any withdrawn ones', () => {
  assert.equal(counted(counted(NONE, 'a', 1, 0), 'a', -1, 0).size, 0)
  const full = new Map(
    Array.from({ length: MAX_REMEMBERED }, (_, at) => [`t${at}`, { count: 1, played: 0 }]),
  )
  const votes = counted(full, 'new', 1, 0)
  assert.deepEqual([votes.size, votes.has('t0'), votes.has('new')], [MAX_REMEMBERED, false, true])
})

test('queue page: a track that the user voted for is not assumed to be gone merely because a partial listing of the queue omits it', () => {
  const votes = counted(NONE, 'a', 1, 0)
  assert.deepEqual(notQueued(votes, part(1, 'b')), ['a'])
  assert.deepEqual(notQueued(votes, part(2, 'b')), [])
  assert.deepEqual(notQueued(votes, part(1, 'a')), [])
})

test('queue page: the browser forgets the user’s vote for a song once it is played, but plays from before the vote do not count', () => {
  const votes = counted(NONE, 'a', 1, 7)
  assert.deepEqual(playedSince(votes, part(8, 'a', 'b')), [])
  assert.deepEqual(playedSince(votes, part(8, 'b', 'a')), ['a'])
})

test('queue page: votes are restored from browser storage, and invalid entries are ignored', () => {
  const votes = counted(counted(NONE, '__proto__', 1, 3), '7', -1, 4)
  assert.deepEqual(votesIn(votesText(votes)), votes)
  for (const text of ['', '{', '{}', '[null,1]', '[{"id":"a","count":1e9,"played":0}]']) {
    assert.equal(votesIn(text).size, 0, text)
  }
})
