import assert from 'node:assert/strict'
import { test } from 'node:test'
import { latencies } from './load/closed-loop.ts'
import { rowOf } from './rows.ts'
import { repeat } from './runs.ts'

/** A run whose ten rounds agree exactly. The other system answers 100 calls a second. */
function measured(ours: number) {
  const round = [ours, 100].map((perSecond) => {
    return { perSecond, latencies: latencies(), serverMicros: 100, loadMicros: 10 }
  })
  const row = rowOf('writes', [{ name: 'ours' }, { name: 'theirs' }], Array(10).fill(round))
  const fact = { what: 'memory', unit: 'MiB', figures: { ours, theirs: 7 } }
  return { rounds: 10, versions: {}, rows: [row], facts: [fact] }
}

test('bench: repeated runs alternate which of the two compared systems is measured first, so that order bias cancels out', async () => {
  const { runs, rows, facts } = await repeat(6, async (reversed) => measured(reversed ? 80 : 125))
  const { ratio, figures } = rows[0] ?? assert.fail()
  assert.deepEqual([runs, ratio?.mean, ratio?.least, ratio?.most], [6, 1, 0.8, 1.25])
  assert((ratio?.error ?? 0) > 0.2)
  assert.equal(figures['ours']?.perSecond, 100)
  assert.deepEqual(facts[0]?.figures, { ours: 100, theirs: 7 })
})

test('bench: a benchmark that is run only once reports that run’s result and error margin unchanged', async () => {
  assert.deepEqual(await repeat(1, async () => measured(80)), measured(80))
})
