import assert from 'node:assert/strict'
import { test } from 'node:test'
import { memberAdvice } from './member-advice.ts'

test('a refused member add names the stored address, and advises a removal only for a learner that has never answered', () => {
  for (const voter of [true, false]) {
    for (const answered of ['never', 'this leader', 'an earlier leader']) {
      const leader = {
        members: [
          { id: 6, address: 'stored:1', voter, lastContactMs: answered === 'this leader' ? 0 : -1 },
        ],
        knownDisks: [{ id: answered === 'an earlier leader' ? 6 : 2 }],
      } as Parameters<typeof memberAdvice>[0]
      const advice = (address: string | null) =>
        memberAdvice(leader, { id: 6, address, voter: true }, 'client')
      assert.match(advice('other:1'), /stored:1/)
      for (const address of ['other:1', 'stored:1', null]) {
        assert.equal(
          advice(address).includes('client member remove 6'),
          !voter && answered === 'never',
        )
      }
    }
  }
})
