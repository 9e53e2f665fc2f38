import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { concurrency } from '../../test/runner/budget.ts'
import { Child } from '../../test/support/child.ts'
import { freePorts } from '../../test/support/ports.ts'
import { type Node, RaftCluster } from './cluster.ts'

/** Each when the one before serves: the orders of three nodes, those in a row forth and back. */
const ORDERS = [
  [1, 2, 3],
  [2, 3, 1],
  [3, 1, 2],
] as const

async function startInOrder(cluster: RaftCluster, order: readonly number[]): Promise<Node> {
  for (const id of order) {
    const { child } = cluster.node(id)
    const from = child.lines.length
    child.start()
    await child.line(/serves clients on port/, { from })
  }
  return cluster.leader()
}

describe('startup', { concurrency, timeout: 300_000 }, () => {
  for (const order of ORDERS) {
    const back = order.toReversed()
    test(`a cluster forms when its nodes start in the order ${order}, and keeps its data when they restart in the order ${back}`, async () => {
      await using cluster = await RaftCluster.create({ size: 3 })
      await startInOrder(cluster, order)
      for (const node of cluster.nodes) {
        assert.equal((await node.add(`first-${node.id}`)).code, 'APPLIED')
      }
      await cluster.agree()
      const clusterIds = async () =>
        new Set(
          await Promise.all(cluster.nodes.map(async (each) => (await each.status()).clusterId)),
        )
      const named = await clusterIds()
      assert.equal(named.size, 1)
      await Promise.all(cluster.nodes.map(({ child }) => child.end('SIGKILL')))

      const leader = await startInOrder(cluster, back)
      await cluster.agree()
      assert.deepEqual(await clusterIds(), named)
      assert.deepEqual(await leader.ids(), ['first-1', 'first-2', 'first-3'])
      assert.equal((await leader.add('second')).code, 'APPLIED')
    })
  }

  test('invalid environment variables are all reported, with exit 2 and no change on disk', async () => {
    await using cluster = await RaftCluster.create({ size: 1 })
    const dataDir = join(cluster.folder, 'untouched')
    const env = {
      NODE_ID: '0',
      PORT: '70000',
      HTTP_PORT: '-1',
      DATA_DIR: dataDir,
      PEERS: 'raft-node1',
      JOIN: 'maybe',
      HEARTBEAT_INTERVAL_MS: '1s',
      SNAPSHOT_ENTRIES: '1e4',
      MAX_TRACKS: '0',
      LOG_LEVEL: 'loud',
      LOG_FORMAT: 'xml',
      ADMIN_TOKEN: 'two words of it',
    }
    const child = new Child('raft-node', 'music-raft/server/main.js', env)
    child.start()
    assert.equal((await child.exit).code, 2)
    for (const [name, value] of Object.entries(env)) {
      if (name === 'DATA_DIR') continue
      const told = child.lines.find((line) => line.includes(`${name} is `))
      assert(told?.includes('allowed'), `${name}=${value}: ${told}`)
    }
    assert(!existsSync(dataDir))
  })

  test('a node exits with a reason if its data directory is a file', async () => {
    await using cluster = await RaftCluster.create({ size: 1 })
    const { child } = cluster.node(1)
    child.start({ DATA_DIR: '/dev/null/raft' })
    assert.notEqual((await child.exit).code, 0)
    await child.line(/\/dev\/null\/raft/)
  })

  test('a node exits and names the port if that is in use', async () => {
    await using cluster = await RaftCluster.start({ size: 1 })
    const node = cluster.node(1)
    const [peer = 0, http = 0] = await freePorts(2)
    const twin = new Child('twin', 'music-raft/server/main.js', {
      NODE_ID: '1',
      DATA_DIR: join(cluster.folder, 'twin'),
      HOST: '127.0.0.1',
      PORT: String(node.port),
      PEERS: `1=127.0.0.1:${peer}`,
      HTTP_PORT: `${http}`,
    })
    twin.start()
    assert.notEqual((await twin.exit).code, 0)
    await twin.line(new RegExp(`\\b${node.port}\\b`))
    assert.equal((await node.add('undisturbed')).code, 'APPLIED')
  })
})
