import { describe, test } from 'node:test'
import { concurrency } from '../runner/budget.ts'
import { COORDINATOR, checkCell } from './pictures.ts'
import { needsSlowDisk } from './slow-disk.ts'

/** Longer than usual, for a busy machine. pictures.long.test.ts has the whole table, with the defaults. */
const env = { VOTE_TIMEOUT_MS: '6000' }

describe('the 2PC cluster under a lasting fault', {
  skip: needsSlowDisk,
  concurrency,
}, () => {
  for (const [node, fault] of [
    ['grpc-node1', 'forced writes hang'],
    [COORDINATOR, 'forced writes hang'],
    ['grpc-node3', 'a link of 128 kbit/s'],
  ] as const) {
    test(`the 2PC cluster reports readiness correctly under a lasting fault of ${node}: ${fault}`, () =>
      checkCell(fault, node, env))
  }
})
