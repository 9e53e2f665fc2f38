import assert from 'node:assert/strict'
import { test } from 'node:test'
import { FIRST_SEED_WITH_IF_MATCH } from './client.ts'
import { runSeed } from './run-seed.ts'

const SEEDS = 15

test('in simulated clusters, a change with If-Match never commits on a different version of the picture, and the same bytes keep their likes', async () => {
  let refused = 0
  let kept = 0
  for (let index = 0; index < SEEDS; index += 1) {
    const seed = FIRST_SEED_WITH_IF_MATCH + index
    const { world, found } = await runSeed(seed)
    assert.ok(
      found.length === 0,
      `SEED=${seed} npm test -- picture-2pc/test/simulation\n${found.join('\n')}`,
    )
    refused += world.history.counts.get('PRECONDITION_FAILED') ?? 0
    for (const { operation, outcome } of world.history.facts.values()) {
      if (operation.kind === 'upload' && outcome?.decision === 'commit' && outcome.likes > 0)
        kept += 1
    }
  }
  assert.ok(kept >= 3, `only ${kept} uploads of the same bytes have kept likes`)
  assert.ok(refused >= 10, `only ${refused} votes were no because of If-Match`)
})
