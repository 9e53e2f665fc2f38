// Short on purpose: "Debug" in CONTRIBUTING.md steps through it.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { quietWorld } from './quiet-cluster.ts'

test('three simulated nodes elect one leader', async () => {
  const world = quietWorld({ voters: 3 })
  for (const node of world.nodes) node.start()
  await world.scheduler.run(10_000)
  const roles = world.nodes.map(({ server }) => server?.leadership.role)
  assert.deepEqual(roles.sort(), ['follower', 'follower', 'leader'])
  assert.equal(world.counts.get('elections'), 1)
})
