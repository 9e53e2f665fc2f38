// Short on purpose: "Debug" in CONTRIBUTING.md steps through it.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { runSingle } from './single.ts'

test('a simulated delete commits if all three participants vote yes', async () => {
  // With 'one no', the third participant lacks the picture, and the delete aborts.
  const { decision } = await runSingle({ operation: 'delete', votes: 'all yes' }, [])
  assert.equal(decision, 'commit')
})
