import assert from 'node:assert/strict'
import { test } from 'node:test'
import { eventually } from '../../test/support/child.ts'
import { arm, dead, startCrashCluster } from './crash-cluster.ts'

test('a retry of a committed request gets "outcome unknown" until at least one participant has acknowledged the commit', async () => {
  await using cluster = await startCrashCluster({ env: { ACK_TIMEOUT_MS: '200' } })
  const key = { 'idempotency-key': 'once' }
  await cluster.upload('a', 'bytes')
  await arm(cluster, cluster.coordinator, 'after commit')
  await assert.rejects(cluster.deleteEverywhere('a', key))
  await dead(cluster.coordinator)
  for (const child of cluster.participants) await child.end('SIGKILL')
  const from = cluster.coordinator.lines.length
  cluster.coordinator.start()
  await cluster.coordinator.line(/1 commits to deliver/, { from })

  assert.equal((await cluster.deleteEverywhere('b', key)).body['code'], 'KEY_REUSED')
  const { status, body } = await cluster.deleteEverywhere('a', key)
  assert.deepEqual([status, body['code']], [504, 'OUTCOME_UNKNOWN'])

  for (const child of cluster.participants) child.start()
  await eventually('the repetition is told the commit', async (see) => {
    const again = see(await cluster.deleteEverywhere('a', key))
    if (again.status === 504) return false
    assert.equal(again.body['status'], 'COMMITTED')
    return (again.body['details'] as string[]).includes('ACK')
  })
  assert.equal(cluster.coordinator.exits.length, 1)
})
