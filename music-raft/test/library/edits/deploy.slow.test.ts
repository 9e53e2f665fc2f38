// `close({ snapshot: true })`, the way to change a command.
import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { concurrency } from '../../../../test/runner/budget.ts'
import { eventually } from '../../../../test/support/child.ts'
import { Cluster } from '../cluster.ts'
import { LOGS, Service } from './service.ts'
import { type Task, tasksOf } from './tasks.ts'

const MENDED = { word: 'added' }

describe('the deploy of an edit', { concurrency }, () => {
  for (const size of [1, 3]) {
    for (const log of LOGS) {
      test(`library: two edits in a row apply only to new writes, while another command gets writes (${size}, ${log} log)`, async (context) => {
        const service = await Service.start(context, size, log)
        const { cluster } = service
        let isBusy = size > 1
        const writers = cluster.ids.map(async (id) => {
          while (isBusy)
            await cluster
              .node(id)
              .write('other', '')
              .catch(() => undefined)
        })
        try {
          await service.deploy(MENDED)
          assert.equal(await service.add(1), 'added')
          await service.deploy({ word: 'done', refuses: 2 })
        } finally {
          isBusy = false
          await Promise.all(writers)
        }
        assert.deepEqual([await service.add(1), await service.add(1)], ['refused', 'done'])
        if (size > 1) {
          await cluster.wipe(2)
          await service.open(2, { word: 'done', refuses: 2 })
        }
        await service.check()
        await service.compare()
        assert.deepEqual(service.complaints, [])
      })
    }
  }

  test('library: all nodes can be closed one by one, and a follower that was behind then gets the snapshot', async (context) => {
    const service = await Service.start(context, 3, 'short')
    const { cluster } = service
    await cluster.node(3).close({ snapshot: true })
    await service.add(4)
    for (const id of [1, 2]) await cluster.node(id).close({ snapshot: true })
    // A node without a leader has applied all that it can, also right after its start.
    await (await cluster.open(2)).close({ snapshot: true })
    for (const id of cluster.ids) await service.open(id, { refuses: 1 })
    await service.check()
    assert.deepEqual(service.complaints, [])
  })

  test('library: all nodes can be closed with a snapshot at once, just after a write', async (context) => {
    const service = await Service.start(context, 3, 'short')
    for (let left = 12; left > 0; left -= 1) {
      await service.add(1)
      await Promise.all(service.cluster.nodes.map((node) => node.close({ snapshot: true })))
      await service.openAll()
    }
    await service.check()
  })

  test('library: a node that holds a write which it cannot apply takes no snapshot, and says so before it has stopped', async (context) => {
    const service = await Service.start(context, 3, 'short')
    const { cluster } = service
    const leader = await cluster.leader()
    const { id } = leader.status()
    const others = cluster.ids.filter((each) => each !== id)
    await Promise.all(others.map((each) => cluster.node(each).close()))
    const unconfirmed = assert.rejects(leader.write('add', 100), { code: 'OUTCOME_UNKNOWN' })
    const logged = leader.stopped.then(() => service.complaints)
    const why = /took no snapshot.* could not apply entry \d+/
    await assert.rejects(leader.close({ snapshot: true }), { code: 'NO_EFFECT', message: why })
    assert.match((await logged).join(), why)
    await unconfirmed
    assert.match(await service.stops(id, MENDED), /other results/)
  })

  test('library: a close whose snapshot fails, or that comes too late, names that cause and keeps the log', async (context) => {
    const machine = tasksOf()
    const save = (tasks: Map<number, Task>) => (tasks.size > 0 ? assert.fail('broken') : [])
    const cluster = await Cluster.start(context, { ...machine, save }, 1)
    const node = cluster.node(1)
    await node.write('add', 1)
    for (const _ of [1, 2])
      await assert.rejects(node.close({ snapshot: true }), /no snapshot.*broken/)
    await Promise.all([node.stopped, node.close()])
    assert.equal(cluster.linesWith(/^1 error .*no snapshot.*broken/).length, 1)

    const next = await cluster.open(1, { machine })
    assert.equal(await next.read((tasks) => tasks.size), 1)
    await next.close()
    await assert.rejects(next.close({ snapshot: true }), /close\(\) was called before/)
    const edited = await cluster.open(1, { machine: tasksOf(MENDED) })
    await assert.rejects(edited.close({ snapshot: true }), /no snapshot.*other results/)
  })

  for (const log of LOGS) {
    test(`library: if the edited command gets a write, the nodes find that without further ones (${log} log)`, async (context) => {
      const service = await Service.start(context, 3, log)
      await service.deploy(MENDED, [3])
      await service.add(1)
      const node = service.cluster.node(3)
      await eventually('it has diverged', () => node.status().diverged)
      // Its log can still heal it.
      await assert.rejects(node.close({ snapshot: true }), /no snapshot.*it has diverged/)
      await service.open(3)
      await service.check()
    })
  }

  test('library: close serves as a callback, whose argument it ignores', async (context) => {
    const service = await Service.start(context, 1, 'short')
    const node = service.cluster.node(1)
    const onSignal: (signal: string) => Promise<void> = node.close.bind(node)
    await onSignal('SIGTERM')
    assert.match(await service.stops(1, MENDED), /other results/)
  })

  test('library: unasked, a node neither saves nor loads nor compares', async (context) => {
    const machine = tasksOf()
    const [save, load] = [context.mock.fn(machine.save), context.mock.fn(machine.load)]
    const cluster = await Cluster.start(context, { ...machine, save, load }, 3)
    for (const { mock } of [save, load]) mock.resetCalls() // of the initial state
    const leader = await cluster.leader()
    await leader.write('add', 1)
    const { appliedIndex, term } = leader.status()
    await sleep(1500)
    if (leader.status().term === term) assert.equal(leader.status().appliedIndex, appliedIndex)
    await cluster.close()
    assert.deepEqual([save.mock.callCount(), load.mock.callCount()], [0, 0])
  })
})
