import assert from 'node:assert/strict'
import { test } from 'node:test'
import { latencies } from './load/closed-loop.ts'
import { rowOf, spreadOf } from './rows.ts'

function run(perSecond: number, callsMs: readonly number[] = [1]) {
  const times = latencies()
  for (const ms of callsMs) times.recordValue(ms * 1000)
  return { perSecond, latencies: times, serverMicros: 100, loadMicros: 10 }
}

test('bench: throughputs, and the ratio between the two compared systems, are averaged over rounds with the geometric mean', () => {
  const rounds = [
    [run(10), run(20)],
    [run(160), run(20)],
  ]
  const { figures, ratio } = rowOf('writes', [{ name: 'ours' }, { name: 'theirs' }], rounds)
  assert.deepEqual([figures['ours']?.perSecond, figures['theirs']?.perSecond], [40, 20])
  assert.deepEqual(ratio, { mean: 2, error: null, median: 0.5, least: 0.5, most: 8 })
  assert.equal(rowOf('writes', [{ name: 'ours' }], [[run(10)]]).ratio, null)
})

test('bench: p99 latency is computed from the calls of all rounds together, so a spike in one round still shows', () => {
  const quick = Array.from({ length: 20 }, () => 1)
  const rounds = [[run(1, quick)], [run(1, [...quick, 50])], [run(1, quick)]]
  const { ours } = rowOf('writes', [{ name: 'ours' }], rounds).figures
  assert.deepEqual([ours?.p50Ms, ours?.p99Ms], [1, 50])
})

test('bench: one extremely slow outlier round changes neither the mean nor its error margin', () => {
  const { mean, error } = spreadOf([0.9, 1, 1.1, 1.2, 0.8])
  const disturbed = spreadOf([0.9, 1, 1.1, 1.2, 0.01])
  assert.deepEqual([disturbed.mean, disturbed.error, disturbed.least], [mean, error, 0.01])
})

test('bench: the 95 % confidence interval for two systems’ speed ratio contains the true ratio in about 95 % of simulated runs', () => {
  let seed = 1
  const random = () => {
    seed = (seed * 48_271) % 2_147_483_647
    return seed / 2_147_483_647
  }
  const round = () => 3 * Math.exp((random() + random() + random() - 1.5) * 0.4)
  const runs = Array.from({ length: 1000 }, () => spreadOf(Array.from({ length: 24 }, round)))
  const within = runs.filter(({ mean, error }) => Math.abs(mean - 3) <= (error ?? 0)).length
  assert(within > 900 && within < 980, `${within} of 1000`)
})
