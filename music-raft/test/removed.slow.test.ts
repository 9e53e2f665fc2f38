import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { status } from '@grpc/grpc-js'
import { eventually } from '../../test/support/child.ts'
import { Client } from './client.ts'
import { LONG_TIMEOUTS, type Node, RaftCluster } from './cluster.ts'
import { commandLine, isServing } from './programs.ts'

describe('a removed node', { timeout: 300_000 }, () => {
  let cluster: RaftCluster
  const removed = new Set<Node>()
  const members = () => cluster.running.filter((node) => !removed.has(node))
  before(async () => {
    cluster = await RaftCluster.start({ size: 4, env: LONG_TIMEOUTS })
    await new Client(cluster).add('first')
  })
  after(() => cluster.stop())

  async function remove(node: Node): Promise<void> {
    await eventually(`node ${node.id} is removed`, async (see) => {
      const leader = see(await cluster.leader(members()))
      return leader.call('admin', 'RemoveServer', { id: node.id }).then(
        () => true,
        (error) => /no such member/.test(String(error)),
      )
    })
    removed.add(node)
  }

  async function follower(): Promise<Node> {
    const leader = await cluster.leader(members())
    const node = members().find((each) => each !== leader)
    assert(node !== undefined)
    return node
  }

  async function saysItIsNoMember(node: Node): Promise<void> {
    await eventually('it knows', async (see) => see(await node.statusOrNull())?.noMember === true)
    assert.equal((await node.status()).leaderId, 0)
    const ready = await node.http('/readyz')
    assert.equal(ready.status, 503)
    assert.match(String(ready.body['message']), /no member/)
    assert.equal((await node.http('/livez')).status, 200)
    assert.equal(await isServing(node), false)
    // A call that had waited for its timeout would end with other words.
    const refused = { code: status.UNAVAILABLE, details: /^This node is no member/ }
    for (const method of ['GetQueue', 'GetMetadata', 'AddTrack', 'VoteTrack', 'PlayNext']) {
      await assert.rejects(node.call('queue', method, { id: 'first' }), refused, method)
    }
    await assert.rejects(node.call('admin', 'TransferLeadership'), refused)
    const post = (headers: Record<string, string>) =>
      fetch(`${node.url}/api/queue/PlayNext`, {
        method: 'POST',
        headers: { 'content-type': 'application/json', ...headers },
        body: '{}',
      })
    const answer = await post({})
    const { outcome, retryable, leader } = (await answer.json()) as Record<string, unknown>
    assert.deepEqual([answer.status, outcome, retryable, leader], [503, 'refused', true, null])
    assert.equal(answer.headers.get('x-accel-redirect'), null)
    const toGateway = await post({ 'x-gateway-retries': '1' })
    assert.equal(toGateway.headers.get('x-accel-redirect'), '@another_node')
    const alone = await commandLine([node], 'status')
    assert.match(alone.stdout, new RegExp(`^ *${node.id} +\\S+ +no member `, 'm'))
  }

  test('a removed follower reports its removal, even after a restart, and the CLI fails over to a member', async () => {
    const node = await follower()
    await eventually('it serves', () => isServing(node))
    await remove(node)
    await saysItIsNoMember(node)
    assert.deepEqual(await node.ids('GetQueue', { 'x-consistency': 'stale' }), ['first'])
    await node.child.end('SIGKILL')
    node.child.start()
    await saysItIsNoMember(node)
    const all = [node, ...members()]
    assert.equal((await commandLine(all, 'add', '--id', 'second')).code, 0)
    assert.match((await commandLine(all, 'queue')).stdout, /"first".*"second"/s)
  })

  test('a removed node serves again after it is added back', async () => {
    const [node] = removed
    assert(node !== undefined)
    const words = ['member', 'add', String(node.id), node.peerAddress, '--voter', '--timeout', '60']
    assert.equal((await commandLine(cluster.nodes, ...words)).code, 0)
    removed.delete(node)
    await eventually('it serves', () => isServing(node))
    assert.deepEqual(await node.ids(), ['first', 'second'])
  })

  test('a removed leader reports its removal', async () => {
    const leader = await cluster.leader(members())
    await remove(leader)
    await saysItIsNoMember(leader)
  })

  test('a node that was down during its removal learns of it from the others', async () => {
    const node = await follower()
    await node.child.end('SIGKILL')
    await remove(node)
    const leader = await cluster.leader(members())
    await eventually('the leader has given up telling it', async (see) => {
      const { peers } = see(await leader.http('/status')).body as { peers: { id: number }[] }
      return !peers.some(({ id }) => id === node.id)
    })
    node.child.start()
    await saysItIsNoMember(node)
    assert(
      (await node.status()).members.some(({ id }) => id === node.id),
      'its log does not say it',
    )
  })
})
