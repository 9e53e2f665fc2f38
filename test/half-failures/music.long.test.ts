import { describe, test } from 'node:test'
import { concurrency } from '../runner/budget.ts'
import { sampleOf } from '../support/thorough.ts'
import { checkCell, FAULTS, ROLES } from './music.ts'
import { needsSlowDisk } from './slow-disk.ts'

describe('the Raft cluster under a lasting fault', { skip: needsSlowDisk, concurrency }, () => {
  const faults = Object.keys(FAULTS) as (keyof typeof FAULTS)[]
  const cells = faults.flatMap((fault) => ROLES.map((role) => [fault, role] as const))
  for (const [fault, role] of sampleOf(cells, 3))
    test(`healthy Raft nodes serve, no write is lost and readiness is truthful under a lasting fault of the ${role}: ${fault}`, () =>
      checkCell(fault, role))
})
