import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { Metadata } from '@grpc/grpc-js'
import { CodedError } from '../../common/errors.ts'
import { Refused } from '../shell/requests/pending-requests.ts'
import { bindQueueService, type QueueServiceDependencies } from './queue-service.ts'

const TRACK = { id: '1', title: 'Retry', artist: 'Me', duration: 100 }
const WHY = 'Node 2 is not ready. It is cut off. REQUEST_TIMEOUT_MS allows 10 ms.'

/** Calls a method of Node 2, where each request fails after 20 ms. */
async function failing(method: string, error: Error, leaderId: string | null, timeoutMs = 10) {
  const fail = () => sleep(20).then(() => Promise.reject(error))
  const status = () => ({ raft: { id: '2', leaderId }, notReadyBecause: 'It is cut off.' })
  const { handlers } = bindQueueService({
    limits: { maxTracks: 10, maxHistory: 10, maxSessions: 10 },
    requestTimeoutMs: timeoutMs,
    node: { write: fail, read: fail, status },
    describe: () => undefined,
  } as unknown as QueueServiceDependencies)
  const call = { metadata: new Metadata(), trailer: new Metadata(), deadline: Date.now() + 60_000 }
  return (handlers[method] as (request: object, call: object) => Promise<object>)(TRACK, call)
}

test('the error of a timed-out queue request says what was too slow, and which setting to change', async () => {
  const unknown = new CodedError('OUTCOME_UNKNOWN')
  await assert.rejects(failing('AddTrack', unknown, '5'), { code: 'OUTCOME_UNKNOWN', detail: WHY })
  await assert.rejects(failing('GetMetadata', unknown, '5'), { code: 'NO_LEADER', detail: WHY })
  await assert.rejects(failing('AddTrack', unknown, '5', 600_000), { detail: '' }, 'not late')
})

test('a write that could not be forwarded to a leader fails with NO_LEADER and “No Leader Elected Yet”', async () => {
  const unsent = new Refused('notLeader', null)
  const reply = { message: 'No Leader Elected Yet', code: 'NO_LEADER' }
  assert.deepEqual(await failing('AddTrack', unsent, '5'), { ...reply, detail: WHY })
  assert.deepEqual(await failing('AddTrack', unsent, null), { ...reply, detail: '' })
  await assert.rejects(failing('PlayNext', unsent, '5'), { code: 'NO_LEADER', detail: WHY })
})
