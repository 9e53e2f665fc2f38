// The data directory of each kind of running node is moved to another disk, renamed, deleted or emptied, or its log is replaced.
import assert from 'node:assert/strict'
import { renameSync } from 'node:fs'
import { describe, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { exampleMachine } from '../music-raft/library/test/example.ts'
import { LONG_TIMEOUTS, type Node, RaftCluster } from '../music-raft/test/cluster.ts'
import { Cluster } from '../music-raft/test/library/cluster.ts'
import { NO_VOTE_TIMEOUT, PictureCluster } from '../picture-2pc/test/cluster.ts'
import { concurrency } from './runner/budget.ts'
import { ACCIDENTS } from './support/accidents.ts'
import { type Child, eventually } from './support/child.ts'
import { needsShell } from './support/needs.ts'

const FOUND =
  /is lost, so this node is not ready · .*Do not stop it.*votelab doctor.*npm run doctor/
const REFUSED = /was moved, replaced or deleted/
const directoryOf = (child: Child): string => child.environment['DATA_DIR'] ?? assert.fail()

const putBack = (child: Child): void => renameSync(`${directoryOf(child)}-away`, directoryOf(child))

async function displace(children: readonly Child[], accident = ACCIDENTS.renamed): Promise<void> {
  const found = children.map((child) => child.line(FOUND, { from: child.lines.length }))
  for (const child of children) accident(directoryOf(child))
  await Promise.all(found)
}

async function statusOf(node: Node, path: string): Promise<number> {
  return (await node.http(path)).status
}

describe('a running node whose data directory is displaced', {
  skip: needsShell,
  concurrency,
}, () => {
  for (const [name, accident] of Object.entries(ACCIDENTS)) {
    test(`${name}: music nodes refuse writes, serve reads and backups, and keep all that they acknowledged`, async () => {
      const env = { ...LONG_TIMEOUTS, SNAPSHOT_ENTRIES: '20' }
      await using cluster = await RaftCluster.start({ size: 3, env })
      const { nodes } = cluster
      const leader = await cluster.leader()
      const { term } = await leader.status()
      const added: string[] = []
      const writing = (async () => {
        for (let id = 0; ; id += 1) {
          await leader.add(`${id}`)
          added.push(`${id}`)
          await sleep(10)
        }
      })().catch(() => undefined)
      await eventually('songs are added', (see) => see(added).length > 3)
      await displace(
        nodes.map(({ child }) => child),
        accident,
      )
      await writing
      await sleep(6000) // longer than a leader waits for work that has stopped
      for (const node of nodes) {
        await assert.rejects(node.add('late'), REFUSED)
        const { status, body } = await node.http('/readyz')
        assert.deepEqual([status, await statusOf(node, '/livez')], [503, 200])
        assert.match(JSON.stringify(body), REFUSED)
        assert.equal((await node.status()).term, term)
        assert.deepEqual((await node.ids()).slice(0, added.length), added)
      }
      assert.equal(await statusOf(leader, '/backup'), 200)

      for (const node of nodes) await node.call('admin', 'SaveState')
      for (const { child } of nodes) assert.equal((await child.end()).code, 0)
      for (const { child } of nodes) child.start()
      assert.deepEqual((await (await cluster.leader()).ids()).slice(0, added.length), added)
    })

    test(`${name}: a participant votes no, a coordinator begins nothing, and both go on running`, async () => {
      await using cluster = await PictureCluster.start({ participants: 2, env: NO_VOTE_TIMEOUT })
      await cluster.upload('a', 'bytes')
      await displace([cluster.participant('grpc-node1')], accident)
      const { body } = await cluster.deleteEverywhere('a')
      assert.equal(body['status'], 'ABORTED')
      assert.match(JSON.stringify(body['votes']), /"VoteAbort","reason":"DATA_DIR_LOST"/)
      assert.equal((await cluster.upload('b', 'bytes')).body['status'], 'ABORTED')
      assert.equal((await cluster.upload('b', 'bytes', 'grpc-node1')).body['code'], 'DATA_DIR_LOST')
      const ready = await cluster.get('/readyz')
      assert.equal(ready.status, 503)
      assert.match(JSON.stringify(ready.body), /"grpc-node1":"data directory lost"/)

      await displace([cluster.coordinator], accident)
      const refused = await cluster.like('a')
      assert.deepEqual([refused.status, refused.body['code']], [503, 'DATA_DIR_LOST'])
      assert.equal((await cluster.get('/readyz')).body['data_dir_lost'], true)
      assert.deepEqual(await cluster.holders('a'), ['grpc-node1', 'grpc-node2'])
      for (const path of ['/livez', '/metrics']) assert.equal((await cluster.get(path)).status, 200)
      for (const child of cluster.all) assert.equal((await child.end()).code, 0)
    })
  }

  test('before the periodic check has noticed it, a participant’s status says that the folder is lost, and the metrics answer', async () => {
    await using cluster = await PictureCluster.start({ participants: 1, env: NO_VOTE_TIMEOUT })
    ACCIDENTS.renamed(directoryOf(cluster.participant('grpc-node1')))
    const { body } = await cluster.get('/readyz')
    assert.match(JSON.stringify(body), /"grpc-node1":"data directory lost"/)
    ACCIDENTS.renamed(directoryOf(cluster.coordinator))
    assert.equal((await cluster.get('/metrics')).status, 200)
  })

  test('a leader hands over to a node that has its directory, counts in no majority and in no election, and takes part again when the directory is back', async () => {
    await using cluster = await RaftCluster.start({ size: 3, env: LONG_TIMEOUTS })
    const displaced = await cluster.leader()
    const others = cluster.followers(displaced)
    await displace([displaced.child])
    const leader = await cluster.leader(others)
    await leader.add('a')
    const [third = leader] = others.filter((node) => node !== leader)
    await third.child.end('SIGKILL')
    await assert.rejects(leader.add('b', { deadlineMs: 1500 }))

    await leader.child.end('SIGKILL')
    leader.child.start()
    await sleep(6000)
    assert.equal((await leader.status()).leaderId, 0)
    putBack(displaced.child)
    await (await cluster.leader()).add('c')
    await eventually(
      'it is ready',
      async (see) => see(await statusOf(displaced, '/readyz')) === 200,
    )
    assert.deepEqual(
      (await displaced.ids()).filter((id) => id !== 'b'),
      ['a', 'c'],
    )
  })

  test('a participant applies a commit on which it had voted, and acknowledges it only when its directory is back', async () => {
    await using cluster = await PictureCluster.start({ participants: 2, env: NO_VOTE_TIMEOUT })
    await cluster.upload('a', 'bytes')
    const [one, two] = [cluster.participant('grpc-node1'), cluster.participant('grpc-node2')]
    two.signal('SIGSTOP')
    const voted = one.line(/sends RPC VoteCommit/, { from: one.lines.length })
    const deleting = cluster.deleteEverywhere('a')
    await voted
    await displace([one])
    two.signal('SIGCONT')
    const { body } = await deleting
    assert.deepEqual([body['status'], body['details']], ['COMMITTED', ['FAILED', 'ACK']])
    assert.deepEqual(await cluster.holders('a'), [])
    const acknowledged = one.line(/sends RPC Ack/, { from: one.lines.length })
    putBack(one)
    await acknowledged
    await cluster.ready()
    assert.equal((await cluster.upload('b', 'bytes')).body['status'], 'COMMITTED')
  })

  test('a coordinator aborts a transaction whose votes it was still waiting for', async () => {
    await using cluster = await PictureCluster.start({ participants: 1, env: NO_VOTE_TIMEOUT })
    await cluster.upload('a', 'bytes')
    const { coordinator } = cluster
    cluster.participant('grpc-node1').signal('SIGSTOP')
    const asked = coordinator.line(/sends RPC VoteRequest/, { from: coordinator.lines.length })
    const deleting = cluster.deleteEverywhere('a')
    await asked
    await displace([coordinator])
    cluster.participant('grpc-node1').signal('SIGCONT')
    assert.equal((await deleting).body['status'], 'ABORTED')
    putBack(coordinator)
    await cluster.ready()
    assert.equal((await cluster.deleteEverywhere('a')).body['status'], 'COMMITTED')
  })

  test('a node of the library whose log is replaced by its copy refuses writes, and makes a backup', async (context) => {
    const cluster = await Cluster.start(context, await exampleMachine(), 1)
    const [node, { dataDir }] = [cluster.node(1), cluster.options(1)]
    ACCIDENTS['log replaced by its copy'](dataDir)
    await cluster.logs(/^1 error .* is lost/)
    await assert.rejects(node.write('put', { key: 'a', value: '1' }), REFUSED)
    await node.backup(`${dataDir}.backup`)
  })

  test('a node of the library refuses writes, says why, serves reads, and goes on when its directory is back', async (context) => {
    const cluster = await Cluster.start(context, await exampleMachine(), 1)
    const [node, { dataDir }] = [cluster.node(1), cluster.options(1)]
    await node.write('put', { key: 'a', value: '1' })
    ACCIDENTS.renamed(dataDir)
    await cluster.logs(/^1 error .* is lost.*make a backup\.$/)
    assert.match(node.status().notReadyBecause ?? '', REFUSED)
    await assert.rejects(node.write('put', { key: 'b', value: '2' }), {
      code: 'NO_EFFECT',
      message: REFUSED,
    })
    await node.backup(`${dataDir}.backup`)
    renameSync(`${dataDir}-away`, dataDir)
    await node.ready()
    await node.write('put', { key: 'b', value: '2' })
  })
})
