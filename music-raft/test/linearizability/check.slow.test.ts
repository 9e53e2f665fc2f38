import assert from 'node:assert/strict'
import { test } from 'node:test'
import fc from 'fast-check'
import { newTrack } from '../../queue/test/tracks.ts'
import { check } from './check.ts'
import type { Model, Operation } from './history.ts'
import type { QueueInput, QueueOperation, QueueOutput } from './queue-history.ts'
import { queueModel } from './queue-model.ts'

const track = (id: string) => newTrack({ id, title: 'T', artist: 'A', duration: 1 })
const add = (id: string): QueueInput => ({ rpc: 'AddTrack', track: track(id) })
const play: QueueInput = { rpc: 'PlayNext' }
const queue: QueueInput = { rpc: 'GetQueue' }
const applied = (position: number, total: number) => ({ code: 'APPLIED', position, total })
const list = (...ids: string[]): QueueOutput => ({
  tracks: ids.map((id) => ({ ...track(id), votes: 0 })),
  total: ids.length,
})
const one = (id: string): QueueOutput => ({ track: { ...track(id), votes: 0 } })

function operation(
  client: number,
  [call, end]: readonly [number, number | null],
  input: QueueInput,
  output: QueueOutput | null,
): QueueOperation {
  return { client, call, return: end, input, output }
}

function verdict(...history: QueueOperation[]): string {
  return check(queueModel, history).kind
}

test('linearizability checker: a read that misses a write which an earlier, finished read saw is a violation', () => {
  const added = operation(1, [0, 10], add('a'), applied(1, 1))
  const fresh = operation(2, [1, 2], queue, list('a'))
  assert.equal(verdict(added, fresh, operation(3, [3, 4], queue, list())), 'violation')
  assert.equal(verdict(added, fresh, operation(3, [2, 4], queue, list())), 'ok', 'they touch')
})

test('linearizability checker: a read may miss an add in flight, but missing an acknowledged one is a violation', () => {
  const missing = operation(2, [5, 6], queue, list())
  assert.equal(verdict(operation(1, [0, 4], add('a'), applied(1, 1)), missing), 'violation')
  assert.equal(verdict(operation(1, [0, 7], add('a'), applied(1, 1)), missing), 'ok')
})

test('linearizability checker: an unknown outcome may take effect later or never, and at most once', () => {
  const unknown = operation(1, [0, null], add('a'), null)
  const without = operation(2, [10, 11], queue, list())
  const having = operation(2, [20, 21], queue, list('a'))
  assert.equal(verdict(unknown, without), 'ok')
  assert.equal(verdict(unknown, without, having), 'ok')
  const again = operation(2, [30, 31], queue, list())
  assert.equal(verdict(unknown, without, having, again), 'violation')
  const played = operation(2, [22, 23], play, one('a'))
  assert.equal(
    verdict(unknown, having, played, operation(3, [24, 25], play, one('a'))),
    'violation',
  )
  const early = operation(2, [-2, -1], queue, list('a'))
  assert.equal(verdict(unknown, early), 'violation', 'not before it was asked')
})

test('linearizability checker: an operation that definitely failed must never take effect', () => {
  const refused = { ...operation(1, [0, 5], add('a'), null), refused: true as const }
  assert.equal(verdict(refused, operation(2, [10, 11], queue, list())), 'ok')
  assert.equal(verdict(refused, operation(2, [10, 11], queue, list('a'))), 'violation')
})

test('linearizability checker: a write that was acknowledged must be visible to later reads, even if its return value was not recorded', () => {
  const answered = operation(1, [0, 5], add('a'), null)
  assert.equal(verdict(answered, operation(2, [10, 11], queue, list())), 'violation')
  assert.equal(verdict(answered, operation(2, [10, 11], queue, list('a'))), 'ok')
})

test('the linearizability checker detects that playing a track, or voting for one, took effect twice', () => {
  const added = operation(1, [0, 1], add('a'), applied(1, 1))
  const first = operation(1, [2, 3], play, one('a'))
  assert.equal(verdict(added, first, operation(2, [4, 5], play, one('a'))), 'violation')
  const up = operation(1, [2, 3], { rpc: 'VoteTrack', id: 'a', up: true }, applied(1, 1))
  const twice = { tracks: [{ ...track('a'), votes: 2 }], total: 1 }
  assert.equal(verdict(added, up, operation(2, [4, 5], queue, twice)), 'violation')
})

test('linearizability checker: a track that is voted up and then down must return to its original place in the queue', () => {
  const history = [
    operation(1, [0, 1], add('a'), applied(1, 1)),
    operation(1, [2, 3], add('b'), applied(2, 2)),
    operation(1, [4, 5], { rpc: 'VoteTrack', id: 'b', up: true }, applied(1, 2)),
    operation(1, [6, 7], { rpc: 'VoteTrack', id: 'b', up: false }, applied(2, 2)),
  ]
  assert.equal(verdict(...history, operation(1, [8, 9], queue, list('a', 'b'))), 'ok')
  assert.equal(verdict(...history, operation(1, [8, 9], queue, list('b', 'a'))), 'violation')
})

test('linearizability checker: a violation report shows the offending operation, those concurrent with it, and the queue’s possible states', () => {
  const history = [
    operation(1, [0, 1], add('a'), applied(1, 1)),
    operation(2, [2, 9], add('b'), applied(2, 2)),
    operation(3, [4, 6], queue, list('b')),
    operation(3, [7, 8], queue, list('a', 'b')),
    operation(1, [10, 11], play, one('a')),
  ]
  const found = check(queueModel, history)
  assert.equal(found.kind, 'violation')
  assert.deepEqual(found.blocked, history[2])
  assert.deepEqual(found.operations, [history[1], history[2]])
  const ends = found.states.map((state) => state.queue.map(({ id }) => id).join(' '))
  assert.deepEqual(ends.sort(), ['a', 'a b'])
})

test('linearizability checker: the result is "undecided" if checking a history exceeds the search limit', () => {
  const adds = Array.from({ length: 12 }, (_, client) =>
    operation(client, [1, 9], add(`${client}`), null),
  )
  const impossible = operation(99, [10, 11], queue, list())
  assert.equal(check(queueModel, [...adds, impossible], 1000).kind, 'undecided')
})

type Write = number | null

/** A register that holds 0 at first. Its operations write a number, or read it (`null`). */
const register: Model<number, Write, number> = {
  initial: 0,
  key: String,
  changes: (input) => input !== null,
  step(state, input, output) {
    if (input !== null) return input
    return output === null || output === state ? state : null
  },
}

/** The definition: some order of the operations is right. It tries all orders, so it takes only short histories. */
function isLinearizable(left: readonly Operation<Write, number>[], state = register.initial) {
  if (left.every((each) => each.return === null)) return true
  return left.some((operation): boolean => {
    const tooLate = left.some(({ return: end }) => end !== null && end < operation.call)
    const next = tooLate ? null : register.step(state, operation.input, operation.output)
    const others = left.filter((other) => other !== operation)
    return next !== null && isLinearizable(others, next)
  })
}

test('the linearizability checker agrees with a brute-force check on 5,000 random short histories of a register', () => {
  const digit = fc.nat(2)
  const operations = fc.record({
    client: fc.constant(1),
    call: fc.nat(12),
    lasts: fc.option(fc.nat(8), { freq: 6 }),
    input: fc.option(digit, { freq: 1 }),
    output: fc.option(digit, { freq: 8 }),
  })
  const histories = fc.array(operations, { maxLength: 6, size: 'max' })
  let valid = 0
  const runs = 5000
  fc.assert(
    fc.property(histories, (drawn) => {
      const history = drawn.map(({ lasts, ...operation }) => {
        const isKnown = lasts !== null
        const output = isKnown ? operation.output : null
        return { ...operation, output, return: isKnown ? operation.call + lasts : null }
      })
      const expected = isLinearizable(history)
      if (expected) valid += 1
      assert.equal(check(register, history).kind, expected ? 'ok' : 'violation')
    }),
    { numRuns: runs },
  )
  assert(valid > runs / 5 && valid < (runs * 4) / 5, `${valid} of ${runs} were linearizable`)
})
