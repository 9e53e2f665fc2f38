import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ADD, ADDS, client, PLAY, REMOVE, Replica, VOTE } from '../queue/test/support.ts'
import { ResponseEncoder } from './responses.ts'
import { queueService } from './wire/queue-wire.ts'

const { AddTrack, AddTracks, PlayNext } = queueService.definition

function queueOf(count: number) {
  const replica = new Replica()
  const ids = Array.from({ length: count }, (_, i) => `${i}`)
  for (const id of ids) replica.do(ADD(id))
  return { replica, ids, answers: new ResponseEncoder(replica) }
}

test('the response to a queue change lists the first 50 tracks, plus the track that the request named if it is not among them', () => {
  const { replica, ids, answers } = queueOf(60)
  const told = (outcome: ReturnType<Replica['do']>, brief = false) =>
    AddTrack.responseDeserialize(answers.encode('AddTrack', outcome, brief))
  const listed = (outcome: ReturnType<Replica['do']>, brief = false) =>
    told(outcome, brief).queue.map(({ id }) => id)
  const again = replica.do(ADD('59'))
  assert.deepEqual(listed(again), [...ids.slice(0, 50), '59'])
  const { message, code, position, total } = told(again)
  assert.equal(message, 'Track "59" is already queued; nothing changed')
  assert.deepEqual([code, position, total], ['ALREADY_QUEUED', 60, 60])
  assert.deepEqual(listed(again, true), ['59'])
  assert.deepEqual(listed(replica.do(ADD('49'))), ids.slice(0, 50))
  assert.deepEqual(listed(replica.do(ADD('49')), true), ['49'])
  assert.deepEqual(listed(replica.do(VOTE('40'))), ['40', ...ids.slice(0, 50).toSpliced(40, 1)])
  assert.equal(listed(replica.do(REMOVE('59'))).includes('59'), false)
  assert.equal(told(replica.do(ADD('new'))).message, 'Queued by Leader')
})

test('an AddTracks response says for each track whether it was added, was already queued, or found the queue full', () => {
  const { replica, answers } = queueOf(1)
  const bytes = answers.encode('AddTracks', replica.do(ADDS(['0', 'a', 'b'], 2)), false)
  const { message, code, codes, total } = AddTracks.responseDeserialize(bytes)
  assert.deepEqual([message, code, total], ['Queued by Leader', 'APPLIED', 2])
  assert.deepEqual(codes, ['ALREADY_QUEUED', 'APPLIED', 'QUEUE_FULL'])
})

test('a request to play the next track that has an outdated request id fails with NOT_APPLIED, instead of reporting an empty queue', () => {
  const { replica, answers } = queueOf(1)
  const by = (requestId: number) => ({ clientId: client(1), requestId })
  const played = answers.encode('PlayNext', replica.do(PLAY(), by(2)), false)
  assert.equal(PlayNext.responseDeserialize(played).id, '0')
  const empty = answers.encode('PlayNext', replica.do(PLAY(), by(3)), false)
  assert.equal(PlayNext.responseDeserialize(empty).id, '')
  const stale = replica.do(PLAY(), by(1))
  assert.throws(() => answers.encode('PlayNext', stale, false), { code: 'NOT_APPLIED' })
})
