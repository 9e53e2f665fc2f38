import assert from 'node:assert/strict'
import { test } from 'node:test'
import { toText } from '../../common/sequence/text.ts'
import { commitLessons, raftLessons } from '../../lab/lessons/all.ts'
import * as commitRules from '../commit/rules.ts'
import * as raftRules from '../raft/rules.ts'
import { sample, verdictOf } from '../test/samples.ts'
import { WRONG } from '../test/wrong.ts'
import { diagramOf } from './diagram.ts'

function drawn(name: string): string {
  const { run } = verdictOf(WRONG.find((wrong) => wrong.name === name) ?? assert.fail(name))
  return toText(diagramOf(run ?? assert.fail(`${name} passes`)))
}

/** The counter-example of a right solution with these edits. */
function drawnWith(name: string, ...edits: readonly string[]): string {
  return toText(diagramOf(verdictOf(sample(name, ...edits)).run ?? assert.fail('it passes')))
}

/** With few heartbeats, a wait of ten minutes is cheap. */
const SLOW_TIMERS = [
  '150 + Math.random() * 150',
  '1500 + Math.random() * 1500',
  "'heartbeat', 50",
  "'heartbeat', 1000",
]

test('a late message names the step in which it was sent', () => {
  assert.match(
    drawn('late-abort'),
    /step (\d+) [^\n]*inquire.*decide\(t1, commit\).*abort · tx t1 \(sent in step \1\)/s,
  )
})

test('a lack of progress shows lost messages and pending timers', () => {
  const text = drawn('no-vote-timeout')
  assert.match(text, /Prepare · tx t1 \(lost\)/)
  assert.match(text, /C has no pending timer.*P\d has pending timers: t1 in \d+ ms/s)
})

test('the retries of a node that is cut off are counted, and nothing is left out', () => {
  const text = drawn('aborts-alone-after-a-minute')
  assert.match(text, /is cut off.*DECISION_REQUEST · tx t1 \(lost\) \(59\d times\).*timer quit/s)
  assert.doesNotMatch(text, /more rows/)
})

for (const [state, words] of [
  ["role: 'follower', term: 0, log: []", /^.*state\(\) answers follower in term 0 on n1, n2, n3/],
  ["role: 'follower', term: currentTerm, log", /^.*state\(\) answers follower in term 1 on/],
  ['role, term: 0, log', /^.*state\(\) has answered leader in term 0/],
  ['role, term: currentTerm, log: []', /^.*state\(\) answers leader in term 1, log \[\]/],
] as const) {
  test(`the verdict points at a state() that returns { ${state} }`, () => {
    const text = drawnWith('raft-plain', ...SLOW_TIMERS, 'role, term: currentTerm, log', state)
    assert.match(text, words)
    assert.match(text, /state\(\).* must return/)
    assert.doesNotMatch(text, /timeouts|§5\.4/)
  })
}

test('state() is not blamed if no timer is set, or if no vote is counted', () => {
  for (const edit of [
    ['resetTimer() function state', 'function state'],
    ['votes.add(from)', ''],
  ]) {
    assert.match(drawnWith('raft-plain', ...SLOW_TIMERS, ...edit), /randomized election timeouts/)
  }
})

test('the verdict names io.apply if nothing is applied', () => {
  assert.match(
    drawnWith('raft-plain', ...SLOW_TIMERS, 'io.apply(', 'void ('),
    /^.*no node has called io\.apply/,
  )
})

test('persist names the keys that changed, and retries that each add a key are still counted', () => {
  const text = drawnWith(
    '2pc-plain',
    'function onTimer(tx) {',
    'function onTimer(tx) { io.persist({ [Date.now()]: 1 }); return io.setTimer(tx, 1000);',
    "io.send(peer, { type: 'Decision', tx, outcome })",
    '{}',
  )
  assert.match(text, /yes; persist\(t1\)/)
  assert.match(text, /persist\(\d+, \d+\); or similar \(5\d\d times\)/)
})

test('a counter-example says which numbers JSON has turned into null', () => {
  const sends =
    "io.send('P1', { type: 'Hi', index: NaN, vote: null }); io.persist([1 / 0]); throw 1"
  assert.deepEqual(
    drawnWith('2pc-plain', 'voting[tx] = new Set()', sends).match(/.+(?= became null)/g),
    ["NaN in 'index' of a message Hi", 'Infinity in an array of a disk'],
  )
})

test('every rule of a protocol names its section and a lesson that exists', () => {
  for (const { name, explanation, lesson } of Object.values({ ...raftRules, ...commitRules })) {
    assert.match(explanation, /§\d/)
    assert(
      [...raftLessons, ...commitLessons].some(({ id }) => id === lesson),
      name,
    )
  }
})
