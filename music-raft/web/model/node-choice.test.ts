import assert from 'node:assert/strict'
import { test } from 'node:test'
import { chooseRoute, type Probe, type Route } from './node-choice.ts'

const OWN: Route = { kind: 'own' }
const other = (node: number, ownAnswers = false): Route => ({ kind: 'other', node, ownAnswers })

/** For each node from 1: the leader that it names, or why it names none. The page came from node 2. */
function choose(said: readonly (number | null | 'silent' | 'locked')[], present: Route = OWN) {
  const probes = said.map((each, at): [number, Probe] => [
    at + 1,
    typeof each === 'string' ? { kind: each } : { kind: 'answers', leader: each },
  ])
  return chooseRoute(new Map(probes), 2, present)
}

test('queue page: the browser sends its requests to the node it was loaded from whenever that node is up, even during an election', () => {
  assert.deepEqual(choose([1, 1, 1]), OWN)
  assert.deepEqual(choose(['silent', null, 1]), OWN, 'node 3 still believes in the dead leader')
  assert.deepEqual(choose([null, null, null]), OWN)
  assert.deepEqual(choose([1, 1, 1], other(3)), OWN)
})

test('queue page: when its server dies, the page switches to a node that knows the leader, and keeps using it while it answers', () => {
  assert.deepEqual(choose([null, 'silent', 4, 4, 4]), other(3))
  assert.deepEqual(choose([4, 'silent', 4, 4, 4], other(5)), other(5))
  assert.deepEqual(choose([4, 'silent', 4, 4, 'silent'], other(5)), other(1))
  assert.deepEqual(choose([2, 'silent', 2]), other(1), 'before the election any node will do')
})

test('queue page: the browser switches to another node if its current one is partitioned from the leader', () => {
  assert.deepEqual(choose([3, null, 3]), other(1, true))
  assert.deepEqual(choose([3, 4, 3, 'silent', 3]), other(1, true))
})

test('queue page: when the page finds no node to fail over to, it still lists a node that demands an API token as alive', () => {
  assert.deepEqual(choose(['silent', 'silent', 'locked']), { kind: 'none', alive: [3] })
  assert.deepEqual(choose(['silent', 'silent', 'silent']), { kind: 'none', alive: [] })
})
