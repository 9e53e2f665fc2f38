import assert from 'node:assert/strict'
import { test } from 'node:test'
import { sleep } from '../../../common/clock.ts'
import { exampleMachine } from '../../library/test/example.ts'
import type { NodeProcess } from '../simulation/node-process.ts'
import { halfFailurePlanOf } from '../simulation/plan.ts'
import { World } from '../simulation/world.ts'
import { keyValueWorkload } from './key-value-workload.ts'

const machine = await exampleMachine()

const isReady = ({ running }: NodeProcess) => running?.replicated?.status().ready === true
const leads = ({ server }: NodeProcess) => server?.leadership.role === 'leader'
const pause = (node: NodeProcess) => node.enter(() => void node.server?.loop?.pause())

/** Three simulated nodes with the library's own times. */
async function cluster() {
  const workload = keyValueWorkload(machine, 0)
  const plan = halfFailurePlanOf(1)
  const model = { ...plan.cluster, ...workload.timing, voters: 3, snapshotEntries: 10_000 }
  const world = new World({ ...plan, cluster: model }, false, workload)
  for (const node of world.nodes) node.start()
  await world.scheduler.run(10_000, () => false)
  const leader = world.nodes.find(leads)
  const [first, second] = world.nodes.filter((node) => node !== leader)
  assert(leader && first && second && world.nodes.every(isReady))
  /** Writes at `node` ten times a second. Resolves with the nodes that were not ready at some time. */
  const write = async (node: NodeProcess, forMs: number) => {
    const unready = new Set<number>()
    for (let passed = 0; passed < forMs; passed += 100) {
      node.serve({ input: workload.probe(''), identity: null, triedFrom: 0 }, 0, () => undefined)
      await world.scheduler.run(100, () => false)
      for (const each of world.nodes) if (!isReady(each)) unready.add(each.id)
    }
    assert.equal(world.failure, null)
    return [...unready]
  }
  /** Reads at `node`, one read after the other. Resolves with the number of answers. */
  const read = async (node: NodeProcess, forMs: number) => {
    let answers = 0
    const next = (): void =>
      node.serve({ input: workload.read, identity: null, triedFrom: 0 }, 0, ({ kind }) => {
        if (kind === 'refused') return
        answers += 1
        next()
      })
    next()
    await world.scheduler.run(forMs, () => false)
    assert.equal(world.failure, null)
    return answers
  }
  return { world, workload, leader, first, second, write, read }
}

test('library: a follower reports not ready while the leader leaves its forwarded writes unanswered, and ready again afterwards', async () => {
  const { leader, first, write } = await cluster()
  const endpoint = leader.running?.network.transport?.endpoint ?? assert.fail()
  const { forwarded } = endpoint
  Object.assign(endpoint, { forwarded: () => Promise.resolve(undefined) })
  assert.deepEqual(await write(first, 4800), [])
  assert.deepEqual(await write(first, 1500), [first.id])
  Object.assign(endpoint, { forwarded })
  await write(first, 5000)
  assert(isReady(first))
})

test('library: nodes keep reporting ready while writes forwarded to the leader are slow but succeed', async () => {
  const { leader, first, write } = await cluster()
  const endpoint = leader.running?.network.transport?.endpoint ?? assert.fail()
  const { forwarded } = endpoint
  const late: typeof forwarded = (proposal) =>
    new Promise((resolve) => leader.running?.life.after(2500, () => resolve(forwarded(proposal))))
  Object.assign(endpoint, { forwarded: late })
  assert.deepEqual(await write(first, 30_000), [])
})

test('library: after an outage, steady reads are served again although each takes 4 s', async () => {
  const { world, workload, first } = await cluster()
  const { replicated, life } = first.running ?? assert.fail()
  const answersIn = async (seconds: number, read: () => Promise<void>) => {
    Object.assign(replicated ?? assert.fail(), { read })
    const answers = new Set<string>()
    for (let passed = 0; passed < seconds; passed += 1) {
      const call = { input: workload.read, identity: null, triedFrom: 0 }
      first.serve(call, 0, ({ kind }) => answers.add(kind))
      await world.scheduler.run(1000, () => false)
    }
    return [...answers]
  }
  assert.deepEqual(await answersIn(12, () => Promise.reject(new Error('no leader'))), ['refused'])
  assert.deepEqual(await answersIn(30, () => sleep(life, 4000)), ['done'])
})

test('library: nodes stay ready while a full disk refuses their writes', async () => {
  const { leader, first, write } = await cluster()
  const endpoint = leader.running?.network.transport?.endpoint ?? assert.fail()
  Object.assign(endpoint, { forwarded: async () => ({ code: 'DISK_FULL', detail: '' }) })
  assert.deepEqual(await write(first, 30_000), [])
})

test('library: a leader blocked by taking a snapshot transfers leadership, and turns unready only after several seconds', async () => {
  const { leader, first, write } = await cluster()
  pause(leader)
  await write(first, 1500)
  assert(!leads(leader))
  assert.deepEqual(await write(first, 2500), [])
  assert.deepEqual(await write(first, 2500), [leader.id])
})

test('library: a leader that is busy taking a snapshot does not transfer leadership to a partitioned follower', async () => {
  const { world, leader, first, second, write } = await cluster()
  first.running?.network.transport?.firewalled(leader.id, 'all')
  for (const { id } of [leader, second]) world.links.block(first.id, id, 'all')
  await write(leader, 15_000)
  pause(second)
  pause(leader)
  assert.deepEqual(await write(leader, 2500), [first.id])
  assert(leads(leader))
})

test('library: a leader that is busy taking a snapshot stays leader and serves reads as long as no writes arrive', async () => {
  const { leader, read } = await cluster()
  pause(leader)
  assert((await read(leader, 8000)) > 100)
  assert(leads(leader) && isReady(leader))
})

test('library: a read on a follower that is paused for a snapshot waits instead of timing out, then returns the latest write', async () => {
  const { world, workload, leader, first, write } = await cluster()
  const resume = first.server?.loop?.pause() ?? assert.fail()
  await write(leader, 100)
  const answers: unknown[] = []
  first.serve({ input: workload.read, identity: null, triedFrom: 0 }, 0, (answer) => {
    answers.push(answer)
  })
  await world.scheduler.run(15_000, () => false)
  assert.equal(answers.length, 0)
  first.enter(resume)
  await world.scheduler.run(500, () => false)
  assert.deepEqual(answers, [{ kind: 'done', output: '1' }])
  assert.equal(world.failure, null)
})
