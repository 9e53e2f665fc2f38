// A member that the others have not heard since their start must not keep any command from working.
import assert from 'node:assert/strict'
import { randomUUID } from 'node:crypto'
import { test } from 'node:test'
import { eventually } from '../../test/support/child.ts'
import { COMMAND_NAMES, COMMANDS } from '../queue/command.ts'
import { LONG_TIMEOUTS, type Node, RaftCluster } from './cluster.ts'

const env = { ...LONG_TIMEOUTS, MAX_SESSIONS: '10' }
const newClient = () => ({ 'x-client-id': randomUUID(), 'x-request-id': '1' })
const retryOf = (sent: object) => ({ ...sent, 'x-first-tried-ms': '600000' })

const REQUESTS = {
  ADD: { id: 'a', title: 'A' },
  ADDS: { tracks: ['b', 'c', 'd'].map((id) => ({ id, title: id })) },
  REMOVE: { id: 'b' },
  VOTE: { id: 'd', up: true },
  PLAY: {},
  PLAYTRACK: { id: 'c' },
} satisfies Record<keyof typeof COMMANDS, object>

async function assertServes(node: Node): Promise<void> {
  for (const name of COMMAND_NAMES) {
    const call = async (sent: Record<string, string>) => {
      const { method } = COMMANDS[name]
      const { reply } = await node.call<object>('queue', method, REQUESTS[name], { sent })
      return reply
    }
    const sent = newClient()
    const first = await call(sent)
    assert.deepEqual(await call(retryOf(sent)), first, name)
  }
  assert.deepEqual([await node.ids(), await node.ids('GetHistory')], [['a'], ['d', 'c']])

  const vote = (sent: Record<string, string>) =>
    node.call('queue', 'VoteTrack', { id: 'a', up: true }, { sent })
  const sent = newClient()
  await vote(sent)
  for (let other = 0; other < 20; other += 1) await vote(newClient())
  await assert.rejects(vote(retryOf(sent)), /its answer is forgotten/)
  const { reply } = await node.call<{ votes: number }>('queue', 'GetMetadata', { id: 'a' })
  assert.equal(reply.votes, 21)
}

test('a cluster that was started with a bare majority takes every command, and a late retry counts once', async () => {
  await using cluster = await RaftCluster.start({ size: 3, env })
  await cluster.agree()
  await Promise.all(cluster.nodes.map(({ child }) => child.end('SIGKILL')))
  for (const id of [1, 2]) cluster.node(id).child.start()
  const leader = await cluster.leader()
  const follower = cluster.node(3 - leader.id)
  await eventually('it is ready', async () => (await follower.http('/readyz')).status === 200)
  await assertServes(follower)
})

test('so does a cluster with a learner that is off', async () => {
  await using cluster = await RaftCluster.start({ size: 1, env })
  const leader = await cluster.leader()
  const { id, peerAddress: address } = await cluster.newcomer(2)
  await leader.call('admin', 'AddLearner', { id, address })
  await assertServes(leader)
})
