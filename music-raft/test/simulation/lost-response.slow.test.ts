import assert from 'node:assert/strict'
import { test } from 'node:test'
import { newTrack } from '../../queue/test/tracks.ts'
import type { QueueInput } from '../linearizability/queue-history.ts'
import { nameOf } from './plan.ts'
import { queueOf } from './queue-workload.ts'
import { quietWorld } from './quiet-cluster.ts'
import type { Answer, Call } from './workload.ts'
import type { World } from './world.ts'

const TIMEOUT_MS = 20_000
const track = newTrack({ id: 't', title: '', artist: '', duration: 1 })

async function quietCluster(): Promise<World> {
  const world = quietWorld({ voters: 3, requestTimeoutMs: TIMEOUT_MS })
  for (const node of world.nodes) node.start()
  await world.scheduler.run(10_000)
  assert(world.isSettled)
  return world
}

/** A follower forwards a vote. The leader commits it, its response is lost, and it fails for good. */
async function voteAcrossFailover(identity: Call['identity']) {
  const world = await quietCluster()
  const { nodes, network, scheduler } = world
  const leader = nodes.find(({ server }) => server?.leadership.role === 'leader')
  const follower = nodes.find((node) => node !== leader)
  assert(leader !== undefined && follower !== undefined)
  const answers: Answer['kind'][] = []
  const send = (input: QueueInput, identity: Call['identity']) =>
    follower.serve({ input, identity, triedFrom: 0 }, TIMEOUT_MS, ({ kind }) => answers.push(kind))
  const votes = () => queueOf(follower).track(track.id)?.votes

  send({ rpc: 'AddTrack', track }, null)
  assert(await scheduler.run(TIMEOUT_MS, () => answers.length === 1))
  network.intercept = ({ from, message }) => [
    from === nameOf(leader.id) && message === null ? null : 0,
  ]
  send({ rpc: 'VoteTrack', id: track.id, up: true }, identity)
  assert(await scheduler.run(TIMEOUT_MS, () => votes() === 1))
  leader.break()
  await scheduler.run(2 * TIMEOUT_MS)
  assert.equal(world.failure, null)
  return { answer: answers[1], votes: votes() }
}

test('a lost response: an idempotent write is retried with the next leader, and takes effect once', async () => {
  const identity = { clientId: '00000000-0000-4000-8000-000000000001', requestId: 1 }
  assert.deepEqual(await voteAcrossFailover(identity), { answer: 'done', votes: 1 })
})

test('after a lost response, a non-idempotent write is not retried, and its outcome is unknown', async () => {
  assert.deepEqual(await voteAcrossFailover(null), { answer: 'unknown', votes: 1 })
})
