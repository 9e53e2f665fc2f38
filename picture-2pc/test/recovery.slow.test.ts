import assert from 'node:assert/strict'
import { cp, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { pathToFileURL } from 'node:url'
import { concurrency } from '../../test/runner/budget.ts'
import { Child } from '../../test/support/child.ts'
import { freePorts } from '../../test/support/ports.ts'
import type { PictureCluster } from './cluster.ts'
import {
  addressOf,
  agreement,
  arm,
  dead,
  decisionClient,
  heal,
  pictureClient,
  refusal,
  settled,
  startCrashCluster,
} from './crash-cluster.ts'

/** The coordinator dies when all have voted and nothing is decided. So every participant is in doubt. */
async function dieUndecided(cluster: PictureCluster, filename: string): Promise<void> {
  assert.equal((await cluster.upload(filename, 'bytes')).status, 200)
  await arm(cluster, cluster.coordinator, 'before commit')
  await assert.rejects(cluster.deleteEverywhere(filename))
  await dead(cluster.coordinator)
}

const SHIFTED_CLOCK = pathToFileURL(
  join(import.meta.dirname, '../../test/support/shifted-clock.js'),
).href
const IN_DOUBT = /In doubt about \S+: \S+ stays locked, asking again/

function secondCoordinator(
  cluster: PictureCluster,
  participants: string,
  port: number,
  grpcPort: number,
  folder: string,
): Child {
  return new Child('http-node1', 'picture-2pc/coordinator/main.js', {
    NODE_NAME: 'http-node1',
    HOST: '127.0.0.1',
    PORT: String(port),
    GRPC_PORT: String(grpcPort),
    PARTICIPANTS: participants,
    DATA_DIR: join(cluster.folder, folder),
  })
}

describe('crash recovery of real processes', { concurrency }, () => {
  test('if the coordinator dies undecided after all voted yes, the picture stays locked until it restarts and the transaction aborts', async () => {
    await using cluster = await startCrashCluster()
    await dieUndecided(cluster, 'doubt.png')
    for (const child of cluster.participants) {
      const client = pictureClient(cluster, child.name)
      const call = { filename: 'doubt.png' }
      assert.equal(
        await refusal(client.unary('Like', call, { deadlineMs: 2000 })),
        'PICTURE_LOCKED',
      )
      assert.equal(
        await refusal(client.unary('Delete', call, { deadlineMs: 2000 })),
        'PICTURE_LOCKED',
      )
      const { inDoubt, inDoubtTotal } = await client.unary('Status', {}, { deadlineMs: 2000 })
      assert.equal(inDoubtTotal, 1)
      assert.equal(inDoubt[0]?.filename, 'doubt.png')
      client.close()
    }
    // After a restart it is still in doubt, and asks again and again.
    const [first] = cluster.participants
    assert.ok(first !== undefined)
    await first.end('SIGKILL')
    first.start()
    await first.line(/serves on port \d+: 1 pictures, 1 transactions in doubt/)
    for (const child of cluster.participants) {
      await child.line(IN_DOUBT)
      await child.line(IN_DOUBT, { from: child.lines.findIndex((line) => IN_DOUBT.test(line)) + 1 })
    }
    cluster.coordinator.start()
    await cluster.ready()
    await settled(cluster)
    for (const child of cluster.participants) {
      await child.line(/No longer in doubt: \S+ is aborted, says (http-node1|grpc-node\d)/)
    }
    assert.deepEqual([...(await agreement(cluster)).keys()], ['doubt.png'])
    assert.equal((await cluster.deleteEverywhere('doubt.png')).status, 200)
  })

  test('if the coordinator dies between logging a commit and sending GlobalCommit, participants stay in doubt until it restarts', async () => {
    await using cluster = await startCrashCluster()
    assert.equal((await cluster.upload('kept.png', 'bytes')).status, 200)
    await arm(cluster, cluster.coordinator, 'after commit')
    await assert.rejects(cluster.like('kept.png'))
    await dead(cluster.coordinator)
    const clients = cluster.participants.map(({ name }) => pictureClient(cluster, name))
    for (const client of clients) {
      const { inDoubtTotal } = await client.unary('Status', {}, { deadlineMs: 2000 })
      assert.equal(inDoubtTotal, 1)
      client.close()
    }
    await heal(cluster)
    assert.equal((await agreement(cluster)).get('kept.png')?.likes, 1)
  })

  test('while the coordinator is down, prepared participants abort after asking one that never voted', async () => {
    const env = { VOTE_TIMEOUT_MS: '60000' }
    await using cluster = await startCrashCluster({ env, relayed: true })
    assert.equal((await cluster.upload('freed.png', 'bytes')).status, 200)
    const [one, two] = cluster.participants
    assert.ok(one !== undefined && two !== undefined)
    cluster.mesh?.cut('http-node1', 'grpc-node3') // the request never reaches it
    const voted = [one, two].map((child) =>
      child.line(/sends RPC VoteCommit/, { from: child.lines.length }),
    )
    const answer = assert.rejects(cluster.deleteEverywhere('freed.png'))
    await Promise.all(voted)
    await cluster.coordinator.end('SIGKILL')
    await answer
    for (const child of [one, two]) {
      await child.line(/No longer in doubt: \S+ is aborted, says grpc-node\d/)
      const client = pictureClient(cluster, child.name)
      const like = client.unary('Like', { filename: 'freed.png' }, { deadlineMs: 2000 })
      assert.equal((await like).likes, 1)
      client.close()
    }
    cluster.mesh?.assertTookEffect()
    cluster.mesh?.heal()
    await heal(cluster)
    assert.equal((await cluster.deleteEverywhere('freed.png')).status, 200)
  })

  test('a participant restarted from an outdated copy of its disk exits with an error when the coordinator connects', async () => {
    await using cluster = await startCrashCluster()
    const [first] = cluster.participants
    assert.ok(first !== undefined)
    const directory = join(cluster.folder, first.name)
    const backup = `${directory}.backup`
    assert.equal((await cluster.upload('kept.png', 'bytes')).status, 200)
    await cp(directory, backup, { recursive: true }) // while it runs
    assert.equal((await cluster.deleteEverywhere('kept.png')).status, 200)
    await first.end('SIGKILL')
    await cp(directory, `${directory}.right`, { recursive: true })
    await rm(directory, { recursive: true })
    await cp(backup, directory, { recursive: true })
    const from = first.lines.length
    first.start()
    await first.line(
      /FATAL DATA_DIR is an older copy: data are missing that this node had confirmed/,
      { from },
    )
    assert.deepEqual(await first.exit, { code: 74, signal: null })
    await rm(directory, { recursive: true })
    await cp(`${directory}.right`, directory, { recursive: true })
    await heal(cluster)
    assert.deepEqual([...(await agreement(cluster)).keys()], [])
  })

  test('a participant whose disk was rolled back to before its yes vote answers in-doubt peers "unknown", not "abort"', async () => {
    await using cluster = await startCrashCluster()
    const [first, ...others] = cluster.participants
    assert.ok(first !== undefined)
    assert.equal((await cluster.upload('old.png', 'bytes')).status, 200)
    const directory = join(cluster.folder, first.name)
    const backup = `${directory}.backup`
    await cp(directory, backup, { recursive: true })
    await arm(cluster, cluster.coordinator, 'after commit')
    await assert.rejects(cluster.deleteEverywhere('old.png')) // all voted yes, and nobody was told
    await dead(cluster.coordinator)
    await first.end('SIGKILL')
    await cp(directory, `${directory}.right`, { recursive: true })
    await rm(directory, { recursive: true })
    await cp(backup, directory, { recursive: true })
    const from = others.map(({ lines }) => lines.length)
    first.start()
    await first.line(/sends RPC DecisionReply UNKNOWN to/)
    for (const [index, child] of others.entries()) {
      await child.line(IN_DOUBT, { from: from[index] ?? 0 })
      assert.ok(!child.lines.some((line) => line.includes('is aborted')))
    }
    cluster.coordinator.start()
    assert.equal((await first.exit).code, 74)
    await rm(directory, { recursive: true })
    await cp(`${directory}.right`, directory, { recursive: true })
    await heal(cluster)
    assert.deepEqual([...(await agreement(cluster)).keys()], [])
  })

  test('a coordinator restarted on an empty disk leaves earlier transactions in doubt instead of presuming abort', async () => {
    await using cluster = await startCrashCluster()
    await dieUndecided(cluster, 'old.png')
    await rm(join(cluster.folder, 'http-node1'), { recursive: true })
    const from = cluster.participants.map(({ lines }) => lines.length)
    cluster.coordinator.start()
    await cluster.ready()
    for (const [index, child] of cluster.participants.entries()) {
      await cluster.coordinator.line(
        new RegExp(`sends RPC DecisionReply UNKNOWN to Phase Decision of Node ${child.name}`),
      )
      await child.line(IN_DOUBT, { from: from[index] ?? 0 })
    }
    assert.equal(await cluster.inDoubt(), 3)
    const { body } = await cluster.get('/participants')
    const [first] = body['participants'] as {
      in_doubt: { filename: string; operation: string }[]
    }[]
    assert.equal(first?.in_doubt[0]?.filename, 'old.png')
    assert.equal(first?.in_doubt[0]?.operation, 'delete')
    // This picture stays locked. All others can be changed.
    const votes = (await cluster.like('old.png')).body['votes'] as { reason?: string }[]
    assert.deepEqual(
      votes.map(({ reason }) => reason),
      Array(3).fill('PICTURE_LOCKED'),
    )
    assert.equal((await cluster.upload('new.png', 'bytes')).status, 200)
    assert.equal((await cluster.deleteEverywhere('new.png')).status, 200)
  })

  test('a data directory in use refuses a second process, and the first goes on', async () => {
    await using cluster = await startCrashCluster()
    const [httpPort = 0, grpcPort = 0] = await freePorts(2)
    const peers = cluster.participants
      .map(({ name }) => `${name}=${addressOf(cluster, name)}`)
      .join()
    const second = secondCoordinator(cluster, peers, httpPort, grpcPort, 'http-node1')
    second.start()
    assert.deepEqual(await second.exit, { code: 1, signal: null })
    assert.match(
      second.lines.join('\n'),
      /http-node1 is in use by http-node1 \(process \d+\); stop it/,
    )
    const twin = new Child('grpc-node1', 'picture-2pc/participant/main.js', {
      NODE_NAME: 'grpc-node1',
      PORT: String(grpcPort),
      COORDINATORS: 'http-node1=127.0.0.1:1',
      PEERS: peers,
      DATA_DIR: join(cluster.folder, 'grpc-node1'),
    })
    twin.start()
    assert.deepEqual(await twin.exit, { code: 1, signal: null })
    assert.match(twin.lines.join('\n'), /grpc-node1 is in use by grpc-node1/)
    assert.equal((await cluster.upload('a.png', 'bytes')).status, 200)
  })

  test('a second coordinator started on a stale copy of the first one’s disk is fenced, and the first keeps committing', async () => {
    await using cluster = await startCrashCluster()
    const { coordinator } = cluster
    assert.equal((await cluster.upload('a.png', 'bytes')).status, 200)
    await coordinator.end()
    await cp(join(cluster.folder, 'http-node1'), join(cluster.folder, 'copy'), { recursive: true })
    coordinator.start()
    await cluster.ready()
    const [httpPort = 0, grpcPort = 0] = await freePorts(2)
    const peers = cluster.participants
      .map(({ name }) => `${name}=${addressOf(cluster, name)}`)
      .join()
    const copy = secondCoordinator(cluster, peers, httpPort, grpcPort, 'copy')
    copy.start()
    try {
      const url = `http://127.0.0.1:${httpPort}`
      await copy.line(/listens to another copy of this coordinator/)
      const ready = await fetch(`${url}/readyz`)
      assert.equal(ready.status, 503)
      assert.equal(((await ready.json()) as { fenced: boolean }).fenced, true)
      const refused = await fetch(`${url}/delete-2pc/a.png`, { method: 'DELETE' })
      assert.equal(((await refused.json()) as { code: string }).code, 'COORDINATOR_FENCED')
      // A transaction of the first one is in doubt everywhere. The copy must not answer "abort".
      await arm(cluster, coordinator, 'after commit')
      await assert.rejects(cluster.like('a.png'))
      await dead(coordinator)
      const [name = ''] = cluster.participants.map((child) => child.name)
      const client = pictureClient(cluster, name)
      const { inDoubt } = await client.unary('Status', {}, { deadlineMs: 2000 })
      client.close()
      const transactionId = inDoubt[0]?.transactionId ?? ''
      const asked = decisionClient(`127.0.0.1:${grpcPort}`)
      const query = { transactionId, nodeId: name, coordinatorId: 'http-node1', log: 'a', run: 'b' }
      const reply = await asked.unary('DecisionRequest', query, { deadlineMs: 2000 })
      asked.close()
      assert.equal(reply.decision, 'UNKNOWN')
      // The first comes back, delivers its commit, and goes on.
      coordinator.start()
      await cluster.ready()
      await settled(cluster)
      assert.equal((await agreement(cluster)).get('a.png')?.likes, 1)
      assert.equal((await cluster.deleteEverywhere('a.png')).status, 200)
    } finally {
      await copy.end('SIGKILL')
    }
  })

  test('a coordinator restarted on an empty disk commits new transactions, even with its clock set back by a day', async () => {
    await using cluster = await startCrashCluster()
    assert.equal((await cluster.upload('a.png', 'bytes')).status, 200)
    await cluster.coordinator.end('SIGKILL')
    await rm(join(cluster.folder, 'http-node1'), { recursive: true })
    cluster.coordinator.start({
      NODE_OPTIONS: `--import=${SHIFTED_CLOCK}`,
      CLOCK_OFFSET_MS: '-86400000',
      LOG_FORMAT: 'json',
    })
    await cluster.ready()
    const { time } = JSON.parse(await cluster.coordinator.line(/"time":/))
    assert(time <= Date.now() - 86_400_000, 'its clock is set back')
    assert.equal((await cluster.deleteEverywhere('a.png')).status, 200)
  })
})
