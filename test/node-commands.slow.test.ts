import assert from 'node:assert/strict'
import { type TestContext, test } from 'node:test'
import { RaftCluster } from '../music-raft/test/cluster.ts'
import { PictureCluster } from '../picture-2pc/test/cluster.ts'
import { eventually } from './support/child.ts'

const FAULTS = { FAULTS: 'true' }

/** Sends a request as a page of that address does. Resolves with the status. */
async function command(url: string, path: string, headers: Record<string, string> = {}) {
  const origin = new URL(url).origin
  const init = { method: 'POST', headers: { origin, ...headers } }
  return (await fetch(`${origin}/nodes/${path}`, init)).status
}

async function raft(context: TestContext) {
  const cluster = await RaftCluster.start({ size: 3, env: FAULTS })
  context.after(() => cluster.stop())
  const leader = await cluster.leader()
  const [one, other] = cluster.followers(leader)
  assert.ok(one !== undefined && other !== undefined)
  return { cluster, leader, one, other, url: `http://127.0.0.1:${one.httpPort}/` }
}

test('through one Raft node’s fault injection API, another node can be made to start an election, be partitioned, and be killed', async (context) => {
  const { cluster, leader, one, other, url } = await raft(context)
  assert.equal(await command(url, `${other.id}/elect`), 200)
  await eventually('it leads', async (see) => see(await other.status()).role === 'leader')
  const names = `${leader.id},${one.id}`
  assert.equal(await command(url, `${other.id}/cut?from=${names}`), 200)
  await eventually('the others have a leader of their own', async (see) => {
    const { leader_id: led } = see(
      await one.status().then(({ leaderId }) => ({ leader_id: leaderId })),
    )
    return led !== 0 && led !== other.id
  })
  assert.equal(await command(url, `${other.id}/cut?form=${names}`), 400)
  assert.equal(await command(url, `${other.id}/cut`), 200)
  await cluster.leader()
  await eventually('it follows', async (see) => see(await other.status()).role === 'follower')
  assert.equal(await command(url, `${other.id}/kill`), 200)
  assert.deepEqual(await other.child.exit, { code: null, signal: 'SIGKILL' })
})

test('a cut takes raft-node3 for 3, refuses a name that no node has, and takes any number', async (context) => {
  const { leader, one, other, url } = await raft(context)
  const cut = (from: string) => command(url, `${leader.id}/cut?from=${from}`)
  assert.equal(await cut(`raft-node${one.id},raft-node${other.id}`), 200)
  const hasNewLeader = ({ leaderId }: { leaderId: number }) => [one.id, other.id].includes(leaderId)
  await eventually('the others elect', async (see) => hasNewLeader(see(await one.status())))
  assert.equal(hasNewLeader(await leader.status()), false)
  for (const wrong of ['node2', `${one.id},nobody`, '02', '2;3'])
    assert.equal(await cut(wrong), 400)
  assert.equal(hasNewLeader(await leader.status()), false)
  assert.equal(await cut('77, raft-node78,'), 200)
  await eventually('it follows', async (see) => hasNewLeader(see(await leader.status())))
})

test('the fault injection API can partition a participant so that uploads abort, and rejects cross-site requests', async (context) => {
  const cluster = await PictureCluster.start({ participants: 2, env: FAULTS })
  context.after(() => cluster.stop())
  const { url } = cluster
  for (const foreign of [{ origin: 'http://evil.example' }, { 'sec-fetch-site': 'cross-site' }]) {
    assert.equal(await command(url, 'grpc-node1/kill', foreign), 403)
  }
  assert.equal(await command(url, 'grpc-node1/cut?from=http-node1'), 200)
  for (const wrong of ['node2', '2', 'grpc-node3']) {
    assert.equal(await command(url, `grpc-node1/cut?from=${wrong}`), 400)
  }
  assert.equal((await cluster.upload('a.png', 'bytes')).status, 409)
  assert.equal(await command(url, 'grpc-node1/cut'), 200)
  await eventually(
    'it votes',
    async (see) => see(await cluster.upload('b.png', 'bytes')).status === 200,
  )
  assert.equal(await command(url, 'grpc-node1/burn'), 404)
})

test('the fault injection route does not exist unless FAULTS is set', async (context) => {
  const cluster = await PictureCluster.start({ participants: 1 })
  context.after(() => cluster.stop())
  assert.equal(await command(cluster.url, 'grpc-node1/kill'), 404)
  assert.equal(await command(cluster.url, 'grpc-node1/start'), 404)
})
