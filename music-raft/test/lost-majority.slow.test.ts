import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { eventually } from '../../test/support/child.ts'
import { Client } from './client.ts'
import { RaftCluster } from './cluster.ts'

describe('a majority of the nodes dies', { timeout: 180_000 }, () => {
  let cluster: RaftCluster
  const acknowledged: string[] = []

  before(async () => {
    cluster = await RaftCluster.start()
    const client = new Client(cluster)
    for (const id of ['first', 'second']) {
      await client.add(id)
      acknowledged.push(id)
    }
  })
  after(() => cluster.stop())

  test('a minority commits nothing; the writes that it accepted may still commit later', async () => {
    const leader = await cluster.leader()
    const [a, b, c] = cluster.followers(leader)
    assert(a !== undefined && b !== undefined && c !== undefined)
    for (const { child } of [a, b, c]) await child.end('SIGKILL')
    const outcome = await leader.add('lonely', { deadlineMs: 1500 }).then(
      ({ message }) => message,
      (error: { details: string }) => error.details,
    )
    assert.notEqual(outcome, 'Queued by Leader')
    for (const node of cluster.running) {
      const local = await node.ids('GetQueue', { 'x-consistency': 'stale' })
      assert(!local.includes('lonely'))
    }
    await eventually(
      'nobody leads',
      async (see) => see(await leader.statusOrNull())?.leaderId === 0,
    )
    assert.equal((await leader.add('too-late')).message, 'No Leader Elected Yet')
    await assert.rejects(leader.call('queue', 'PlayNext'), /UNAVAILABLE: No Leader Elected Yet/)
    assert.equal((await leader.http('/readyz')).status, 503)
    assert.equal((await leader.http('/livez')).status, 200, 'no quorum is no illness')
    for (const { child } of [a, b, c]) child.start()
    await cluster.leader()
    const now = await leader.ids()
    assert(!now.includes('too-late'))
    if (now.includes('lonely')) acknowledged.push('lonely')
    assert.deepEqual(now, acknowledged)
  })

  test('no data are lost when all nodes are killed at once', async () => {
    const writing = Array.from({ length: 30 }, (_, i) => cluster.node(1 + (i % 5)).add(`last-${i}`))
    const settled = Promise.allSettled(writing)
    await Promise.race(writing)
    await Promise.all(cluster.nodes.map(({ child }) => child.end('SIGKILL')))
    const answers = await settled
    for (const { child } of cluster.nodes) child.start()
    await cluster.leader()
    await cluster.agree()
    const now = await cluster.node(1).ids()
    for (const [i, answer] of answers.entries()) {
      const taken = answer.status === 'fulfilled' && answer.value.message === 'Queued by Leader'
      if (taken) assert(now.includes(`last-${i}`), `last-${i} was acknowledged`)
    }
    assert.deepEqual(now.slice(0, acknowledged.length), acknowledged)
    assert.equal(new Set(now).size, now.length)
  })
})
