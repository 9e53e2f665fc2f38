import assert from 'node:assert/strict'
import { cp, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { eventually } from '../../test/support/child.ts'
import { freePorts } from '../../test/support/ports.ts'
import { readIdentity } from '../shell/storage/identity.ts'
import { Client } from './client.ts'
import { LONG_TIMEOUTS, NO_ELECTIONS, Node, RaftCluster } from './cluster.ts'

/** Waits until the disks of all other nodes say how far the disk of this one reaches. */
async function known(cluster: RaftCluster, node: Node): Promise<void> {
  await cluster.agree(cluster.nodes)
  const { lastApplied } = await node.status()
  const own = await readIdentity(node.dataFolder)
  for (const other of cluster.followers(node)) {
    await eventually(`node ${other.id} knows the disk of node ${node.id}`, async (see) => {
      const heard = see(await readIdentity(other.dataFolder))?.heard[node.id]
      return heard !== undefined && heard.disk === own?.disk && heard.index >= lastApplied
    })
  }
}

describe('nodes whose disk or address has changed', { timeout: 240_000 }, () => {
  test('a former leader refuses to start from an older copy of its disk, even after a full cluster restart, but rejoins with an empty one', async () => {
    await using cluster = await RaftCluster.start({ size: 3, env: LONG_TIMEOUTS })
    const node = await cluster.leader()
    const others = cluster.followers(node)
    const client = new Client(cluster)
    const copy = join(cluster.folder, 'copy')
    const refusesCopy = async () => {
      await rm(node.dataDir, { recursive: true })
      await cp(copy, node.dataDir, { recursive: true })
      const from = node.child.lines.length
      node.child.start()
      await node.child.line(/DATA_DIR is an older copy: .*Put the right disk back/, { from })
      assert.equal((await node.child.exit).code, 74)
    }

    await client.add('before')
    node.child.signal('SIGSTOP')
    await cp(node.dataDir, copy, { recursive: true, filter: (path) => !path.endsWith('.tmp') })
    node.child.signal('SIGCONT')
    await client.add('after')
    await known(cluster, node)
    await Promise.all(cluster.nodes.map(({ child }) => child.end('SIGKILL')))
    for (const { child } of others) child.start()
    await cluster.leader()
    await refusesCopy()

    await rm(node.dataDir, { recursive: true })
    node.child.start()
    await known(cluster, node)
    assert.deepEqual(await node.ids(), ['before', 'after'])
    await node.child.end('SIGKILL')
    await refusesCopy()
  })

  test('after all nodes change address, a wiped node reaches the leader at its newly configured address, not the old one in the Raft log', async () => {
    await using cluster = await RaftCluster.start({ size: 3, env: LONG_TIMEOUTS })
    const [unused] = await freePorts(1)
    const first = await cluster.leader()
    await first.call('admin', 'AddLearner', { id: 4, address: `127.0.0.1:${unused}` })
    await cluster.agree()
    await Promise.all(cluster.nodes.map(({ child }) => child.end('SIGKILL')))
    await rm(first.dataDir, { recursive: true })
    const PEERS = (await freePorts(3)).map((port, place) => `${place + 1}=127.0.0.1:${port}`).join()
    for (const { child } of cluster.nodes) child.start({ PEERS })
    await cluster.leader()
    await cluster.agree()
    await eventually('it forwards a write to the leader', (see) =>
      first.add('a').then(
        () => true,
        (error) => !see(error),
      ),
    )
  })

  test('a node that is removed and re-added with a new address is contacted there, although the others’ PEERS setting has the old one', async () => {
    await using cluster = await RaftCluster.start({ size: 3, env: NO_ELECTIONS })
    const leader = await cluster.leader()
    const [old] = cluster.followers(leader)
    assert(old !== undefined)
    await leader.add('a')
    await old.child.end('SIGKILL')
    await leader.call('admin', 'RemoveServer', { id: old.id })
    const [client = 0, http = 0, peer = 0] = await freePorts(3)
    const peerAddress = `127.0.0.1:${peer}`
    const PEERS = cluster.nodes
      .map((each) => `${each.id}=${each === old ? peerAddress : each.peerAddress}`)
      .join(',')
    const dataDir = join(cluster.folder, 'moved')
    const env = { HOST: '127.0.0.1', PEERS, JOIN: 'true' }
    const moved = new Node(old.id, { client, http, peerAddress }, dataDir, env)
    cluster.nodes.push(moved)
    moved.child.start()
    const address = { id: old.id, address: peerAddress }
    await eventually('it is added', (see) =>
      leader.call('admin', 'AddLearner', address).then(
        () => true,
        (error) => !see(error),
      ),
    )
    await eventually(
      'it has the queue',
      async (see) => see(await moved.statusOrNull())?.lastApplied !== 0,
    )
    await cluster.agree()

    // The others remember that, also if they are killed.
    const others = cluster.followers(moved)
    for (const { child, dataFolder } of others) {
      await eventually(
        'it is saved',
        async (see) => see(await readIdentity(dataFolder))?.outdated.length === 1,
      )
      await child.end('SIGKILL')
      child.start(LONG_TIMEOUTS)
    }
    await (await cluster.leader(others)).add('b')
    await cluster.agree()
  })
})
