import { test } from 'node:test'
import { isThorough } from '../thorough.ts'
import { drill } from './drill.ts'

// The seeds are in two files, which run at the same time.
for (let seed = 2; seed <= (isThorough ? 50 : 3); seed += 2) {
  test(`the disaster drill passes with seed ${seed}`, () => drill(seed))
}
