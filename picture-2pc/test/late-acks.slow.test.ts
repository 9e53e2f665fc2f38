import assert from 'node:assert/strict'
import { test } from 'node:test'
import { eventually } from '../../test/support/child.ts'
import { PictureCluster } from './cluster.ts'

test('a commit completes even if every participant takes far longer to reply than the ack timeout', async () => {
  const env = { VOTE_TIMEOUT_MS: '20000', ACK_TIMEOUT_MS: '50' }
  await using cluster = await PictureCluster.start({ relayed: true, env })
  assert.equal((await cluster.upload('a.gif', 'bytes')).status, 200)
  // More than ten ack timeouts.
  for (const { name } of cluster.participants)
    cluster.mesh?.relay(cluster.coordinator.name, name).slow('back', 700)

  const { status, body } = await cluster.like('a.gif')
  assert.deepEqual([status, body['status']], [200, 'COMMITTED'])
  await eventually(
    'all have acknowledged',
    async (see) => see(await cluster.get('/drain')).status === 200,
  )
  cluster.mesh?.assertTookEffect()
})
