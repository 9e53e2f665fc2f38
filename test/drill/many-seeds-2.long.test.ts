import { describe, test } from 'node:test'
import { needsThorough } from '../thorough.ts'
import { drill } from './drill.ts'

// The seeds are in two files, which run at the same time. few-seeds.ci.test.ts is the sample.
describe('the disaster drill', { skip: needsThorough }, () => {
  for (let seed = 2; seed <= 50; seed += 2) {
    test(`the disaster drill passes with seed ${seed}`, () => drill(seed))
  }
})
