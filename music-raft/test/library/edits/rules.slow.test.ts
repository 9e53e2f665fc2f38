// The two rules of "Deploys and rollbacks". An unchanged command gets writes until a step says to stop them.
import assert from 'node:assert/strict'
import { cpSync, renameSync, rmSync } from 'node:fs'
import { describe, test } from 'node:test'
import { concurrency } from '../../../../test/runner/budget.ts'
import { Service } from './service.ts'
import { type Edit, tasksOf } from './tasks.ts'

const NEW_FIELD: Edit = { priority: 'both' }

function priorities({ cluster }: Service): Promise<string[]> {
  return Promise.all(
    cluster.nodes.map((node) =>
      node.read((tasks) => [...tasks.values()].map(({ priority }) => priority ?? '-').join('')),
    ),
  )
}

/** Lets the writes run on, and then looks for a loss or a difference. */
async function checkUnderWrites(service: Service): Promise<void> {
  await service.someWrites()
  await service.stopWrites()
  if (service.cluster.ids.length > 1) await service.compare()
  await service.check()
  assert.deepEqual(service.cluster.linesWith(/^\d error/), [])
}

describe('the rules for a deploy', { concurrency }, () => {
  for (const size of [1, 3]) {
    test(`library: rule 1 adds a field by a new command, without a pause of the writes (${size})`, async (context) => {
      const service = await Service.start(context, size, 'short')
      const { cluster } = service
      const restart = async (id: number): Promise<void> => {
        await cluster.node(id).close()
        await (await service.open(id, { hasV2: true })).ready()
        await service.someWrites()
      }
      await service.startWrites()
      for (const id of cluster.ids) {
        await restart(id)
        if (id < size)
          await assert.rejects(cluster.node(id).write('addV2', 100), { code: 'NO_EFFECT' })
      }
      // In the second deploy, the program of each restarted node calls the new command.
      for (const id of cluster.ids) {
        await restart(id)
        await cluster.node(id).write('addV2', 100 + id)
        service.added.push(100 + id)
      }
      await checkUnderWrites(service)
      for (const each of await priorities(service))
        assert.equal(each, `--------${'5'.repeat(size)}`)
    })

    test(`library: rule 2 adds a field to all records, and also rolls that back (${size})`, async (context) => {
      const service = await Service.start(context, size, 'short')
      await service.startWrites()
      await service.deployByRule2({}, NEW_FIELD)
      await service.startWrites()
      await service.add(1)
      for (const each of await priorities(service)) assert.equal(each, '000000000')
      await service.deployByRule2(NEW_FIELD, {})
      await service.startWrites()
      await service.add(1)
      await checkUnderWrites(service)
      for (const each of await priorities(service)) assert.equal(each, '000000000-')
    })

    test(`library: the copies of rule 2 bring back the state before the deploy (${size})`, async (context) => {
      const service = await Service.start(context, size, 'short')
      const folders = service.cluster.ids.map((id) => service.cluster.options(id).dataDir)
      await service.startWrites()
      await service.stopAll()
      for (const folder of folders) cpSync(folder, `${folder}.copy`, { recursive: true })
      await service.takeSnapshots()
      await service.openAll({ drops: 2 })
      await service.cluster.node(1).write('add', 100)
      await service.stopAll()
      for (const folder of folders) {
        rmSync(folder, { recursive: true })
        renameSync(`${folder}.copy`, folder)
      }
      await service.openAll()
      await service.check()
    })
  }

  test('library: a node that was down during rule 2 joins with an empty disk, and says that it waits for the leader', async (context) => {
    const service = await Service.start(context, 3, 'short')
    const { cluster } = service
    await service.startWrites()
    await cluster.wipe(3)
    await service.someWrites()
    await service.stopAll()
    await service.takeSnapshots({}, [1, 2])
    const empty = await cluster.open(3, { machine: tasksOf(NEW_FIELD), join: true })
    await cluster.logs(/^3 warn Node 3 is not ready · It waits for the leader/)
    for (const id of [1, 2]) await service.open(id, NEW_FIELD)
    await empty.ready()
    await service.startWrites()
    await checkUnderWrites(service)
    assert.deepEqual(cluster.linesWith(/was removed/), [])
  })
})
