import assert from 'node:assert/strict'
import { test } from 'node:test'
import { CHECK } from './entry-kinds.ts'
import { type Divergence, encodeCheck, StateCheck } from './state-check.ts'
import { add } from './test/list-machine.ts'

/** A node that has applied the entries from `first` to 1024, and whose state has this hash. */
function replica(hash: string, first = 1, term: number | null = null) {
  const told = { proposed: [] as string[], diverged: [] as Divergence[] }
  const check = new StateCheck(
    { stateHash: () => hash },
    {
      propose: (data) => void told.proposed.push(String(data)),
      diverged: (divergence) => void told.diverged.push(divergence),
    },
  )
  check.leadershipChanged(term)
  for (let index = first; index <= 1024; index += 1) check.applied(add(index, 1, ''))
  const compare = (index: number, leader: string) =>
    check.applied({ ...add(1025, 1, ''), command: CHECK, data: encodeCheck(index, leader) })
  return { check, told, compare }
}

test('only the leader puts its hash into the log, and equal states agree', () => {
  assert.deepEqual(replica('aa', 1, 1).told.proposed, ['1024 aa'])
  const { check, told, compare } = replica('aa')
  compare(1024, 'aa')
  assert.deepEqual([check.divergence, told], [null, { proposed: [], diverged: [] }])
})

test('another state is found out, told once, and not forgotten', () => {
  const { check, told, compare } = replica('bb')
  for (const hash of ['aa', 'cc', 'bb']) compare(1024, hash)
  const divergence = { index: 1024, own: 'bb', leader: 'aa' }
  assert.deepEqual([check.divergence, told.diverged], [divergence, [divergence]])
})

test('a state that came by snapshot has no past to compare', () => {
  const { check, compare } = replica('bb', 1025)
  compare(1024, 'aa')
  assert.equal(check.divergence, null)
})
