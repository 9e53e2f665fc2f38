import assert from 'node:assert/strict'
import { test } from 'node:test'
import { runHalfFailures } from './half-failures.ts'

const { SEED, SEEDS = '100' } = process.env

test('with persistently slow or hung disks and faulty links, a 2PC cluster that reports ready does commit and serve pictures', async () => {
  const seen = new Set<string>()
  const seeds = SEED ? [Number(SEED)] : Array.from({ length: Number(SEEDS) }, (_, at) => at + 1)
  for (const seed of seeds) {
    const { world, found } = await runHalfFailures(seed, SEED !== undefined)
    if (world.lines !== null) console.log(world.lines.join('\n'))
    assert.deepEqual(found, [], `SEED=${seed} npm test -- picture-2pc/test/simulation/half`)
    for (const what of world.history.counts.keys()) seen.add(what)
  }
  if (SEED !== undefined) return
  const faults = ['hung disk', 'slow disk', 'slow link', 'closed to others', 'cannot call out']
  for (const what of [...faults, 'ready with a fault', 'unready by a fault']) {
    assert.ok(seen.has(what), what)
  }
})
