import { describe, test } from 'node:test'
import { needsThorough } from '../support/thorough.ts'
import { drill } from './drill.ts'

// The seeds are in two files, which run at the same time. few-seeds.slow.test.ts is the sample.
describe('the disaster drill', { skip: needsThorough }, () => {
  for (let seed = 1; seed <= 50; seed += 2) {
    test(`following doctor’s advice recovers the clusters from a randomly generated disaster, with seed ${seed}`, () =>
      drill(seed))
  }
})
