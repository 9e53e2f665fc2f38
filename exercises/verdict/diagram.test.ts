import assert from 'node:assert/strict'
import { test } from 'node:test'
import { toText } from '../../common/sequence/text.ts'
import { commitLessons, raftLessons } from '../../lab/lessons/all.ts'
import * as commitRules from '../commit/rules.ts'
import * as raftRules from '../raft/rules.ts'
import { verdictOf } from '../test/samples.ts'
import { WRONG } from '../test/wrong.ts'
import { diagramOf } from './diagram.ts'

function drawn(name: string): string {
  const { run } = verdictOf(WRONG.find((wrong) => wrong.name === name) ?? assert.fail(name))
  return toText(diagramOf(run ?? assert.fail(`${name} passes`)))
}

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

test('every rule of a protocol names its section and a lesson that exists', () => {
  for (const { name, explanation, lesson } of Object.values({ ...raftRules, ...commitRules })) {
    assert.match(explanation, /§\d/)
    assert(
      [...raftLessons, ...commitLessons].some(({ id }) => id === lesson),
      name,
    )
  }
})
