import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { NodeProcess } from './node-process.ts'
import { planOf } from './plan.ts'
import { runSeed } from './run-seed.ts'
import { World } from './world.ts'

const LATE = 1

test('an idle leader keeps leading although its timers come late', async () => {
  const plan = planOf(1)
  const timing = { tickMs: 100, heartbeatTicks: 10, electionTicks: [15, 30] as const, drift: 0 }
  const world = new World({
    ...plan,
    cluster: { ...plan.cluster, ...timing, voters: 3, turn: 0 },
    clients: { ...plan.clients, count: 1, pause: 20_000 },
    network: { loss: 0, duplicate: 0, straggle: 0, slow: 0, delay: [0.2, 2] },
    far: { ids: [], delay: 0 },
    late: { ids: [LATE], ms: 200 },
    disk: { ...plan.disk, crashAtStep: 0, latency: [0.1, 0.5] },
    faults: [],
    isRecovered: false,
    breakEvery: null,
    changeEvery: null,
    transferEvery: null,
    strikeLeader: 0,
    askLeader: 0,
    safety: 120_000,
  })
  const leads = ({ server }: NodeProcess) => server?.leadership.role === 'leader'
  const leader = () => world.nodes.find(leads)
  world.scheduler.after(10_000, () => {
    const first = leader()
    if (first === undefined || first.id === LATE) return
    const transfer = { kind: 'transfer', target: LATE } as const
    first.enter(() => void first.server?.request((requestId) => ({ ...transfer, requestId })))
  })
  let elections = 0
  world.scheduler.after(20_000, () => {
    elections = world.counts.get('elections') ?? 0
    assert.equal(leader()?.id, LATE)
  })
  await world.run()
  assert.equal(world.failure, null)
  assert(elections > 0)
  assert.equal(world.counts.get('elections'), elections, 'nobody was elected after that')
  assert.equal(leader()?.id, LATE)
})

test('a simulated cluster recovers from its faults even if its majority depends on a node whose timers fire late', async () => {
  assert.equal((await runSeed(1801143955)).failure, null)
})
