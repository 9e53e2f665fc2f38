import assert from 'node:assert/strict'
import { test } from 'node:test'
import { PROCEDURES } from './procedures.ts'
import { operate } from './simulate.ts'

const FIRST = Number(process.env['SEED'] ?? 1)
const SEEDS = Number(process.env['SEEDS'] ?? 30)

test('library: after each documented operator procedure, all members are ready and have every acknowledged write', async () => {
  const seen = new Set<string>()
  for (let seed = FIRST; seed < FIRST + SEEDS; seed += 1) {
    for (const what of (await operate(seed, SEEDS === 1)).keys()) seen.add(what)
  }
  if (SEEDS < 30) return
  const expected = Object.keys(PROCEDURES).flatMap((name) => [
    `${name} before a snapshot`,
    `${name} after a snapshot`,
  ])
  expected.push('old version refused', 'old version reported', 'stale backup refused')
  assert.deepEqual(
    expected.filter((what) => !seen.has(what)),
    [],
  )
})

test('the simulation of operator procedures is deterministic for a given seed', async () => {
  assert.deepEqual(await operate(FIRST), await operate(FIRST))
})
