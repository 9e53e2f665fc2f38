import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setImmediate as turn } from 'node:timers/promises'
import { exampleMachine } from '../../library/test/example.ts'
import { keyValueWorkload } from '../library/key-value-workload.ts'
import { SITUATIONS, served } from './no-harm.ts'

// SEED=7 SEEDS=100 npm test -- no-harm runs other seeds.
const FIRST = Number(process.env['SEED'] ?? 1)
const SEEDS = Number(process.env['SEEDS'] ?? 5)
/** With these, plain Raft keeps a leader that serves few writes or none. The policy must serve so many times as many. */
const GAINS: Readonly<Record<string, number>> = {
  'hungDisk at the leader': 1.5,
  'noWayIn at the leader': 1.5,
  leadersDiskTakes4s: 2,
}

const machine = await exampleMachine()

for (const situation of SITUATIONS) {
  const name = 'role' in situation ? `${situation.fault} at the ${situation.role}` : situation.fault
  test(`${name}: with automatic transfer away from unhealthy leaders, a cluster serves at least 95 % as many requests as without`, async (context) => {
    const sum = async (hasPolicy: boolean) => {
      const total = { reads: 0, writes: 0 }
      // The faults of all nodes have a range of strengths, which needs more seeds.
      for (let seed = FIRST; seed < FIRST + SEEDS * ('role' in situation ? 1 : 4); seed += 1) {
        const library = seed % 4 === 0 ? keyValueWorkload(machine, 0) : undefined
        const { reads, writes } = await served(situation, seed, hasPolicy, library)
        await turn() // lets the reporter write
        total.reads += reads
        total.writes += writes
      }
      return total
    }
    const [policy, plain] = [await sum(true), await sum(false)]
    const figures = `${name}: ${policy.reads} of ${plain.reads} reads, ${policy.writes} of ${plain.writes} writes`
    context.diagnostic(figures)
    assert(policy.reads > 0 && policy.writes > 0, `Nothing is served. ${figures}`)
    assert(
      policy.reads >= 0.95 * plain.reads && policy.writes >= 0.95 * plain.writes,
      `The policy does harm. ${figures}`,
    )
    assert(
      policy.writes >= (GAINS[name] ?? 0) * plain.writes,
      `The policy does not help. ${figures}`,
    )
  })
}
