import { test } from 'node:test'
import { drill } from './drill.ts'

for (const seed of (process.env['DRILL_SEEDS'] ?? '4,9').split(',')) {
  test(`the disaster drill passes with seed ${seed}`, () => drill(Number(seed)))
}
