import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Replica } from '../../library/replica/replica.ts'
import { exampleMachine } from '../../library/test/example.ts'
import type { ReplicatedNode } from '../../shell/assembly.ts'
import { runSeed } from '../simulation/run-seed.ts'
import { story } from '../simulation/simulate.ts'
import { keyValueWorkload } from './key-value-workload.ts'

// SEED=7 SEEDS=1000 npm test -- library/simulation runs other seeds.
const FIRST = Number(process.env['SEED'] ?? 1)
const SEEDS = Number(process.env['SEEDS'] ?? 10)

const machine = await exampleMachine()

test('examples/key-value is linearizable under random faults, and live once they are healed', async (context) => {
  const totals = new Map<string, number>()
  for (let seed = FIRST; seed < FIRST + SEEDS; seed += 1) {
    const { world, failure } = await runSeed(seed, false, keyValueWorkload(machine))
    if (failure !== null) assert.fail(await story(seed, keyValueWorkload(machine)))
    for (const [what, times] of world.counts) totals.set(what, (totals.get(what) ?? 0) + times)
  }
  context.diagnostic(JSON.stringify(Object.fromEntries(totals)))
  if (SEEDS < 10) return
  // A calm run proves nothing.
  const least = { acknowledged: 300, crashes: 50, 'snapshots installed': 3, histories: 7 }
  for (const [what, times] of Object.entries(least)) {
    assert((totals.get(what) ?? 0) >= times, `${what}: only ${totals.get(what)} times`)
  }
})

type Defect = (node: ReplicatedNode, replica: Replica) => ReplicatedNode

const stale: Defect = (node) => ({ ...node, read: () => Promise.resolve() })
const forgetful: Defect = (node, replica) => {
  const { asRetry } = replica
  replica.asRetry = (data) =>
    asRetry(Buffer.from(String(Buffer.from(data)).replace(/"request":\d+/, '$&.5')))
  return node
}

for (const [what, defect, report] of [
  ['a read does not ask the leader', stale, /Linearizability/],
  ['a retry has another request id', forgetful, /runs twice/],
] as const) {
  test(`the simulation catches this injected bug: ${what}`, async () => {
    for (let seed = 1; seed <= 50; seed += 1) {
      const sound = keyValueWorkload(machine)
      const start: typeof sound.start = (node, replica, platform) =>
        sound.start(defect(node, replica), replica, platform)
      const { failure } = await runSeed(seed, false, { ...sound, start })
      if (failure !== null) return assert.match(failure, report)
    }
    assert.fail('no seed has found it')
  })
}
