import assert from 'node:assert/strict'
import { test } from 'node:test'
import { changedKeys } from './changed-keys.ts'

test('the keys that were changed, added or removed are named, for a disk of any shape', () => {
  for (const [before, after, keys] of [
    [null, { term: 1, log: [] }, 'term, log'],
    [{ term: 1, log: [1] }, { term: 2, log: [1] }, 'term'],
    [{ term: 1, log: [1] }, { term: 1, log: [2] }, 'log'],
    [{ t1: 1 }, {}, 't1'],
    [{ hard: { term: 1, vote: 1 } }, { hard: { term: 1, vote: null } }, 'hard.vote'],
    [[1, 'n1'], [1, 'n2', []], '[1], [2]'],
    [{ term: 1 }, null, 'null'],
    [1, 'x'.repeat(99), `"${'x'.repeat(39)}…`],
    [[], Array(99).fill(0), '[0], [1], [2], [3], [4], [5], …'],
  ]) {
    assert.equal(changedKeys(JSON.stringify(before), JSON.stringify(after)), keys)
  }
})
