import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { eventually } from '../../test/support/child.ts'
import { Client } from './client.ts'
import { LONG_TIMEOUTS, RaftCluster } from './cluster.ts'

describe('five processes', { timeout: 180_000 }, () => {
  let cluster: RaftCluster
  let client: Client
  const acknowledged: string[] = []
  const add = async (id: string) => {
    await client.add(id)
    acknowledged.push(id)
  }

  before(async () => {
    cluster = await RaftCluster.start({ env: LONG_TIMEOUTS })
    client = new Client(cluster)
  })
  after(() => cluster.stop())

  test('a write sent to any node is applied and at once readable on that node, and the RPCs involved are logged', async () => {
    const leader = await cluster.leader()
    const [follower] = cluster.followers(leader)
    assert(follower !== undefined)
    for (const node of cluster.nodes) {
      const answer = await node.add(`from-${node.id}`)
      acknowledged.push(`from-${node.id}`)
      assert.equal(answer.message, 'Queued by Leader')
      assert.equal(answer.code, 'APPLIED')
      assert.equal(answer.position, acknowledged.length)
      assert.deepEqual(await node.ids(), acknowledged)
    }
    await follower.child.line(
      new RegExp(`Node ${follower.id} runs RPC AddTrack called by Node unknown`),
    )
    await follower.child.line(
      new RegExp(`Node ${follower.id} sends RPC AddTrack to Node ${leader.id}`),
    )
    await follower.child.line(
      new RegExp(`Node ${follower.id} runs RPC AppendEntries called by Node ${leader.id}`),
    )
    await follower.child.line(new RegExp(`Node ${follower.id} Applying log\\[\\d+\\] cmd=ADD`))
    const { term } = await leader.status()
    await leader.child.line(new RegExp(`Node ${leader.id} Election Timeout. Becoming CANDIDATE.`))
    await leader.child.line(
      new RegExp(`Node ${leader.id} Won election and became LEADER for term ${term}`),
    )
    await leader.child.line(new RegExp(`Node ${leader.id} sends RPC RequestVote to Node`))
  })

  test('every reply of a Raft node names the current leader and term', async () => {
    const leader = await cluster.leader()
    const { term } = await leader.status()
    for (const node of cluster.nodes) {
      const { trailer } = await node.call('queue', 'GetQueue')
      assert.deepEqual(trailer.get('x-leader'), [String(leader.id)])
      assert.deepEqual(trailer.get('x-term'), [String(term)])
    }
  })

  test('kill -9 of the leader loses nothing acknowledged', async () => {
    const leader = await cluster.leader()
    for (let i = 0; i < 20; i += 1) await add(`before-${i}`)
    await leader.child.end('SIGKILL')
    for (let i = 0; i < 20; i += 1) await add(`after-${i}`)
    const next = await cluster.leader()
    assert.notEqual(next.id, leader.id)
    for (const node of cluster.running) assert.deepEqual(await node.ids(), acknowledged)
    leader.child.start()
    await cluster.leader()
    await cluster.agree()
    assert.deepEqual(await leader.ids(), acknowledged)
    assert.deepEqual(await leader.ids('GetQueue', { 'x-consistency': 'stale' }), acknowledged)
  })

  test('a request repeated on another node takes effect once', async () => {
    const sent = {
      'x-client-id': '2894e6fd-267d-42d8-9b3e-8c383bed93ce',
      'x-request-id': '1',
    }
    const id = acknowledged[0] ?? ''
    const votes: number[] = []
    for (const node of cluster.nodes) {
      const request = { id, up: true }
      const { reply } = await node.call<{ message: string }>('queue', 'VoteTrack', request, {
        sent,
      })
      assert.match(reply.message, /^Vote counted/)
      const { reply: track } = await node.call<{ votes: number }>('queue', 'GetMetadata', { id })
      votes.push(track.votes)
    }
    assert.deepEqual(votes, [1, 1, 1, 1, 1])
  })

  test('PlayNext on any node moves the first track to the history', async () => {
    for (const node of cluster.nodes.slice(0, 2)) {
      const { reply } = await node.call<{ id: string }>('queue', 'PlayNext')
      assert.equal(reply.id, acknowledged.shift())
    }
    for (const node of cluster.nodes) {
      assert.deepEqual(await node.ids('GetHistory'), ['from-1', 'from-2'])
    }
  })

  test('leadership is transferred to the requested node while writes are in flight', async () => {
    const leader = await cluster.leader()
    const [target] = cluster.followers(leader)
    assert(target !== undefined)
    const moving = Array.from({ length: 20 }, (_, i) => `moving-${i}`)
    const writing = Promise.all(moving.map((id) => new Client(cluster).add(id, 60_000)))
    // A leader gives a transfer up after an election timeout (§3.10), which a busy machine can exceed.
    const transferring = eventually(
      'a transfer ends with the target as the leader',
      async (see) => {
        const from = see(await cluster.leader())
        const to = from === target ? leader : target
        const answer = see(
          await from
            .call<{ leaderId: number }>('admin', 'TransferLeadership', { to: to.id })
            .catch(() => null),
        )
        return answer?.reply.leaderId === target.id && see(await cluster.leader()) === target
      },
    )
    await Promise.all([writing, transferring])
    const queued = (await target.ids()).filter((id) => id.startsWith('moving-'))
    acknowledged.push(...queued)
    assert.deepEqual(queued.toSorted(), moving.toSorted())
  })

  const cannotPause = process.platform === 'win32' && 'Windows cannot pause a process'
  test('a paused leader is replaced, and steps down when it resumes', {
    skip: cannotPause,
  }, async () => {
    const leader = await cluster.leader()
    leader.child.signal('SIGSTOP')
    for (let i = 0; i < 5; i += 1) await add(`stopped-${i}`)
    leader.child.signal('SIGCONT')
    await eventually('the old leader follows', async (see) => {
      const status = see(await leader.statusOrNull())
      return status !== null && status.role === 'follower' && status.leaderId !== 0
    })
    await cluster.agree()
    for (const node of cluster.nodes) assert.deepEqual(await node.ids(), acknowledged)
  })
})
