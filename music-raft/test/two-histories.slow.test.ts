import assert from 'node:assert/strict'
import { cp, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { status } from '@grpc/grpc-js'
import { hasStatus } from '../../common/rpc/client.ts'
import { eventually } from '../../test/support/child.ts'
import { readSurvivor } from '../operator/survivor.ts'
import { type Node, RaftCluster } from './cluster.ts'
import { Operator } from './operated.ts'

const CAMPAIGNS = { ELECTION_TIMEOUT_MIN_MS: '4000', ELECTION_TIMEOUT_MAX_MS: '4500' }
const WAITS = { ELECTION_TIMEOUT_MIN_MS: '200000', ELECTION_TIMEOUT_MAX_MS: '300000' }
const NO_ANSWER = [status.UNAVAILABLE, status.DEADLINE_EXCEEDED, status.CANCELLED]

/** Starts the nodes so that `leader` wins. Resolves with its term. */
async function elect(cluster: RaftCluster, leader: Node, nodes: readonly Node[]): Promise<number> {
  for (const node of nodes) node.child.start(node === leader ? CAMPAIGNS : WAITS)
  assert.equal(await cluster.leader(nodes), leader)
  return (await leader.status()).term
}

/** The leader is killed, so that it hands nothing over. */
async function stopAll(cluster: RaftCluster, leader: Node): Promise<void> {
  await cluster.agree()
  await leader.child.end('SIGKILL')
  await Promise.all(cluster.running.map(({ child }) => child.end()))
}

describe('divergent logs in one term', { timeout: 600_000 }, () => {
  for (const [first, second] of [
    [1, 4],
    [3, 3],
  ] as const) {
    test(`if a rolled-back disk lets nodes ${first} and ${second} lead the same term, nodes holding the overwritten commits exit and keep them`, async () => {
      await using cluster = await RaftCluster.create({ env: { HEARTBEAT_INTERVAL_MS: '500' } })
      const { nodes } = cluster
      const [returning, others] = [nodes.slice(0, 2), nodes.slice(2)]
      const [third, copy] = [cluster.node(3), join(cluster.folder, 'copy')]
      await elect(cluster, cluster.node(5), nodes)
      await cluster.node(5).add('before')
      await stopAll(cluster, cluster.node(5))
      await cp(third.dataDir, copy, { recursive: true })

      const term = await elect(cluster, cluster.node(first), nodes.slice(0, 3))
      await cluster.node(first).add('lost')
      await stopAll(cluster, cluster.node(first))

      await rm(third.dataDir, { recursive: true })
      await cp(copy, third.dataDir, { recursive: true })
      assert.equal(await elect(cluster, cluster.node(second), others), term)
      for (const id of ['other', 'another']) await cluster.node(second).add(id)
      const queue = ['before', 'other', 'another']

      for (const { child } of returning) child.start(WAITS)
      await eventually('they have ended', async (see) => {
        // They may refuse or end, but never answer from their own history.
        for (const read of see(await Promise.allSettled(returning.map((node) => node.ids())))) {
          if (read.status === 'fulfilled') assert.deepEqual(read.value, queue)
          else assert.ok(hasStatus(read.reason, ...NO_ANSWER), read.reason)
        }
        return returning.every(({ child }) => !child.running)
      })
      for (const { id, child, dataFolder } of returning) {
        assert.equal((await child.exit).code, 74)
        await child.line(/Acknowledged writes are lost: .* Run: votelab doctor/, { within: 1 })
        const kept = await readSurvivor(dataFolder, { id })
        const { tracks } = kept?.machine.queuePage({ offset: 0, limit: 9 }) ?? assert.fail()
        assert.deepEqual(
          tracks.map(({ id }) => id),
          ['before', 'lost'],
        )
      }
      for (const node of others) assert.deepEqual(await node.ids(), queue)

      // Also without a leader to tell it: otherwise it could be elected, and would end all others.
      const { child } = cluster.node(1)
      const from = child.lines.length
      child.start()
      assert.equal((await child.exit).code, 74)
      assert(!child.lines.slice(from).some((line) => line.includes('serves clients')))

      const operator = new Operator(cluster)
      await operator.heal()
      assert.equal(operator.losses.filter((loss) => loss.includes('writes are lost')).length, 2)
      for (const node of nodes) assert.deepEqual(await node.ids(), queue)
    })
  }
})
