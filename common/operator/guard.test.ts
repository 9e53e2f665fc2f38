import assert from 'node:assert/strict'
import { test } from 'node:test'
import { type DataSummary, guard, lossesOf, NOTHING, type ReplacementSummary } from './guard.ts'

function at(
  history: string,
  term: number,
  index: number,
  more: Partial<ReplacementSummary> = {},
): ReplacementSummary {
  const text = `${history} ${term}/${index}`
  return { history, position: [term, index], hasWrites: true, isMemory: false, text, ...more }
}

test('the repair command warns of data loss before it replaces a node’s data with, for example, an older or empty copy', () => {
  const old = at('a', 2, 5)
  const cases: [DataSummary | null, ReplacementSummary, boolean][] = [
    [old, at('a', 2, 4), true],
    [old, at('a', 1, 9), true],
    [old, at('a', 2, 5), false],
    [old, at('a', 3, 1, { isMemory: true }), false],
    [old, at('b', 1, 1), false],
    [old, at('b', 9, 9, { isMemory: true }), true],
    [old, at('b', 9, 9, { hasWrites: false }), true],
    [old, NOTHING, true],
    [{ ...old, hasWrites: false }, NOTHING, false],
    [null, NOTHING, false],
  ]
  for (const [before, replacement, isLoss] of cases) {
    assert.equal(
      lossesOf('n', before, replacement).length > 0,
      isLoss,
      JSON.stringify([before, replacement]),
    )
  }
})

test('repair refuses to replace a disk if it would now lose more writes than the plan shown to the operator said', async () => {
  let disk = at('a', 1, 5)
  const guarded = await guard('n', async () => disk, at('a', 1, 4), false)
  assert.equal(guarded.comparison, 'On the disk of n now: a 1/5. Afterwards: a 1/4.')
  await guarded.check()
  disk = at('a', 1, 6)
  await assert.rejects(guarded.check(), /has changed since the plan was shown.*a 1\/6/)
})

test('repair does not warn of data loss merely because a running node has written more log entries since it was inspected', async () => {
  const guarded = await guard('n', async () => at('a', 1, 5), at('a', 1, 4), true)
  assert.deepEqual(guarded.losses, [])
  await guarded.check()
})
