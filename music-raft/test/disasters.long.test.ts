import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { cp, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { describe, test } from 'node:test'
import { gunzipSync } from 'node:zlib'
import { eventually } from '../../test/support/child.ts'
import { sampleOf } from '../../test/support/thorough.ts'
import { maintenance } from '../operator/maintenance.ts'
import { backupOf } from '../operator/test/disks.ts'
import { readIdentity } from '../shell/storage/identity.ts'
import { Client } from './client.ts'
import { LONG_TIMEOUTS, type Node, RaftCluster } from './cluster.ts'
import { kill, loseDisks, musicQueue, Operator, start } from './operated.ts'

const OPTIONS = { size: 3, env: LONG_TIMEOUTS }

async function filled(): Promise<RaftCluster> {
  const cluster = await RaftCluster.start(OPTIONS)
  await new Client(cluster).add('before')
  await cluster.agree()
  return cluster
}

/** Copies the folder of a running node. Resolves with a function that puts the copy back. */
async function copyOf(node: Node): Promise<() => Promise<void>> {
  const copy = `${node.dataDir}-copy`
  node.child.signal('SIGSTOP')
  await cp(node.dataDir, copy, { recursive: true })
  node.child.signal('SIGCONT')
  return async () => {
    await loseDisks(node)
    await rename(copy, node.dataDir)
  }
}

/** All nodes vote in one cluster, and hold these tracks. */
async function assertWhole(cluster: RaftCluster, ids: readonly string[]): Promise<void> {
  const leader = await cluster.leader(cluster.nodes)
  const { members } = await leader.status()
  assert.deepEqual(
    members.map(({ voter }) => voter),
    [true, true, true],
  )
  await cluster.agree(cluster.nodes)
  assert.deepEqual(await leader.ids(), ids)
}

function fromBackup(cluster: RaftCluster, input: Buffer): void {
  const env = new Operator(cluster).inventory().nodes[0]?.env ?? {}
  const recover = join(import.meta.dirname, '../server/recover.js')
  execFileSync(process.execPath, [recover, '--from-backup'], { env, input })
}

describe('after a disaster, following the advice of the doctor command restores the cluster', {
  timeout: 1_200_000,
}, () => {
  test('nodes with empty disks join a node that loads a backup of 100,000 songs', async () => {
    await using cluster = await RaftCluster.create(OPTIONS)
    fromBackup(cluster, backupOf(100_000))
    for (const { child } of [...cluster.nodes].reverse()) child.start()
    await eventually('all vote', async (see) => {
      const all = see(await Promise.all(cluster.nodes.map((node) => node.statusOrNull())))
      const voters = all[0]?.members.filter(({ voter }) => voter).length
      return voters === 3 && all.every((each) => each?.queueLength === 100_000)
    })
    assert.deepEqual(await musicQueue(cluster, 'status'), { code: 0, stderr: '' })
  })

  test('if one node is restored from a backup while the others form an empty cluster, doctor’s advice yields one cluster with the backup’s data', async () => {
    await using cluster = await RaftCluster.create(OPTIONS)
    fromBackup(cluster, backupOf(2))
    await Promise.all([2, 3].map((id) => start(cluster.node(id))))
    await cluster.leader()
    await start(cluster.node(1))
    const { code, stderr } = await musicQueue(cluster, 'status')
    assert.equal(code, 1)
    assert.match(stderr, /two clusters: \S+ \(node 1\) and \S+ \(nodes 2, 3\)/)
    const operator = new Operator(cluster)
    await assert.rejects(
      maintenance.backup(operator.inventory(), () => undefined),
      /several clusters/,
    )
    await operator.heal()
    assert(operator.seen.has('two-clusters'))
    await assertWhole(cluster, ['song-0', 'song-1'])
  })

  test('a cluster that has lost all disks is restored from a backup, one node at a time', async () => {
    await using cluster = await filled()
    const sent = { 'x-client-id': '11111111-1111-4111-8111-111111111111', 'x-request-id': '1' }
    const vote = async () =>
      (await cluster.leader()).call('queue', 'VoteTrack', { id: 'before', up: true }, { sent })
    await vote()
    const operator = new Operator(cluster, { inContainers: true })
    const file = gunzipSync(
      await buffer(await maintenance.backup(operator.inventory(), () => undefined)),
    )
    const { stateHash } = await (await cluster.leader()).status()
    await assert.rejects(maintenance.checkRestore(operator.inventory()), /stopped nodes/)
    await loseDisks(...cluster.nodes)
    const [finding] = await maintenance.diagnose(new Operator(cluster).inventory(), {
      verify: false,
    })
    assert.equal(finding?.next[0]?.do, 'restore')
    for (const { child } of cluster.nodes) {
      await maintenance.checkRestore(operator.inventory(child.name))
      await maintenance.restore(operator.inventory(child.name), Readable.from([file]))
    }
    await Promise.all(cluster.nodes.map(start))
    await assertWhole(cluster, ['before'])
    assert.equal((await cluster.node(1).status()).stateHash, stateHash)
    await vote()
    const { reply } = await cluster
      .node(1)
      .call<{ votes: number }>('queue', 'GetMetadata', { id: 'before' })
    assert.equal(reply.votes, 1, 'the request is remembered')
  })

  for (const inContainers of sampleOf([true, false], 2)) {
    test(`doctor’s advice recovers all writes after two of three disks are rolled back to older copies${inContainers ? ', in containers' : ''}`, async () => {
      await using cluster = await filled()
      const putBack = [await copyOf(cluster.node(1)), await copyOf(cluster.node(2))]
      await new Client(cluster).add('after')
      await cluster.agree()
      const { lastApplied } = await cluster.node(3).status()
      await eventually('node 3 knows better', async (see) => {
        const heard = see(await readIdentity(cluster.node(3).dataFolder))?.heard
        return [1, 2].every((id) => (heard?.[id]?.index ?? 0) >= lastApplied)
      })
      await kill(...cluster.nodes)
      for (const each of putBack) await each()
      await start(cluster.node(3))
      const operator = new Operator(cluster, { inContainers })
      await operator.heal()
      assert.match(operator.losses[0] ?? '', /Only 1 of the 3 voters/)
      await assertWhole(cluster, ['before', 'after'])
    })
  }

  test('if rolling back a follower’s disk loses an acknowledged write, the status command reports the loss once the old leader rejoins', async () => {
    await using cluster = await filled()
    const operator = new Operator(cluster)
    const first = await cluster.leader()
    await kill(first)
    await cluster.leader()
    await operator.heal()
    assert.deepEqual(await musicQueue(cluster, 'status'), { code: 0, stderr: '' })

    const leader = await cluster.leader()
    const [copied, behind] = cluster.followers(leader)
    assert(copied !== undefined && behind !== undefined)
    await kill(behind)
    const putBack = await copyOf(copied)
    await new Client(cluster).add('lost')
    const { lastApplied } = await leader.status()
    await eventually('the position is saved', async (see) => {
      return see(await readIdentity(leader.dataFolder))?.committed?.index === lastApplied
    })
    await kill(leader)
    await putBack()
    await Promise.all([copied, behind].map(start))
    await cluster.leader()
    await new Client(cluster).add('later')
    await start(leader)
    await leader.child.line(/Acknowledged writes are lost/)
    const { code, stderr } = await musicQueue(cluster, 'status')
    assert.equal(code, 1)
    assert.match(stderr, /acknowledged writes are lost/)
    await operator.heal()
    assert.match(operator.losses.join(), /Acknowledged writes are lost/)
    await assertWhole(cluster, ['before', 'later'])
  })

  test('following doctor’s advice adds a removed node back to the cluster', async () => {
    await using cluster = await filled()
    const leader = await cluster.leader()
    const { id } = cluster.followers(leader)[0] ?? assert.fail()
    await leader.call('admin', 'RemoveServer', { id })
    const operator = new Operator(cluster)
    await operator.heal()
    assert(operator.seen.has('removed-node'))
    await assertWhole(cluster, ['before'])
  })

  test('the cluster recovers from damaged, empty and swapped disks, and from a lost majority', async () => {
    await using cluster = await filled()
    const operator = new Operator(cluster)
    const [one, two, three] = [cluster.node(1), cluster.node(2), cluster.node(3)]
    assert.deepEqual((await operator.plan('raft-node1')).actions, [])

    const [segment = ''] = (await readdir(two.dataFolder)).filter((name) => name.endsWith('.log'))
    const bytes = await readFile(join(two.dataFolder, segment))
    const at = bytes.findLastIndex((byte) => byte !== 0) - 8
    bytes.writeUInt8(bytes.readUInt8(at) ^ 0xff, at)
    await writeFile(join(two.dataFolder, segment), bytes.subarray(0, at + 1), { flag: 'r+' })
    await new Client(cluster).add('more')
    await operator.heal({ verify: true })
    assert(operator.seen.has('damaged-disk'))
    assert((await readdir(join(two.dataDir, 'before-repair-1/data-1'))).includes(segment))

    await loseDisks(one)
    await operator.heal()
    assert.deepEqual(operator.losses, [])

    await kill(one, three)
    await rename(one.dataDir, `${one.dataDir}-swap`)
    await rename(three.dataDir, one.dataDir)
    await rename(`${one.dataDir}-swap`, three.dataDir)
    await operator.heal()
    await assertWhole(cluster, ['before', 'more'])

    await kill(one, two)
    for (const { dataDir } of [one, two]) await rm(dataDir, { recursive: true })
    await assert.rejects(operator.plan('raft-node1'), /raft-node3 holds more/)
    await operator.heal()
    await assertWhole(cluster, ['before', 'more'])
  })
})
