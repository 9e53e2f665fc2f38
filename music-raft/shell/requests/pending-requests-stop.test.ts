import assert from 'node:assert/strict'
import { test } from 'node:test'
import { CodedError } from '../../../common/errors.ts'
import type { Input } from '../../raft/ready.ts'
import { PendingRequests, type Refused } from './pending-requests.ts'

function open(requests: PendingRequests<null>, kind: 'read' | 'propose') {
  const done = requests.open(
    () => undefined,
    (requestId): Input => ({ kind, requestId, command: 'ADD', data: new Uint8Array() }),
  )
  const told = done.then(
    () => 'done',
    (error: unknown) => (error instanceof CodedError ? error.code : (error as Refused).reason),
  )
  return told
}

const requests = () => new PendingRequests<null>(1000, 10)

test('when the node stops, a pending write has an unknown outcome and a pending read is rejected', async () => {
  const pending = requests()
  const [write, read] = [open(pending, 'propose'), open(pending, 'read')]
  pending.rejectAll(new CodedError('STOPPING'))
  assert.deepEqual([await write, await read], ['OUTCOME_UNKNOWN', 'STOPPING'])
  assert.equal(pending.size, 0)
})
