import { describe, test } from 'node:test'
import { concurrency } from '../runner/budget.ts'
import { checkCell } from './music.ts'
import { needsSlowDisk } from './slow-disk.ts'

// music.long.test.ts has the whole table, with five nodes.
describe('the Raft cluster under a lasting fault', {
  skip: needsSlowDisk,
  concurrency,
}, () => {
  for (const [role, fault] of [
    ['leader', 'packets to its peer port are dropped'],
    ['follower', 'links of 128 kbit/s'],
  ] as const) {
    test(`healthy Raft nodes serve, no write is lost and readiness is truthful under a lasting fault of the ${role}: ${fault}`, () =>
      checkCell(fault, role, 3))
  }
})
