import assert from 'node:assert/strict'
import { once } from 'node:events'
import { rm } from 'node:fs/promises'
import { type AddressInfo, createServer, type Socket } from 'node:net'
import { describe, test } from 'node:test'
import { type Inventory, isLocal } from '../../common/operator/maintenance.ts'
import { eventually } from '../../test/support/child.ts'
import { freePort } from '../../test/support/ports.ts'
import { maintenance } from '../operator/maintenance.ts'
import { Client } from './client.ts'
import { NO_ELECTIONS, RaftCluster } from './cluster.ts'
import { kill, loseDisks, Operator, start } from './operated.ts'

async function filled(relayed = false): Promise<RaftCluster> {
  const cluster = await RaftCluster.start({ size: 3, env: NO_ELECTIONS, relayed })
  await new Client(cluster).add('kept')
  await cluster.agree()
  return cluster
}

async function faults(inventory: Inventory) {
  const findings = await maintenance.diagnose(inventory, { verify: false })
  return findings.filter(({ severity }) => severity === 'fault')
}

describe('the doctor command (diagnosis and repair advice) against real processes', {
  timeout: 600_000,
}, () => {
  test('when all disks are lost but one node still runs, the repair command recovers the music queue from that node’s in-memory log', async () => {
    await using cluster = await filled()
    const last = cluster.node(3)
    await kill(...cluster.nodes)
    await loseDisks(cluster.node(1), cluster.node(2))
    await start(last)
    assert.equal((await last.status()).queueLength, 0)
    await rm(last.dataDir, { recursive: true })
    const operator = new Operator(cluster)
    const [first] = await faults(operator.inventory())
    assert.deepEqual(first?.next, [{ do: 'repair', node: 'raft-node3', keepRunning: true }])
    await assert.rejects(operator.plan('raft-node1'), /raft-node3 has its data only in its memory/)
    await operator.heal()
    assert.deepEqual(await (await cluster.leader()).ids(), ['kept'])
  })

  test('repair waits for the cluster to miss a node that was stopped a moment ago', async () => {
    await using cluster = await filled()
    const [lost = assert.fail()] = cluster.followers(await cluster.leader())
    await loseDisks(lost)
    const inventory = new Operator(cluster, { inContainers: true }).inventory(lost.child.name)
    const own = inventory.nodes.find(isLocal) ?? assert.fail()
    const { actions } = await maintenance.planRepair(inventory, own, { from: null })
    assert.match(actions.join(), /gets an empty disk of cluster/)
  })

  test('repair waits, and then refuses a node that takes part in its cluster and does not answer', async () => {
    await using cluster = await filled()
    const [{ child } = assert.fail()] = cluster.followers(await cluster.leader())
    const listed = new Operator(cluster, { inContainers: true }).inventory(child.name)
    const grpc = `127.0.0.1:${await freePort()}`
    const nodes = listed.nodes.map((node) => (isLocal(node) ? { ...node, grpc } : node))
    const said: string[] = []
    const options = { from: null, onWait: (text: string) => said.push(text) }
    await assert.rejects(
      maintenance.planRepair({ ...listed, nodes }, nodes.find(isLocal) ?? assert.fail(), options),
      /takes part in its cluster, but does not answer/,
    )
    assert.match(said.join(), /^Waiting some seconds, to see whether raft-node\d has left/)
  })

  test('after a lost majority, the repair for a container begins with its stop, and its plan names a new cluster', async () => {
    await using cluster = await filled()
    const survivor = await cluster.leader()
    const lost = cluster.followers(survivor)
    await loseDisks(...lost)
    for (const node of lost) await start(node)
    const operator = new Operator(cluster, { inContainers: true })
    const { name } = survivor.child
    await eventually(
      'doctor sees that the majority is lost',
      async (see) =>
        see(await faults(operator.inventory()))[0]?.text.includes('has lost its majority') === true,
    )
    const { comparisons } = await operator.plan(name)
    assert.match(`${comparisons}`, /now: cluster .* Afterwards: a new cluster, entry \d+ /)
    assert.deepEqual((await faults(operator.inventory()))[0]?.next, [{ do: 'repair', node: name }])
    await operator.heal()
    assert.deepEqual(await (await cluster.leader()).ids(), ['kept'])
  })

  test('doctor advises restarting a hung node in a container, and following that advice loses no data', async () => {
    await using cluster = await filled()
    const [hung = assert.fail()] = cluster.followers(await cluster.leader())
    hung.child.signal('SIGSTOP')
    const operator = new Operator(cluster, { inContainers: true })
    const [first] = await faults(operator.inventory(hung.child.name))
    assert.deepEqual(first?.next, [{ do: 'restart', nodes: [hung.child.name] }])
    await operator.heal()
    assert.deepEqual([operator.losses, await hung.ids()], [[], ['kept']])
  })

  test('if doctor cannot reach two of three nodes of a working cluster, it reports them as down, but not the quorum as lost', async (t) => {
    await using cluster = await filled()
    const [here = assert.fail()] = cluster.followers(await cluster.leader())
    const sockets: Socket[] = []
    const silent = createServer((socket) => sockets.push(socket.on('error', () => undefined)))
    t.after(() => {
      for (const socket of sockets) socket.destroy()
      silent.close()
    })
    await once(silent.listen(0, '127.0.0.1'), 'listening')
    const grpc = `127.0.0.1:${(silent.address() as AddressInfo).port}`
    const seen = new Operator(cluster, { inContainers: true }).inventory(here.child.name)
    const nodes = seen.nodes.map((node) => (isLocal(node) ? node : { ...node, grpc }))
    const inventory = { ...seen, nodes }
    const found = await faults(inventory)
    assert.deepEqual(
      found.map(({ code, next }) => [code, next[0]?.do]),
      [1, 2].map(() => ['node-down', 'manual']),
    )
    const own = nodes.find(isLocal) ?? assert.fail()
    assert.deepEqual((await maintenance.planRepair(inventory, own, { from: null })).actions, [])
  })

  test('doctor reports that a partitioned node needs manual intervention', async () => {
    await using cluster = await filled(true)
    const [apart = assert.fail()] = cluster.followers(await cluster.leader())
    const { name } = apart.child
    for (const { child } of cluster.followers(apart)) {
      cluster.mesh?.cut(name, child.name)
      cluster.mesh?.cut(child.name, name)
    }
    const inventory = new Operator(cluster).inventory()
    await eventually('the doctor says so', async (see) => {
      const [first] = see(await faults(inventory))
      return first?.text === `${name} and its leader cannot reach each other.`
    })
  })
})
