import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ListMachine } from '../test/list-machine.ts'
import { type DivergenceDependencies, DivergenceGuard } from './divergence.ts'

test('a node without extra checks reports a divergence in one line, with no advice about the library', () => {
  const lines: string[] = []
  const comparison = { index: 1024, own: 'aa', leader: 'bb' }
  new DivergenceGuard({
    member: { id: 2, isOnlyVoter: false },
    machine: new ListMachine(),
    identity: { current: { diverged: true, comparison } },
    log: { fatal: (_fields: object, line: string) => lines.push(line) },
  } as unknown as DivergenceDependencies).started()
  assert.equal(lines.length, 1)
  assert.match(lines.join(), /^Node 2 DIVERGED: .*empty DATA_DIR.*$/)
  assert.doesNotMatch(lines.join(), /LIBRARY|dataDir|snapshot: true/)
})
