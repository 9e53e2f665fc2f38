import { strict as assert } from 'node:assert'
import { test } from 'node:test'
import { checkInvariants } from './checkers/all.ts'
import { mixed, upload } from './client.ts'
import { calm } from './plan.ts'
import { storyOf } from './story.ts'
import { World } from './world.ts'

/**
 * 1. The coordinator's disk is copied. 2. A transaction commits, but only n1 hears of it, and ends. 3. The
 * coordinator is started on the copy, which lacks the commit. 4. n2 and n3, in doubt, ask it. 5. n1 comes back.
 */
async function run(): Promise<World> {
  const world = new World({ ...calm, pictures: 0 }, true)
  await world.start()
  const { coordinator, scheduler, history } = world
  const [n1, n2, n3] = world.participantProcesses
  assert.ok(n1 !== undefined && n2 !== undefined && n3 !== undefined)
  for (const process of [n1, n2, n3]) {
    const old = { kind: 'Plain', filename: mixed, operation: upload('old') } as const
    process.handle(old, () => undefined)
  }
  coordinator.checkpoint()
  await scheduler.run(1_100)
  coordinator.backUp()
  const begun = { kind: 'Begin', filename: mixed, operation: { kind: 'like' } } as const
  coordinator.handle(begun, () => undefined)
  const [fact] = history.facts.values()
  assert.ok(fact !== undefined)
  assert.ok(await scheduler.run(1_000, () => fact.yes.size === 3))
  for (const other of ['n2', 'n3']) world.cut('c', other, 1_000)
  assert.ok(await scheduler.run(1_000, () => n1.core.state.prepared.size === 0))
  await scheduler.run(50)

  coordinator.crash()
  await scheduler.settled()
  assert.ok(coordinator.restore())
  n1.crash()
  await scheduler.settled()
  coordinator.start()
  await scheduler.run(5_000)
  // Only n1 knows that it committed. So the others must wait for n1.
  for (const { core } of [n2, n3]) assert.equal(core.state.prepared.size, 1)

  n1.start()
  await scheduler.run(1_000)
  assert.ok(coordinator.core.fenced)
  await world.heal()
  await world.settle()
  for (const { core } of [n1, n2, n3]) assert.equal(core.state.pictures.get(mixed)?.likes, 1)
  return world
}

test('a coordinator on an older copy of its disk presumes nothing while one participant is away', async () => {
  const world = await run()
  const found = await checkInvariants(world)
  if (process.env['MUTATION_STORY'] !== undefined) console.log(storyOf(world.lines ?? [], found))
  assert.deepEqual(found, [])
})
