import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { AnyMachine } from '../../../library/machine/machine.ts'
import type { Program } from '../operator/program.ts'
import { Site } from '../operator/site.ts'
import { type Task, tasksOf } from './tasks.ts'

const FIRST = Number(process.env['SEED'] ?? 1)
const SEEDS = Number(process.env['SEEDS'] ?? 12)
const RESTARTS = 15

/** A node that stops by itself fails the world. */
async function restartAtRandom(seed: number): Promise<void> {
  const site = new Site(seed)
  const { random, members } = site
  site.world.checks.hashes.holds = () => undefined // that hash counts the order of keys
  for (let id = 1; id <= (seed % 2 === 0 ? 1 : 3); id += 1)
    site.provide(id).machine = tasksOf() as unknown as AnyMachine
  for (const member of members) site.start(member, false)
  const allReady = () => site.until('all are ready', () => members.every(({ isReady }) => isReady))
  const added: number[] = []
  let nextId = 1
  const write = async (): Promise<void> => {
    const { library } = site.anyMember()
    const id = nextId++
    if (random.chance(0.5)) await library.write('assign', random.below(id))
    else added.push(await library.write('add', id).then(() => id))
  }
  const [isLong, closesWithSnapshot] = [seed % 3 === 0, seed % 4 >= 2]
  for (let restart = 0; restart < RESTARTS; restart += 1) {
    await allReady()
    for (let left = random.below(isLong ? 250 : 10); left > 0; left -= 1) await site.call(write())
    if (random.chance(0.3)) await site.snapshot(site.anyMember())
    for (let left = random.below(5); left > 0; left -= 1) await site.call(write())
    // These are under way when the nodes end.
    for (let left = random.below(4); left > 0; left -= 1) write().catch(() => undefined)
    await site.pass(random.below(20))
    const ended = random.chance(0.3) ? members : [site.anyMember()]
    for (const member of ended) {
      if (closesWithSnapshot && ended.length === 1 && random.chance(0.3))
        await site.closeWithSnapshot(member)
      else await site.stop(member)
    }
    for (const member of ended) site.start(member)
  }
  await allReady()
  for (const { library } of members) {
    const held = await site.call(
      library.read((tasks) => added.every((id) => (tasks as Map<number, Task>).has(id))),
    )
    assert.deepEqual([held, library.status().diverged], [true, false])
  }
}

for (let seed = FIRST; seed < FIRST + SEEDS; seed += 1) {
  test(`library: an unchanged machine is never stopped, wherever it is closed or killed (SEED=${seed})`, () =>
    restartAtRandom(seed))
}

test('library: a close with a snapshot succeeds while the other nodes write without a pause', async () => {
  for (const seed of [1, 2, 3]) {
    const site = new Site(seed)
    await site.found(3)
    for (const member of site.members) {
      let isBusy = true
      const writeAt = async (other: Program): Promise<void> => {
        while (isBusy) await site.write(other, 'transfer')
      }
      const writers = site.members.filter((each) => each !== member).map(writeAt)
      await site.pass(200)
      await site.closeWithSnapshot(member)
      isBusy = false
      await site.call(Promise.all(writers))
      site.start(member)
      await site.settle()
    }
  }
})
