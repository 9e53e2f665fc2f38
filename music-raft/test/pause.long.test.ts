import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { concurrency } from '../../test/runner/budget.ts'
import { eventually } from '../../test/support/child.ts'
import { LONG_TIMEOUTS, type Node, RaftCluster } from './cluster.ts'
import { assertOneLeaderATerm, Workload } from './workload.ts'

/** The nodes stand still for so long while clients write and ask them; then all must be well. */
async function pause(cluster: RaftCluster, nodes: readonly Node[], ms: number, others: string[]) {
  const name = `${nodes.map(({ id }) => id).join('')}-${ms}-${others.length}`
  const workload = Workload.start(cluster, name)
  const asking = nodes.map((node) => workload.askEvery(node, Math.max(20, ms / 100)))
  await eventually('the clients write', (see) => see(workload.acknowledged).length > 0)
  for (const { child } of nodes) child.signal('SIGSTOP')
  await sleep(ms)
  const { answered } = workload.reads
  const written = workload.acknowledged.length
  for (const { child } of nodes) child.signal('SIGCONT')
  await cluster.leader()
  await eventually('reads are answered on waking', (see) => see(workload.reads).answered > answered)
  await eventually(
    'writes go on after waking',
    (see) => see(workload.acknowledged).length > written,
  )
  await workload.stop()
  await Promise.all(asking)
  await workload.check(others)
  others.push(...workload.acknowledged)
  assertOneLeaderATerm(cluster)
  return { written }
}

async function termOf(node: Node): Promise<number> {
  return (await node.status()).term
}

describe('SIGSTOP of real processes', { concurrency, timeout: 300_000 }, () => {
  test('pausing the leader or a follower for 1 and 5 s causes no lost write, duplicate or stale read', async () => {
    await using cluster = await RaftCluster.start({ env: LONG_TIMEOUTS })
    const others: string[] = []
    for (const ms of [1000, 5000]) {
      const leader = await cluster.leader()
      const [follower] = cluster.followers(leader)
      assert(follower !== undefined)
      const term = await termOf(leader)
      const from = follower.child.lines.length
      await pause(cluster, [follower], ms, others)
      const lines = follower.child.lines.slice(from)
      const campaign = lines.find((line) => /asks whether it would win/.test(line))
      assert.equal(campaign, undefined, 'the heartbeats that wait count before the timeout')
      assert.equal(await termOf(leader), term)

      await pause(cluster, [leader], ms, others)
      if (ms > 2500) assert((await termOf(leader)) > term, 'another led meanwhile')
    }
  })

  test('while the leader and a follower are paused for 30 s the others serve, and both catch up', async () => {
    await using cluster = await RaftCluster.start({ env: LONG_TIMEOUTS })
    const leader = await cluster.leader()
    const [follower] = cluster.followers(leader)
    assert(follower !== undefined)
    const term = await termOf(leader)
    const { written } = await pause(cluster, [leader, follower], 30_000, [])
    assert(written > 100, `three of five took only ${written} writes`)
    assert((await termOf(leader)) > term)
  })
})
