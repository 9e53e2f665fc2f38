import { describe } from 'node:test'
import { concurrency } from '../../../../test/runner/budget.ts'
import { testMistakes } from './divergence.ts'

describe('a divergence after many writes', { concurrency }, () => {
  testMistakes(['long', 'compacted'])
})
