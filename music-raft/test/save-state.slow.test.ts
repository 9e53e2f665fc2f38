import assert from 'node:assert/strict'
import { rm } from 'node:fs/promises'
import { test } from 'node:test'
import { Client } from './client.ts'
import { NO_ELECTIONS, RaftCluster } from './cluster.ts'

test('if the data directories of running nodes are deleted, the SaveState RPC rewrites them from memory, and the queue survives a restart', async () => {
  await using cluster = await RaftCluster.start({ size: 3, env: NO_ELECTIONS })
  const { nodes } = cluster
  const leader = await cluster.leader()
  await new Client(cluster).add('kept')
  await cluster.agree()
  const { clusterId } = await leader.status()
  const states = () => Promise.all(nodes.map(async (node) => (await node.status()).diskState))
  await assert.rejects(leader.call('admin', 'SaveState'), /files of this node are sound/)
  assert.deepEqual(await states(), ['in-use', 'in-use', 'in-use'])

  for (const { dataDir } of nodes) await rm(dataDir, { recursive: true })
  assert.deepEqual(await states(), ['lost', 'lost', 'lost'])
  await Promise.all(nodes.map((node) => node.call('admin', 'SaveState')))
  assert.deepEqual(await states(), ['saved', 'saved', 'saved'])
  const late = await leader.add('late', { deadlineMs: 1000 }).catch(() => null)
  assert.notEqual(late?.message, 'Queued by Leader')

  for (const { child } of nodes) assert.equal((await child.end('SIGTERM')).code, 0)
  for (const { child } of nodes) child.start()
  const next = await cluster.leader()
  assert.deepEqual([await next.ids(), (await next.status()).clusterId], [['kept'], clusterId])
})
