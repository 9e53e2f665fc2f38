import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { CodedError } from '../../../common/errors.ts'
import type { Input } from '../../raft/ready.ts'
import { PendingRequests, Refused } from './pending-requests.ts'

const read = (requestId: number): Input => ({ kind: 'read', requestId })
const at = (requestId: number, index: number, term: number) =>
  ({ kind: 'accepted', requestId, index, term }) as const

function opened(timeoutMs = 1000, most = 10) {
  const requests = new PendingRequests<null>(timeoutMs, most)
  const inputs: Input[] = []
  const open = () => requests.open((input) => inputs.push(input), read)
  return { requests, inputs, open }
}

const code = (expected: string) => (error: unknown) =>
  error instanceof CodedError && error.code === expected

describe('pending requests', () => {
  test('PendingRequests: a request succeeds when the entry applied at its index has the term in which it was proposed', async () => {
    const { requests, open } = opened()
    const done = open()
    requests.answer(at(1, 5, 2))
    requests.applied({ index: 4, term: 2 }, null)
    const early = await Promise.race([done, nextTurn('not yet')])
    assert.equal(early, 'not yet', 'what is in a log may be lost again')
    requests.applied({ index: 5, term: 2 }, null)
    assert.deepEqual(await done, { index: 5, outcome: null })
    assert.equal(requests.size, 0)
  })

  test('PendingRequests: a request had no effect if another entry is applied at its index', async () => {
    const { requests, open } = opened()
    const done = open()
    requests.answer(at(1, 5, 2))
    requests.applied({ index: 5, term: 3 }, null)
    await assert.rejects(done, (error) => error instanceof Refused && error.reason === 'replaced')
  })

  test('a request whose entry is overwritten by an uncommitted one has an unknown outcome, since it may still commit (Raft thesis, Figure 3.7)', async () => {
    const { requests, open } = opened()
    const [first, second] = [open(), open()]
    requests.answer(at(1, 5, 2))
    requests.answer(at(2, 5, 4))
    await assert.rejects(first, code('OUTCOME_UNKNOWN'))
    requests.applied({ index: 5, term: 4 }, null)
    assert.equal((await second).index, 5)
  })

  test('PendingRequests: the outcome is unknown if a snapshot covers the request’s index', async () => {
    const { requests, open } = opened()
    const [covered, later] = [open(), open()]
    requests.answer(at(1, 5, 2))
    requests.answer(at(2, 9, 2))
    requests.covered(8)
    await assert.rejects(covered, code('OUTCOME_UNKNOWN'))
    requests.applied({ index: 9, term: 2 }, null)
    assert.equal((await later).index, 9)
  })

  test('PendingRequests: a timed-out request has an unknown outcome, and its late result is ignored', async () => {
    const { requests, open } = opened(10)
    const done = open()
    requests.answer(at(1, 5, 2))
    requests.expire(performance.now() + 1000)
    await assert.rejects(done, code('OUTCOME_UNKNOWN'))
    requests.applied({ index: 5, term: 2 }, null)
    assert.equal(requests.size, 0)
  })

  test('PendingRequests: requests beyond the pending limit are rejected at once and never submitted', async () => {
    const { requests, inputs, open } = opened(1000, 2)
    const waiting = [open(), open()]
    await assert.rejects(open(), code('OVERLOADED'))
    assert.equal(inputs.length, 2)
    const change: Input = { kind: 'transfer', requestId: 3, target: null }
    waiting.push(
      requests.open(
        (input) => inputs.push(input),
        () => change,
      ),
    )
    assert.deepEqual(inputs.at(-1), change, 'but a leader can always hand over')
    requests.rejectAll(new CodedError('STOPPING'))
    await Promise.all(waiting.map((each) => assert.rejects(each, CodedError)))
  })
})
