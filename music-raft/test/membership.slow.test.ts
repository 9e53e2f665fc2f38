import assert from 'node:assert/strict'
import { rm } from 'node:fs/promises'
import { after, before, describe, test } from 'node:test'
import { eventually } from '../../test/support/child.ts'
import { Client } from './client.ts'
import { LONG_TIMEOUTS, type Node, RaftCluster } from './cluster.ts'

interface Members {
  readonly members: { readonly id: number; readonly voter: boolean }[]
}

/** Repeats a membership change while the answer is "not yet". */
async function change(cluster: RaftCluster, method: string, request: object): Promise<Members> {
  let members: Members | null = null
  await eventually(`${method} is done`, async (see) => {
    const leader = see(await cluster.leader())
    try {
      members = see(await leader.call<Members>('admin', method, request)).reply
      return true
    } catch (error) {
      assert.match(String(error), /try again|not the leader/)
      return false
    }
  })
  assert(members !== null)
  return members
}

describe('adding and removing members', { timeout: 180_000 }, () => {
  let cluster: RaftCluster
  let client: Client
  let sixth: Node
  const expected: string[] = []
  const add = async (id: string) => {
    await client.add(id)
    expected.push(id)
  }
  before(async () => {
    const env = { SNAPSHOT_ENTRIES: '50' }
    cluster = await RaftCluster.start({ env })
    client = new Client(cluster)
  })
  after(() => cluster.stop())

  test('a sixth node joins as a learner, by snapshot, and is promoted', async () => {
    for (let i = 0; i < 120; i += 1) await add(`early-${i}`)
    const five = [...cluster.nodes]
    await cluster.agree(five)
    const leader = await cluster.leader(five)
    sixth = await cluster.newcomer(6)
    const { reply: added } = await leader.call<Members>('admin', 'AddLearner', {
      id: 6,
      address: sixth.peerAddress,
    })
    assert.deepEqual(
      added.members.find(({ id }) => id === 6),
      { ...added.members.find(({ id }) => id === 6), id: 6, voter: false },
    )
    sixth.child.start()
    await sixth.child.line(/Node 6 installs the snapshot up to log\[\d+\]/)
    const promoted = await change(cluster, 'Promote', { id: 6 })
    assert.equal(promoted.members.filter(({ voter }) => voter).length, 6)
    await cluster.agree()
    assert.deepEqual(await sixth.ids(), expected)
    assert.equal((await sixth.add('by-the-sixth')).message, 'Queued by Leader')
    expected.push('by-the-sixth')
  })

  test('invalid membership changes are rejected with a reason', async () => {
    const leader = await cluster.leader()
    const refused = (method: string, request: object, why: RegExp) =>
      assert.rejects(leader.call('admin', method, request), why)
    await refused('AddLearner', { id: 6, address: 'h:1' }, /FAILED_PRECONDITION.*member already/)
    await refused('AddLearner', { id: 0, address: 'h:1' }, /INVALID_ARGUMENT.*id/)
    await refused('AddLearner', { id: 7, address: 'nowhere' }, /INVALID_ARGUMENT.*address/)
    await refused('Promote', { id: 77 }, /FAILED_PRECONDITION.*no such member/)
    await refused('RemoveServer', { id: 77 }, /FAILED_PRECONDITION.*no such member/)
    const [follower] = cluster.followers(leader)
    const onFollower = follower?.call('admin', 'Promote', { id: 6 })
    await assert.rejects(onFollower ?? Promise.resolve(), /FAILED_PRECONDITION.*not the leader/)
  })

  test('the leader itself is removed and another takes over', async () => {
    const leader = await cluster.leader()
    const rest = cluster.followers(leader)
    const { reply } = await leader.call<Members>('admin', 'RemoveServer', { id: leader.id })
    assert(!reply.members.some(({ id }) => id === leader.id))
    const next = await cluster.leader(rest)
    assert.notEqual(next.id, leader.id)
    await leader.child.end('SIGTERM')
    await add('after-removal')
    assert.deepEqual(await next.ids(), expected)
    assert.equal((await next.status()).members.length, 5)
  })

  test('a node with a wiped disk rejoins, gets all data, and votes only after it has caught up', async () => {
    const leader = await cluster.leader()
    const [victim] = cluster.followers(leader)
    assert(victim !== undefined)
    await victim.child.end('SIGKILL')
    await rm(victim.dataDir, { recursive: true })
    for (let i = 0; i < 10; i += 1) await add(`while-wiped-${i}`)
    const from = victim.child.lines.length
    victim.child.start()
    await victim.child.line(/having lost its disk/, { from })
    await victim.child.line(/caught up after losing its disk, and votes again/, { from })
    await cluster.leader()
    await cluster.agree()
    assert.deepEqual(await victim.ids(), expected)
  })
})

test('right after one of three nodes dies, removing a healthy node is rejected, but removing the dead one succeeds', {
  timeout: 120_000,
}, async () => {
  await using cluster = await RaftCluster.start({ size: 3, env: LONG_TIMEOUTS })
  const leader = await cluster.leader()
  const [dead, healthy] = cluster.followers(leader)
  assert(dead !== undefined && healthy !== undefined)
  await dead.child.end('SIGKILL')
  await assert.rejects(leader.call('admin', 'RemoveServer', { id: healthy.id }), /too few/)
  await leader.call('admin', 'RemoveServer', { id: dead.id })
  assert.equal((await leader.add('after')).code, 'APPLIED')
})

test('a node that first starts after the others have formed the cluster catches up, and no log line claims that it lost its disk', {
  timeout: 120_000,
}, async () => {
  await using cluster = await RaftCluster.create({ size: 3, env: LONG_TIMEOUTS })
  const late = cluster.node(3)
  for (const id of [1, 2]) cluster.node(id).child.start()
  await cluster.leader()
  late.child.start()
  await late.child.line(/from an empty disk: it votes when it has caught up/)
  await late.child.line(/Node 3 caught up from an empty disk/)
  const lines = () => cluster.nodes.flatMap(({ child }) => child.lines).join('\n')
  await eventually('the leader tells', (see) =>
    /Node [12] hears that Node 3 caught up/.test(see(lines())),
  )
  assert.doesNotMatch(lines(), /(lost|losing) its disk/)
})

test('a wiped node started in join mode (JOIN=true) rejoins a cluster that has never changed its membership or taken a snapshot', async (context) => {
  const cluster = await RaftCluster.start({ size: 3 })
  context.after(() => cluster.stop())
  const client = new Client(cluster)
  await client.add('before')
  const victim = cluster.node(3)
  await victim.child.end('SIGKILL')
  await rm(victim.dataDir, { recursive: true })
  const from = victim.child.lines.length
  victim.child.start({ JOIN: 'true' })
  await victim.child.line(/Node 3 hears that Node 3 caught up/, { from })
  await (await cluster.leader()).child.end('SIGKILL')
  await cluster.leader()
  await client.add('after')
  for (const node of cluster.running) assert.deepEqual(await node.ids(), ['before', 'after'])
})
