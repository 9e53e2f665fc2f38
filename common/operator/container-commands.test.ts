import assert from 'node:assert/strict'
import { test } from 'node:test'
import { containerCommands } from './container-commands.ts'

test('in a swarm, a repair names the rollback as the way to start its own node', () => {
  const node = { NODE_ID: '3', STARTED_BY: 'swarm' }
  const beside = containerCommands(node) ?? assert.fail()
  assert.equal(beside.start(['raft-node3']), 'docker service scale music_raft-node3=1')

  const [update = '', , rollback] = beside.repair('raft-node3', 'repair raft-node3')
  const STARTED_BY = /--env-add STARTED_BY=(\S+)/.exec(update)?.[1]
  const repairing = containerCommands({ ...node, STARTED_BY }) ?? assert.fail()
  assert.equal(repairing.start(['raft-node3']), rollback)
  assert.equal(repairing.start(['raft-node1']), 'docker service scale music_raft-node1=1')
  assert.equal(
    repairing.start(['raft-node1', 'raft-node3']),
    'docker service rollback music_raft-node3 && docker service scale music_raft-node1=1',
  )
})
