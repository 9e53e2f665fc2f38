import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { concurrency } from '../../test/runner/budget.ts'
import { eventually } from '../../test/support/child.ts'
import { LONG_TIMEOUTS, RaftCluster } from './cluster.ts'

const MORE_THAN_ENOUGH = '1000000'

describe('log compaction in real processes', { concurrency }, () => {
  test('the log is compacted by entry count, even if the queue stays small', async () => {
    const env = { ...LONG_TIMEOUTS, SNAPSHOT_ENTRIES: '100', LOG_LEVEL: 'warn' }
    await using cluster = await RaftCluster.start({ size: 3, env })
    const leader = await cluster.leader()
    for (let i = 0; i < 300; i += 1) {
      await leader.add('churn')
      await leader.call('queue', 'RemoveTrack', { id: 'churn' })
    }
    await cluster.agree()
    for (const node of cluster.nodes) {
      await eventually(`node ${node.id} let go of what it needs no more`, async (see) => {
        const { firstLogIndex, lastLogIndex } = see(await node.status())
        assert(lastLogIndex >= 600)
        return lastLogIndex - firstLogIndex < 200
      })
    }
    assert.deepEqual(await leader.ids(), [])
  })

  test('the log is compacted by time when there are few writes', async () => {
    const env = {
      ...LONG_TIMEOUTS,
      SNAPSHOT_ENTRIES: MORE_THAN_ENOUGH,
      SNAPSHOT_INTERVAL_MS: '1000',
    }
    await using cluster = await RaftCluster.start({ size: 3, env })
    const leader = await cluster.leader()
    await leader.add('seldom')
    await cluster.agree()
    for (const node of cluster.nodes) {
      await eventually(`node ${node.id} took a snapshot`, async (see) => {
        const { snapshotIndex, lastApplied } = see(await node.status())
        return snapshotIndex > 0 && snapshotIndex === lastApplied
      })
    }
    assert.deepEqual(await leader.ids(), ['seldom'])
  })
})
