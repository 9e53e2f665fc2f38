import { test } from 'node:test'
import { drill } from './drill.ts'

for (const seed of (process.env['DRILL_SEEDS'] ?? '4,9').split(',')) {
  test(`following doctor’s advice recovers the clusters from a randomly generated disaster, with seed ${seed}`, () =>
    drill(Number(seed)))
}
