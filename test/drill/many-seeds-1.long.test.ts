import { test } from 'node:test'
import { drill } from './drill.ts'

// The 50 seeds are in two files, which run at the same time.
for (let seed = 1; seed <= 50; seed += 2) {
  test(`the disaster drill passes with seed ${seed}`, () => drill(seed))
}
