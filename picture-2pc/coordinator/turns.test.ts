import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { ManualClock } from '../../common/event-stream/test/world.ts'
import type { Outcome } from '../protocol/coordinator-io.ts'
import { MAX_WAIT_MS, MAX_WAITING, Turns } from './turns.ts'

const COMMIT: Outcome = {
  ...{ transactionId: 't', filename: 'a.png', decision: 'commit', likes: 0 },
  details: ['ACK'],
  votes: [['p', { vote: 'commit', likes: 0 }]],
}

/** So many transactions on one picture, numbered from 0. `begun` lists those that have begun. */
async function line(count: number) {
  const clock = new ManualClock()
  const turns = new Turns(clock)
  const begun: number[] = []
  const ends: ((outcome: Outcome | Promise<never>) => void)[] = []
  const add = (number: number, filename = 'a.png') => {
    const transact = () =>
      new Promise<Outcome>((resolve) => {
        begun.push(number)
        ends[number] = resolve
      })
    turns.take(filename, transact).catch(() => undefined)
    return nextTurn()
  }
  const end = (number: number, outcome: Outcome | Error = COMMIT) => {
    ends[number]?.(outcome instanceof Error ? Promise.reject(outcome) : outcome)
    return nextTurn()
  }
  await Promise.all(Array.from({ length: count }, (_, number) => add(number)))
  return { clock, begun, add, end }
}

test('transactions on the same picture run one at a time, whether they commit or abort, and do not delay those on other pictures', async () => {
  const { begun, add, end } = await line(4)
  await add(9, 'b.png')
  await end(0)
  assert.deepEqual(begun, [0, 9, 1])
  await end(1, { ...COMMIT, decision: 'abort', votes: [['p', { vote: 'abort', reason: 'no' }]] })
  assert.deepEqual(begun, [0, 9, 1, 2])
})

for (const [what, outcome] of [
  ['misses a vote', { ...COMMIT, votes: [['p', { vote: 'none', reason: 'late' }]] }],
  ['misses an acknowledgement', { ...COMMIT, details: ['FAILED'] }],
  ['fails', new Error('fenced')],
] as const) {
  test(`if a transaction ${what}, all transactions waiting for the same picture are started at once, to avoid long waits`, async () => {
    const { begun, add, end } = await line(3)
    await end(0, outcome)
    await add(3)
    await end(1)
    assert.deepEqual(begun, [0, 1, 2])
    await end(2)
    assert.deepEqual(begun, [0, 1, 2, 3])
  })
}

test('transactions queued behind a stuck one on the same picture all start after MAX_WAIT_MS, instead of waiting for ever', async () => {
  const { clock, begun } = await line(3)
  for (const [ms, count] of [
    [MAX_WAIT_MS - 1, 1],
    [1, 3],
  ] as const) {
    clock.advance(ms)
    await nextTurn()
    assert.equal(begun.length, count)
  }
})

test('the coordinator stops running one picture’s transactions one at a time, and starts them all, when too many are waiting', async () => {
  const { begun, add } = await line(1 + MAX_WAITING)
  assert.equal(begun.length, 1)
  await add(1 + MAX_WAITING)
  assert.equal(begun.length, 2 + MAX_WAITING)
})
