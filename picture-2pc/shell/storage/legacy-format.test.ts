import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Coordinator } from '../../protocol/coordinator.ts'
import type { CoordinatorRecord } from '../../protocol/coordinator-io.ts'
import { Participant } from '../../protocol/participant.ts'
import type { ParticipantRecord } from '../../protocol/participant-records.ts'
import { migrateDecisionLog, migrateVoteLog } from './legacy-format.ts'
import type { WriteAheadLog } from './write-ahead-log.ts'

// The logs in test/released are too short for a checkpoint. This is what that commit wrote into one.
const wal = null as unknown as WriteAheadLog<never, never>
const order = { epoch: 1798077343831, number: 8 }
const ref = { transactionId: 'T8', coordinatorId: 'c', coordinatorDisk: 'disk', order }
const like = { filename: 'a.png', operation: { kind: 'like' }, participants: ['n1'] }
const origin = { log: 'disk', incarnation: '1798077343831', number: 8 }

test('a participant restores pictures, in-doubt transactions and commits from a checkpoint in the oldest on-disk format', () => {
  const picture = { size: 1, sha256: 'ab', blob: 'b', likes: 3, uploadTime: 7 }
  const committed = { ...ref, transactionId: 'T7', decision: 'commit', reason: null }
  const snapshot = {
    pictures: [['a.png', picture]],
    prepared: [{ ...ref, ...like, finishedBefore: null, blob: null, preparedAt: 1 }],
    tombstones: [committed, { ...committed, transactionId: 'T6', decision: 'abort' }],
    ...{ finishedBefore: [], epochs: [], forgetful: [] },
  }
  const records = [{ type: 'commit', transactionId: 'T8' }] as unknown as ParticipantRecord[]
  const opened = migrateVoteLog({ wal, snapshot: snapshot as never, records })
  const config = { id: 'n1', coordinators: ['c'], peers: [], maxPrepared: 9 }
  const timing = { decisionRequests: { first: 1, most: 1 } }
  const { state } = new Participant({ ...config, ...timing }, 0, opened.snapshot, opened.records)
  assert.equal(state.pictures.get('a.png')?.likes, 4)
  assert.deepEqual(
    [...state.committed],
    [
      ['T7', origin],
      ['T8', origin],
    ],
  )
  assert.equal(state.prepared.size, 0)
})

test('a coordinator resumes the unfinished commits of a checkpoint in the oldest on-disk format', () => {
  const commit = { type: 'commit', transactionId: 'T8', order, ...like, likes: 1, requestKey: null }
  const snapshot = { unfinished: [commit], requests: [commit] }
  const records = [{ type: 'end', transactionId: 'T1' }] as unknown as CoordinatorRecord[]
  const opened = migrateDecisionLog({ wal, snapshot: snapshot as never, records }, 'disk')
  const timing = { voteTimeout: 1, delivery: { ackTimeout: 1, first: 1, most: 1 } }
  const config = { id: 'c', participants: ['n1'], maxOpen: 1, forgetEvery: 1, ...timing }
  const core = new Coordinator(config, 0, opened.snapshot?.core ?? null, opened.records)
  assert.deepEqual(core.unfinished()[0]?.origin, origin)
  assert.equal(core.snapshot().lineage.log, 'disk')
  assert.equal(opened.snapshot?.requests.length, 1)
})
