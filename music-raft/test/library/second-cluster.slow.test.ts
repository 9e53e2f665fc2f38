import assert from 'node:assert/strict'
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, type TestContext, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { concurrency } from '../../../test/runner/budget.ts'
import { freePort } from '../../../test/support/ports.ts'
import { restoreBackup } from '../../library/index.ts'
import { exampleMachine } from '../../library/test/example.ts'
import { Cluster } from './cluster.ts'

const machine = await exampleMachine()
const ONE = { key: 'id', amount: 1 }

/** The first `initial` nodes bootstrap a cluster, which grows to `size`. Its counter is at 1. */
async function grown(context: TestContext, initial: number, size: number) {
  const cluster = await Cluster.plan(context, machine, size)
  const first = { peers: Object.fromEntries(Object.entries(cluster.peers).slice(0, initial)) }
  const opened = cluster.ids.map((id) => cluster.open(id, id > initial ? { join: true } : first))
  await Promise.all(opened)
  await cluster.node(1).ready()
  assert.equal(await cluster.node(1).write('add', ONE), 1)
  for (const id of cluster.ids.slice(initial)) {
    await (await cluster.leader()).addMember(id, cluster.peers[id] ?? '')
    await cluster.node(id).ready()
  }
  return { cluster, first }
}

describe('a wiped node with an outdated peer list', { concurrency }, () => {
  test('a wiped node whose configured peer list names only itself rejoins its three-node cluster instead of starting a new one', async (context) => {
    const { cluster, first } = await grown(context, 1, 3)
    await cluster.logs(/^1 warn Node 1 has the members 1, 2, 3, but its peers are 1\./)
    await cluster.node(1).close()
    cluster.lines.length = 0
    await cluster.open(1, first)
    await cluster.logs(/^1 warn Node 1 has the members 1, 2, 3, but its peers are 1\./)
    await cluster.wipe(1)
    const node = await cluster.open(1, first)
    await node.ready()
    assert.equal(await node.write('add', ONE), 2)
    assert.equal(node.status().members.length, 3)
    await cluster.node(2).close()
    assert.equal(await node.write('add', ONE), 3, 'it votes again')
  })

  test('two wiped nodes that list only each other as peers rejoin their cluster, which has since grown, instead of starting a new one', async (context) => {
    const { cluster, first } = await grown(context, 2, 5)
    for (const id of [1, 2]) await cluster.wipe(id)
    await cluster.node(3).write('put', { key: 'a leader', value: 'is elected' })
    const nodes = await Promise.all([1, 2].map((id) => cluster.open(id, first)))
    await Promise.all(nodes.map((node) => node.ready()))
    assert.equal(await cluster.node(1).write('add', ONE), 2)
  })

  test('a wiped node whose peer list names only itself starts no new cluster while its old cluster contacts it, even without a majority', async (context) => {
    const { cluster, first } = await grown(context, 1, 3)
    await cluster.wipe(1)
    await cluster.node(3).close()
    const node = await cluster.open(1, first)
    await assert.rejects(node.write('add', ONE), { code: 'NO_EFFECT' })
    await cluster.logs(/^1 warn .*got a call from Node 2 .*Node 2 is not in peers/)
    await cluster.open(3)
    await node.ready()
    assert.equal(await node.write('add', ONE), 2)
  })

  test('a wiped node that bootstrapped a new cluster by mistake stops when its original cluster contacts it, and refuses to restart', async (context) => {
    const { cluster, first } = await grown(context, 1, 3)
    await cluster.close()
    await cluster.wipe(1)
    const second = await cluster.open(1, first)
    await second.ready()
    await second.write('put', { key: 'only here', value: 1 })
    await Promise.all([2, 3].map((id) => cluster.open(id)))
    await assert.rejects(second.stopped, /bootstrapped a cluster of its own.*empty dataDir/s)
    await cluster.logs(/^1 error .*bootstrapped a cluster of its own/)
    await cluster.node(2).ready()
    assert.equal(await cluster.node(2).write('add', ONE), 2)
    await cluster.close()
    const refusal = await cluster.open(1, first).then(() => 'it starts', String)
    const [, file] = /bootstrapped a cluster of its own.* Delete ([^\n]*)/s.exec(refusal) ?? []
    await rm(file ?? assert.fail(refusal))
    const again = await cluster.open(1, first)
    assert.equal(await again.read((values) => values.get('only here')), 1)
  })
})

describe('a call from another cluster', { concurrency }, () => {
  /** Another cluster adds the address of node 1 of `called`, which goes on. */
  async function callFromOutside(
    context: TestContext,
    called: Cluster<Map<string, unknown>, typeof machine.commands, [string, unknown]>,
  ) {
    const peers = { 9: `127.0.0.1:${await freePort()}` }
    const other = await Cluster.plan(context, machine, 0)
    await (await other.open(9, { peers })).ready()
    other
      .node(9)
      .addMember(1, called.peers[1] ?? '')
      .catch(() => undefined)
    await called.logs(/comes from cluster/)
    await sleep(500)
    await called.node(1).write('add', ONE)
  }

  test('a node restored from a backup keeps running when it receives an RPC from a different cluster', async (context) => {
    const old = await Cluster.start(context, machine, 1)
    const file = join(old.folder, 'backup')
    await old.node(1).backup(file)
    const restored = await Cluster.plan(context, machine, 1)
    await restoreBackup(file, restored.options(1))
    await restored.openAll()
    await callFromOutside(context, restored)
  })

  test('a cluster that grew from one node to two keeps serving when a node of another cluster contacts it', async (context) => {
    await callFromOutside(context, (await grown(context, 1, 2)).cluster)
  })

  test('the last node of a cluster that shrank from two members to one keeps serving when another cluster contacts it', async (context) => {
    const cluster = await Cluster.start(context, machine, 2)
    await (await cluster.leader()).removeMember(2)
    await callFromOutside(context, cluster)
  })
})
