import assert from 'node:assert/strict'
import { test } from 'node:test'
import { rowsOf } from './rows.ts'
import type { Step } from './sequence.ts'
import { labelOf } from './words.ts'

const note = (lane: string, time: number, text: string, more = {}): Step => ({
  kind: 'note',
  lane,
  time,
  text,
  tone: 'plain',
  ...more,
})
const end = (
  kind: 'sent' | 'received',
  from: string,
  to: string,
  time: number,
  name: string,
  id = name,
): Step => ({
  kind,
  lane: kind === 'sent' ? from : to,
  time,
  id,
  arrow: { kind: 'arrow', from, to, name, fields: '', isReply: false, tone: 'plain' },
})
const labels = (steps: Step[], aheadMs?: (lane: string) => number) =>
  rowsOf(steps, aheadMs).map(labelOf)

test('an effect stands after its cause, although its clock is an hour behind', () => {
  const steps = [
    end('received', 'a', 'b', 1, 'Ask'),
    note('b', 2, 'thinks'),
    end('sent', 'b', 'a', 3, 'Tell'),
    note('a', 3_600_000, 'wonders'),
    end('sent', 'a', 'b', 3_600_001, 'Ask'),
    end('received', 'b', 'a', 3_600_002, 'Tell'),
  ]
  assert.deepEqual(labels(steps), ['wonders', 'Ask', 'thinks', 'Tell'])
})

test('a note waits for the mark of its cause, if there is one', () => {
  const effect = note('b', 1, 'applies', { after: 'commit' })
  assert.deepEqual(labels([effect, note('a', 2, 'commits', { mark: 'commit' })]), [
    'commits',
    'applies',
  ])
  assert.deepEqual(labels([effect, note('a', 2, 'idles')]), ['applies', 'idles'])
})

test('steps that do not depend on each other stand in the order of the corrected clocks', () => {
  const steps = [note('a', 5000, 'first'), note('b', 2000, 'second')]
  assert.deepEqual(labels(steps), ['second', 'first'])
  assert.deepEqual(
    labels(steps, (lane) => (lane === 'a' ? 4000 : 0)),
    ['first', 'second'],
  )
})

test('an arrow stands after all that its receiver did before it arrived', () => {
  const steps = [
    end('sent', 'a', 'b', 1, 'Slow'),
    note('b', 2, 'times out'),
    end('received', 'a', 'b', 3, 'Slow'),
  ]
  assert.deepEqual(labels(steps), ['times out', 'Slow'])
})

test('of two messages that cross, the one that is overtaken by a decision says when it arrives', () => {
  const steps = [
    end('sent', 'a', 'b', 1, 'One'),
    end('received', 'b', 'a', 4, 'Two'),
    end('sent', 'b', 'a', 2, 'Two'),
    note('b', 3, 'decides'),
    end('received', 'a', 'b', 5, 'One'),
  ]
  assert.deepEqual(labels(steps), ['One', 'Two', 'decides', 'only now gets the One drawn above'])
})

test('a message of which one end is known says which', () => {
  const steps = [end('sent', 'a', 'b', 1, 'Out'), end('received', 'b', 'a', 2, 'In')]
  assert.deepEqual(labels(steps), ['Out (arrival unknown)', 'In (sending unknown)'])
})

test('the first round of a retry is whole, and the others are counted', () => {
  const rounds = [1, 2, 3, 4].flatMap((round) => [
    note('a', round, 'timeout'),
    end('sent', 'a', 'b', round, 'Ask', `ask ${round}`),
  ])
  assert.deepEqual(labels([...rounds, end('received', 'a', 'b', 5, 'Ask', 'ask 4')]), [
    'timeout',
    'Ask (arrival unknown)',
    'Ask (arrival unknown) (2 times)',
    'timeout (3 times)',
    'Ask',
  ])
})

test('events that contradict each other still give a row each', () => {
  const steps = [
    end('received', 'b', 'a', 1, 'Two'),
    end('sent', 'a', 'b', 2, 'One'),
    end('received', 'a', 'b', 3, 'One'),
    end('sent', 'b', 'a', 4, 'Two'),
  ]
  assert.deepEqual(labels(steps), ['One', 'Two'])
})
