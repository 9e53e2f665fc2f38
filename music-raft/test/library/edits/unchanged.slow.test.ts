// A program that nobody has changed is never stopped.
import assert from 'node:assert/strict'
import { cpSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { concurrency } from '../../../../test/runner/budget.ts'
import { eventually } from '../../../../test/support/child.ts'
import { checkMachine, defineMachine } from '../../../library/index.ts'
import { dataFolder } from '../../../shell/storage/data-folder.ts'
import { readIdentity } from '../../../shell/storage/identity.ts'
import { Cluster } from '../cluster.ts'
import { Service } from './service.ts'
import { tasksOf } from './tasks.ts'

const dates = defineMachine({
  name: 'dates',
  initial: (): { at: Date; seats: number; mean: number; tags?: Set<number> }[] => [],
  commands: {
    add: (rows, text: string) => rows.push({ at: new Date(text), seats: 1 / 0, mean: 0 / 0 }),
    tag: (rows, isOn: boolean) => {
      for (const row of rows) {
        if (isOn) row.tags = new Set([1])
        else delete row.tags
      }
    },
    fill: (_rows, _text: string) => undefined,
  },
  save: (rows) => rows,
  load: (rows) => rows.map((row) => ({ ...row, at: new Date(row.at) })),
})

/** Closes all nodes. Node 1 is left with a log that lacks the last entries which its `check-results` has seen. */
async function loseEndOfLog({ cluster }: Service): Promise<void> {
  const folder = await dataFolder(cluster.options(1).dataDir)
  const copy = join(cluster.folder, 'copy')
  const { appliedIndex } = cluster.node(1).status()
  await eventually('the identity is saved', async () => {
    return ((await readIdentity(folder))?.committed?.index ?? 0) >= appliedIndex
  })
  cpSync(folder, copy, { recursive: true, filter: (path) => !path.endsWith('.tmp') })
  for (let left = 30; left > 0; left -= 1) await cluster.node(1).write('other', '')
  cpSync(join(folder, 'check-results'), join(copy, 'check-results'))
  await cluster.close()
  rmSync(folder, { recursive: true })
  renameSync(copy, folder)
}

describe('an unchanged machine', { concurrency }, () => {
  for (const size of [1, 3]) {
    for (const isLong of [false, true]) {
      test(`library: the order of keys is no difference after a snapshot (${size}, ${isLong ? 'long' : 'short'} log)`, async (context) => {
        const service = await Service.start(context, size, 'compacted')
        const { cluster } = service
        await cluster.node(1).write('assign', 1)
        if (isLong) await service.compare()
        await cluster.close()
        await cluster.openAll()
        // Only one node loads this task from a snapshot.
        await service.add(1)
        await service.deploy({}, [1])
        const id = service.added.at(-1) ?? 0
        await cluster.node(1).write('assign', id)
        const keys = cluster.nodes.map((node) =>
          node.read((all) => Object.keys(all.get(id) ?? {}).join()),
        )
        assert.equal(new Set(await Promise.all(keys)).size, Math.min(size, 2))
        await service.compare()
        await service.check()
        assert.deepEqual(service.complaints, [])
      })
    }

    test(`library: an invalid Date, Infinity and NaN survive, and the status shows what does not (${size})`, async (context) => {
      const cluster = await Cluster.start(context, dates, size)
      const file = join(cluster.folder, 'backup')
      const node = cluster.node(1)
      const failure = () => node.status().snapshotFailure
      await node.write('add', 'tomorrow')
      await node.write('tag', true)
      await assert.rejects(node.backup(file), /row\.tags is a Set/)
      assert.match(failure() ?? '', /row\.tags is a Set/)
      await node.write('tag', false)
      await node.backup(file)
      assert.equal('snapshotFailure' in node.status(), false)

      await node.write('tag', true)
      while (failure() === undefined) await node.write('fill', 'x'.repeat(990_000))
      await cluster.logs(/^1 error no snapshot was taken/)
      await node.write('tag', false)
      await node.backup(file)
      const hasTaken = () => cluster.linesWith(/Node 1 took a snapshot/).length > 0
      assert.ok(failure()?.includes('row.tags is a Set') || hasTaken(), 'only a snapshot ends it')
      await eventually('the next attempt succeeds', () => failure() === undefined)

      await node.close({ snapshot: true })
      const rows = await (await cluster.open(1)).read((all) =>
        all.map((row) => Object.values(row).join()),
      )
      assert.deepEqual(rows, ['Invalid Date,Infinity,NaN'])
    })
  }

  test('library: a copy of a running node, whose log is older than its hash, is checked again and can be deployed', async (context) => {
    const service = await Service.start(context, 1, 'short')
    await loseEndOfLog(service)
    await service.open(1)
    await service.add(1)
    await service.cluster.close()
    assert.match(await service.stops(1, { refuses: 2 }), /other results/)
    await service.open(1)
    await service.deploy({ refuses: 2 })
    await service.check()
  })

  test('library: a node that was killed before it had stored an applied entry replays its log without a leader', async (context) => {
    const service = await Service.start(context, 3, 'short')
    await loseEndOfLog(service)
    const node = await service.open(1)
    assert.deepEqual(await node.read((tasks) => [...tasks.keys()], { stale: true }), service.added)
  })

  for (const size of [1, 3]) {
    test(`library: a log that lacks the entry of its newest hash is checked against the one before (${size})`, async (context) => {
      const service = await Service.start(context, size, 'short')
      await loseEndOfLog(service)
      assert.match(await service.stops(1, { refuses: 2 }), /other results/)
      assert.match(await service.stops(1, { refuses: 2 }), /other results/)
    })
  }

  test('library: checkMachine ignores the order of keys too', () => {
    checkMachine(tasksOf(), [
      ['add', 1],
      ['assign', 1],
    ])
  })
})
