import { strict as assert } from 'node:assert'
import { describe, test } from 'node:test'
import type { ParticipantRecord } from './participant-records.ts'
import { ParticipantState } from './participant-state.ts'
import {
  abort,
  commit,
  hasPicture,
  hello,
  logPosition,
  origin,
  picture,
  prepare,
  prepared,
  upload,
} from './test/build.ts'

function fold(...records: readonly ParticipantRecord[]): ParticipantState {
  const state = new ParticipantState(null)
  for (const record of records) state.apply(record)
  return state
}

/** As a checkpoint on disk would give it back. */
function copy(state: ParticipantState): ParticipantState {
  return new ParticipantState(JSON.parse(JSON.stringify(state.snapshot())))
}

describe('participant state', () => {
  test('participant: upload, like and delete records update the pictures, and release the file of a replaced or deleted one', () => {
    const state = new ParticipantState(null)
    assert.deepEqual(state.apply(hasPicture), [])
    const next = picture({ blob: 'next', likes: 0 })
    assert.deepEqual(state.apply({ type: 'upload', filename: 'a.png', picture: next }), ['old'])
    assert.deepEqual(state.apply({ type: 'like', filename: 'a.png' }), [])
    assert.equal(state.pictures.get('a.png')?.likes, 1)
    assert.deepEqual(state.apply({ type: 'delete', filename: 'a.png' }), ['next'])
    assert.equal(state.pictures.size, 0)
  })

  for (const [kind, freed, after] of [
    ['delete', ['old'], undefined],
    ['like', [], picture({ likes: 5 })],
    ['upload', ['old'], { size: 3, sha256: 'ab', blob: 'new', likes: 0, uploadTime: 77 }],
  ] as const) {
    test(`participant: a ${kind} locks its picture on prepare, and takes effect and releases the lock on commit`, () => {
      const operation = kind === 'upload' ? upload : { kind }
      const blob = kind === 'upload' ? 'new' : null
      const state = fold(hasPicture)
      state.apply({ type: 'prepare', transaction: prepared({ operation, blob }) })
      assert.deepEqual([...state.locks], [['a.png', 'T1']])
      assert.deepEqual(state.pictures.get('a.png'), picture())
      assert.deepEqual(state.apply(commit), freed)
      assert.deepEqual(state.pictures.get('a.png'), after)
      assert.deepEqual([state.locks.size, state.prepared.size], [0, 0])
      assert.deepEqual([...state.committed], [['T1', origin(1)]])
    })

    test(`participant: an aborted ${kind} changes nothing, unlocks, and frees its staged bytes`, () => {
      const operation = kind === 'upload' ? upload : { kind }
      const blob = kind === 'upload' ? 'new' : null
      const state = fold(hasPicture)
      state.apply({ type: 'prepare', transaction: prepared({ operation, blob }) })
      assert.deepEqual(state.apply(abort), kind === 'upload' ? ['new'] : [])
      assert.deepEqual([...state.pictures], [['a.png', picture()]])
      assert.deepEqual([state.locks.size, state.prepared.size], [0, 0])
      assert.equal(state.committed.size, 0)
    })
  }

  test('participant: a transaction cannot be decided twice', () => {
    assert.throws(() => fold(hasPicture, prepare, commit, abort), /without being prepared/)
    assert.throws(() => fold(hasPicture, prepare, abort, commit), /without being prepared/)
    assert.throws(() => fold(hasPicture, prepare, commit, commit), /without being prepared/)
  })

  test('participant: only one transaction at a time can lock a picture', () => {
    const second = prepared({ transactionId: 'T2', origin: origin(2) })
    assert.throws(
      () => fold(hasPicture, prepare, { type: 'prepare', transaction: second }),
      /locked already/,
    )
    const other = prepared({ filename: 'b.png' })
    assert.throws(
      () => fold(hasPicture, prepare, { type: 'prepare', transaction: other }),
      /prepared already/,
    )
  })

  test('participant: a log record is rejected if it changes a missing picture, or one that another transaction has locked', () => {
    for (const type of ['delete', 'like'] as const) {
      assert.throws(() => fold({ type, filename: 'a.png' }), /there is no such picture/)
    }
    const state = fold(hasPicture, prepare)
    state.locks.set('a.png', 'T9')
    assert.throws(() => state.apply(commit), /only its own transaction/)
  })

  test('participant: likes never exceed what the int32 in the messages can hold', () => {
    const state = fold({
      type: 'upload',
      filename: 'a.png',
      picture: picture({ likes: 2 ** 31 - 2 }),
    })
    for (const _ of [1, 2]) {
      state.apply({ type: 'like', filename: 'a.png' })
      assert.equal(state.pictures.get('a.png')?.likes, 2 ** 31 - 1)
    }
  })

  test('a participant tracks the highest coordinator log position seen in commit decisions, even if they arrive out of order', () => {
    const state = fold(
      { type: 'accept', coordinatorId: 'c', logPosition: logPosition(1) },
      hasPicture,
    )
    for (const [index, position] of [7, 3, 0].entries()) {
      const transactionId = `T${index}`
      const transaction = prepared({ transactionId, operation: { kind: 'like' } })
      state.apply({ type: 'prepare', transaction })
      state.apply({ type: 'commit', transactionId, position })
    }
    assert.deepEqual(
      [...state.coordinators],
      [['c', { ...logPosition(7), committed: logPosition(7) }]],
    )
    state.apply({
      type: 'accept',
      coordinatorId: 'c',
      logPosition: { ...logPosition(1), log: 'new' },
    })
    assert.deepEqual(
      state.coordinators.get('c')?.committed,
      logPosition(7),
      'until the new one commits',
    )
  })

  test('a participant can still tell how far the coordinator’s log had advanced from a commit record in an older release’s format', () => {
    const by = logPosition(9, 'c.2')
    const state = fold(
      { type: 'accept', coordinatorId: 'c', logPosition: logPosition(5) },
      hasPicture,
      { type: 'prepare', transaction: prepared({ transactionId: 'T1' }) },
      { type: 'commit', transactionId: 'T1', position: 0, by },
    )
    assert.deepEqual(state.coordinators.get('c'), { ...logPosition(5), committed: by })
  })

  test('a participant remembers at most 10,000 commits of a coordinator whose release is too old to say when they may be forgotten', () => {
    const state = fold(hasPicture)
    for (let number = 0; number <= 10_000; number += 1) {
      const transactionId = `T${number}`
      const rest = { transactionId, origin: null, operation: { kind: 'like' } } as const
      state.apply({ type: 'prepare', transaction: prepared(rest) })
      state.apply({ type: 'commit', transactionId, position: 0 })
    }
    assert.equal(state.committed.size, 10_000)
    assert.equal(state.committed.has('T0'), false)
    state.forget(hello())
    assert.equal(state.committed.size, 10_000, 'nobody else has a word about them')
  })

  test('the participant state round-trips through a checkpoint', () => {
    const state = fold(
      { type: 'start', incarnation: 'n1.1' },
      { type: 'accept', coordinatorId: 'c', logPosition: logPosition(1) },
      ...[hasPicture, prepare, commit],
      { type: 'upload', filename: 'b.png', picture: picture() },
    )
    const second = { transactionId: 'T2', origin: origin(2), filename: 'b.png' }
    state.apply({ type: 'prepare', transaction: prepared(second) })
    assert.deepEqual(copy(state).snapshot(), state.snapshot())
    assert.deepEqual(copy(state).locks, state.locks)
    assert.deepEqual(copy(state).lineage.end, { log: 'n1.1', incarnation: 'n1.1', position: 7 })
  })
})
