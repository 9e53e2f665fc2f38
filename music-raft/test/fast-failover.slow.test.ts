import assert from 'node:assert/strict'
import { test } from 'node:test'
import { eventually } from '../../test/support/child.ts'
import { RaftCluster } from './cluster.ts'

const SUSPECTS = /suspects that its leader/

/** Three nodes whose timers would need five minutes for an election. Only node 1 starts with short ones, so it leads. */
async function start(env: Readonly<Record<string, string>>): Promise<RaftCluster> {
  const slow = { ELECTION_TIMEOUT_MIN_MS: '290000', ELECTION_TIMEOUT_MAX_MS: '300000' }
  const short = { ELECTION_TIMEOUT_MIN_MS: '4000', ELECTION_TIMEOUT_MAX_MS: '4100' }
  const cluster = await RaftCluster.create({ size: 3, relayed: true, env: { ...slow, ...env } })
  for (const { id, child } of cluster.nodes) child.start(id === 1 ? short : {})
  return cluster
}

function linesOf(cluster: RaftCluster, pattern: RegExp): string[] {
  return cluster.nodes.flatMap(({ child }) => child.lines.filter((line) => pattern.test(line)))
}

test('with FAST_FAILOVER, followers replace a killed leader before their election timeout, but a connection reset causes no election', async () => {
  await using cluster = await start({ FAST_FAILOVER: 'true' })
  const leader = await cluster.leader()
  const { term } = await leader.status()
  const followers = cluster.followers(leader)
  const probes = () => linesOf(cluster, /sends RPC Position to Node 1/).length
  for (let round = 0; round < 3; round += 1) {
    await leader.add(`before-${round}`)
    await cluster.agree()
    const before = probes()
    for (const { child } of followers) cluster.mesh?.reset(leader.child.name, child.name)
    await eventually('the followers probe the leader', (see) => see(probes()) > before)
  }
  assert.equal((await leader.add('last')).code, 'APPLIED')
  await cluster.agree()
  assert.equal((await leader.status()).term, term)

  await leader.child.end('SIGKILL')
  for (const { child } of followers) await child.line(SUSPECTS)
  const next = await cluster.leader()
  assert.deepEqual(await next.ids(), ['before-0', 'before-1', 'before-2', 'last'])
})

test('without FAST_FAILOVER, the followers of a killed leader wait for their election timeouts', async () => {
  await using cluster = await start({})
  const leader = await cluster.leader()
  await leader.child.end('SIGKILL')
  // First a read: a write that is sent before the follower has seen its connection close has an unknown outcome.
  const read = cluster.node(2).call('queue', 'GetQueue', {}, { deadlineMs: 20_000 })
  await assert.rejects(read, /No Leader Elected Yet/)
  // The write is refused when it has waited for the leader, which takes longer than a probe.
  assert.equal((await cluster.node(2).add('refused')).code, 'NO_LEADER')
  assert.deepEqual(linesOf(cluster, SUSPECTS), [])
  assert.equal((await cluster.node(2).status()).leaderId, leader.id)
})
