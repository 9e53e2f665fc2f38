// Each test follows the advice of a message to its end.
import assert from 'node:assert/strict'
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { writeIdentity } from '../../../../common/disk/identity.ts'
import { eventually } from '../../../../test/child.ts'
import { concurrency } from '../../../../test/runner/budget.ts'
import { restoreBackup } from '../../../library/index.ts'
import { dataFolder } from '../../../shell/storage/data-folder.ts'
import { readIdentity } from '../../../shell/storage/identity.ts'
import { LOGS, Service } from './service.ts'
import { type Edit, tasksOf } from './tasks.ts'

const MENDED = { word: 'added' }
const WAY_ON =
  /Copy dataDir.*on this version of votelab.*close\(\{ snapshot: true \}\).*what save forgets/
const fileOf = (message: string) => / delete (.*check-results) and/.exec(message)?.[1]

describe('the stop', { concurrency }, () => {
  for (const log of LOGS) {
    for (const size of [1, 3]) {
      test(`library: an edit that would undo the last write before a kill stops the node, and its advice leads on (${size}, ${log} log)`, async (context) => {
        const service = await Service.start(context, size, log)
        const { id } = (await service.cluster.leader()).status()
        await service.add(1)
        await service.kill()
        const edit = { refuses: service.added.at(-1) ?? 0 }
        const message = await service.stops(id, edit)
        assert.match(message, WAY_ON)
        assert.equal(fileOf(message) !== undefined, size === 1)
        assert.equal(/A command or load.*if load adds/.test(message), log === 'compacted')
        assert.doesNotMatch(message, /Node\.js was changed|older votelab|empty/)
        await service.cluster.openAll()
        await service.deploy(edit)
        await service.check()
      })
    }

    test(`library: the only voter accepts other results for one start, and is not marked (${log} log)`, async (context) => {
      const service = await Service.start(context, 1, log)
      const { cluster } = service
      for (const edit of [MENDED, { word: 'done' }]) {
        await cluster.node(1).close()
        rmSync(fileOf(await service.stops(1, edit)) ?? assert.fail())
        await service.open(1, edit)
        await service.check()
      }
      await cluster.node(1).close()
      assert.match(await service.stops(1, { refuses: 2 }), /other results/)
      assert.deepEqual(cluster.linesWith(/DIVERGED|empty dataDir/), [])
    })
  }

  for (const size of [1, 3]) {
    test(`library: the stop names a load that adds to its rows (${size})`, async (context) => {
      const service = await Service.start(context, size, 'compacted', { priority: 'load' })
      const { cluster } = service
      await cluster.node(1).write('assign', 1)
      await service.check()
      await cluster.close()
      for (const id of cluster.ids)
        assert.match(await service.stops(id, { priority: 'load' }), /load adds.*the command.* same/)
      await cluster.openAll(() => ({ machine: tasksOf() }))
      await service.deploy({ priority: 'both' })
      await service.add(1)
      await service.compact()
      await cluster.node(1).write('assign', service.added.at(-1) ?? 0)
      await cluster.close()
      await cluster.openAll(() => ({ machine: tasksOf({ priority: 'both' }) }))
      await service.check()
    })
  }

  test('library: if the old code stops too, the last leader accepts its results and begins a new cluster', async (context) => {
    const service = await Service.start(context, 3, 'short')
    const { cluster } = service
    const { id } = (await cluster.leader()).status()
    await cluster.close()
    assert.match(
      await service.stops(id, MENDED),
      /Deploys and rollbacks.*if the old code stops too/,
    )
    rmSync(join(await dataFolder(cluster.options(id).dataDir), 'check-results'))
    await service.open(id, MENDED)
    await beginAnew(service, id, MENDED)
    await service.check()
  })

  test('library: the stop names a changed Node.js', async (context) => {
    const service = await Service.start(context, 1, 'short')
    await service.cluster.close()
    const folder = await dataFolder(service.cluster.options(1).dataDir)
    const identity = (await readIdentity(folder)) ?? assert.fail()
    assert.equal(identity.results?.runtime, process.version)
    await writeIdentity(folder, {
      ...identity,
      results: { ...identity.results, runtime: 'v1.2.3' },
    })
    const message = await service.stops(1, MENDED)
    assert.ok(message.includes(`Node.js was changed from v1.2.3 to ${process.version}`), message)
  })
})

/** Each lets node `id` run writes with the new code that the others run with the old. */
const MISTAKES: Record<string, (service: Service, id: number) => Promise<void>> = {
  async 'under live writes'(service, id) {
    await service.deploy(MENDED, [id])
    await service.add(1)
  },
  async 'on a follower that was behind'(service, id) {
    await service.cluster.node(id).close({ snapshot: true })
    await service.add(1)
    await service.open(id, MENDED)
  },
  async 'on a follower with an empty disk'(service, id) {
    await service.cluster.wipe(id)
    await service.open(id, MENDED)
    await service.cluster
      .node(id)
      .read(() => 1)
      .catch(() => undefined)
    await service.compare()
  },
  async 'on a follower that took its snapshot before the comparison'(service, id) {
    await service.cluster.wipe(id)
    await (await service.open(id, MENDED)).ready()
    await service.add(1)
    await service.cluster.node(id).close({ snapshot: true })
    await service.open(id, MENDED)
  },
}

async function follow(service: Service, edit: Edit): Promise<void> {
  const { cluster } = service
  const diverged = cluster.ids.filter((id) => cluster.node(id).status().diverged)
  const others = cluster.ids.filter((id) => !diverged.includes(id))
  await cluster.logs(/DIVERGED.*close\(\{ snapshot: true \}\).*empty dataDir.*stale: true/)
  if (others.length > diverged.length) {
    await service.deploy(edit, others)
    for (const id of diverged) {
      await cluster.wipe(id)
      await service.open(id, edit)
    }
    return
  }
  await beginAnew(service, others[0] ?? 0, edit)
}

async function beginAnew({ cluster }: Service, from: number, edit: Edit): Promise<void> {
  const file = join(cluster.folder, 'backup')
  await cluster.node(from).backup(file, { stale: true })
  await cluster.close()
  for (const id of cluster.ids) {
    await cluster.wipe(id)
    await restoreBackup(file, { ...cluster.options(id), machine: tasksOf(edit) })
  }
  await cluster.openAll(() => ({ machine: tasksOf(edit) }))
}

describe('a divergence', { concurrency }, () => {
  for (const [name, mistake] of Object.entries(MISTAKES)) {
    // In a long log, an empty disk meets the first comparison at once.
    for (const log of LOGS.filter((each) => each !== 'long' || !name.includes('before'))) {
      test(`library: the advice heals an edit ${name} (${log} log)`, async (context) => {
        const service = await Service.start(context, 3, log)
        const { id } = (await service.cluster.follower()).status()
        await mistake(service, id)
        await eventually('it has diverged', () => service.cluster.node(id).status().diverged)
        await follow(service, MENDED)
        await healed(service)
      })
    }
  }

  test('library: the advice heals an edit under live writes that two of three nodes have got', async (context) => {
    const service = await Service.start(context, 3, 'short')
    const { cluster } = service
    const leader = await cluster.leader()
    const followers = cluster.ids.filter((id) => id !== leader.status().id)
    await service.deploy(MENDED, followers)
    await service.add(1)
    await eventually('both have diverged', () =>
      followers.every((id) => cluster.node(id).status().diverged),
    )
    await follow(service, MENDED)
    await healed(service)
  })
})

async function healed(service: Service): Promise<void> {
  await service.check()
  service.cluster.lines.length = 0
  assert.equal(await service.add(1), 'added')
  await service.compare()
  await service.check()
  assert.deepEqual(service.complaints, [])
}
