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
  const errors = new Map<number, { code?: string }>()
  const ends: ((outcome: Outcome | Promise<never>) => void)[] = []
  const add = (number: number, filename = 'a.png') => {
    const transact = () =>
      new Promise<Outcome>((resolve) => {
        begun.push(number)
        ends[number] = resolve
      })
    turns.take(filename, transact).catch((error) => errors.set(number, error))
    return nextTurn()
  }
  const end = (number: number, outcome: Outcome | Error = COMMIT) => {
    ends[number]?.(outcome instanceof Error ? Promise.reject(outcome) : outcome)
    return nextTurn()
  }
  await Promise.all(Array.from({ length: count }, (_, number) => add(number)))
  return { clock, begun, errors, add, end }
}

type Line = Awaited<ReturnType<typeof line>>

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
    assert.deepEqual(begun, [0, 1, 2])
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

test('when too many transactions wait, one more that would have to wait is refused, and all others keep their turns', async () => {
  const { begun, errors, add, end } = await line(1 + MAX_WAITING)
  assert.equal(errors.size, 0)
  await add(9000)
  await add(9001, 'b.png')
  assert.deepEqual([[...errors.keys()], errors.get(9000)?.code], [[9000], 'OVERLOADED'])
  assert.deepEqual(begun, [0, 9001])
  await end(0)
  assert.deepEqual(begun, [0, 9001, 1])
})

for (const [how, leave] of [
  ['has had its turn', (at: Line) => at.end(0)],
  ['was started after a failure', (at: Line) => at.end(0, new Error('fenced'))],
  ['was started after MAX_WAIT_MS', (at: Line) => at.clock.advance(MAX_WAIT_MS)],
] as const) {
  test(`a transaction that ${how} no longer counts towards the bound of waiting transactions`, async () => {
    const full = await line(1 + MAX_WAITING)
    await leave(full)
    await full.add(9000)
    assert(!full.errors.has(9000))
  })
}
