import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { concurrency } from '../../test/runner/budget.ts'
import { eventually } from '../../test/support/child.ts'
import { mountDisk, type SmallDisk, whyNoDisks } from '../../test/support/disk-mount.ts'
import type { CoordinatorSnapshot } from '../coordinator/driver.ts'
import type { CoordinatorRecord } from '../protocol/coordinator-io.ts'
import type { ParticipantRecord } from '../protocol/participant-records.ts'
import type { ParticipantSnapshot } from '../protocol/participant-state.ts'
import { WriteAheadLog } from '../shell/storage/write-ahead-log.ts'
import { type Answer, PictureCluster } from './cluster.ts'
import { agreement, heal, pictureClient, refusal } from './crash-cluster.ts'
import { blobs } from './traces.ts'

const skip = (await whyNoDisks()) ?? false
if (skip !== false) console.log(`not tested: ${skip}`)

const RECORD_BYTES = 300
/** Nearly fills the first segment, so that the log soon needs the spare one. A full disk has no room for a third. */
const USED_RECORDS = Math.floor((0.85 * 1024 * 1024) / RECORD_BYTES)
const indexes = Array.from({ length: USED_RECORDS }, (_, index) => index)
/** So many pictures, so that there can be many likes at once. */
const SMALL = Array.from({ length: 20 }, (_, index) => `small-${index}.png`)
const DELETED = 'x'.repeat(215)

/** What a participant recorded of itself before the test begins. */
async function usedParticipant(directory: string): Promise<void> {
  const { wal } = await WriteAheadLog.open<ParticipantRecord, ParticipantSnapshot>(directory)
  const picture = { size: 1, sha256: '', blob: '0', likes: 0, uploadTime: 1 }
  const one: ParticipantRecord = { type: 'upload', filename: DELETED, picture }
  await wal.append(indexes.map(() => one))
  await wal.append([{ type: 'delete', filename: DELETED }])
  await wal.close()
}

async function usedCoordinator(directory: string): Promise<void> {
  const { wal } = await WriteAheadLog.open<CoordinatorRecord, CoordinatorSnapshot>(directory)
  await wal.append(
    indexes.map((index) => ({
      type: 'end',
      transactionId: `${index}`.padStart(255, '0'),
      positions: [],
    })),
  )
  await wal.close()
}

/** A coordinator and one participant. One of the two has its data on this disk. */
async function startOn({ path }: SmallDisk, name: string): Promise<PictureCluster> {
  const cluster = await PictureCluster.create({ participants: 1 })
  for (const child of cluster.all) child.start(child.name === name ? { DATA_DIR: path } : {})
  try {
    await cluster.ready()
  } catch (error) {
    await cluster.stop() // otherwise its processes would keep the disk busy, and the test would never end
    throw error
  }
  return cluster
}

function reasons({ body }: Answer): readonly (string | undefined)[] {
  const votes = (body['votes'] ?? []) as { reason?: string }[]
  return votes.map(({ reason }) => reason)
}

describe('real processes on full disks', { concurrency }, () => {
  test('a participant with a full disk rejects changes that need space, and resumes when space is freed', {
    skip,
  }, async () => {
    await using disk = await mountDisk(8)
    await using cluster = await PictureCluster.create()
    const [child, ...others] = cluster.participants
    assert.ok(child !== undefined)
    await usedParticipant(disk.path)
    child.start({ DATA_DIR: disk.path })
    for (const other of [...others, cluster.coordinator]) other.start()
    await cluster.ready()
    const { pid } = child
    const big = Buffer.alloc(1_300_000, 'p') // more than a segment of the log
    for (const name of ['a.png', 'b.png'])
      assert.equal((await cluster.upload(name, big)).status, 200)
    for (const name of SMALL) assert.equal((await cluster.upload(name, 'bytes')).status, 200)

    disk.fill()
    // There is no room for the bytes of a picture.
    const upload = await cluster.upload('new.png', big)
    assert.equal(upload.status, 409)
    assert.deepEqual(reasons(upload), ['DISK_FULL', undefined, undefined])
    const ready = await cluster.get('/readyz')
    assert.deepEqual(Object.values(ready.body['participants'] ?? {}), [
      'disk full',
      'connected',
      'connected',
    ])
    assert.equal(ready.status, 200, 'deletes are still possible')
    const client = pictureClient(cluster, child.name)
    // The log still has some room: likes are accepted until only the reserve is left.
    await eventually('likes are refused', async (see) => {
      const answers = see(await Promise.all(SMALL.map((name) => cluster.like(name))))
      return answers.some((answer) => reasons(answer).includes('DISK_FULL'))
    })
    await child.line(/the disk is full: until there is room, only deletes are accepted/)
    assert.equal(
      await refusal(client.unary('Like', { filename: 'a.png' }, { deadlineMs: 5000 })),
      'DISK_FULL',
    )
    const data = Buffer.from('x')
    assert.equal(
      await refusal(client.unary('Upload', { filename: 'c.png', data }, { deadlineMs: 5000 })),
      'DISK_FULL',
    )
    const { diskFull } = await client.unary('Status', {}, { deadlineMs: 5000 })
    assert.ok(diskFull)
    const from = { coordinatorId: 'http-node1' }
    // A refused request must not need any room. Otherwise a client that repeats it would end the process.
    for (let batch = 0; batch < 40; batch++) {
      await Promise.all(
        Array.from({ length: 100 }, async (_, index) => {
          const transactionId = `refused-${batch}-${index}`.padEnd(128, '-')
          const vote = { ...from, transactionId, operation: 'LIKE', filename: 'a.png' } as const
          const reply = await client.unary('VoteRequest', vote, { deadlineMs: 20_000 })
          assert.equal(reply.reason, 'DISK_FULL')
        }),
      )
    }
    // Deletes are accepted, and make room.
    const removed = await cluster.deleteEverywhere('a.png')
    assert.equal(removed.status, 200, JSON.stringify(removed.body))
    const next = await cluster.upload('next.png', 'bytes')
    assert.equal(next.status, 200, `there is room at once: ${JSON.stringify(next.body)}`)
    client.close()

    disk.free()
    await eventually(
      'likes are taken again',
      async (see) => see(await cluster.like('b.png')).status === 200,
    )
    assert.equal((await cluster.upload('new.png', big)).status, 200)
    await child.line(/the disk has room again: everything is accepted/)
    assert.equal(child.pid, pid, 'it was restarted')
    assert.deepEqual(await cluster.holders('a.png'), [])
    assert.deepEqual(
      await cluster.holders('new.png'),
      cluster.participants.map(({ name }) => name),
    )
    await child.end('SIGKILL')
    child.start()
    await heal(cluster)
    assert.equal((await cluster.deleteEverywhere('b.png')).status, 200)
  })

  test('a participant starts on a full disk, refuses uploads, and has room again after deletes', {
    skip,
  }, async () => {
    await using disk = await mountDisk(8)
    await using cluster = await startOn(disk, 'grpc-node1')
    const child = cluster.participant('grpc-node1')
    const big = Buffer.alloc(1_300_000, 'p')
    for (const name of ['a.png', 'b.png', 'c.png']) {
      assert.equal((await cluster.upload(name, big)).status, 200)
    }
    for (let round = 0; round < 2; round++) {
      disk.fill()
      await child.end(round === 0 ? 'SIGKILL' : 'SIGTERM')
      child.start()
      await child.line(/serves on port/, { from: child.lines.length })
      await cluster.ready()
      const upload = await cluster.upload('d.png', big)
      assert.deepEqual([upload.status, ...reasons(upload)], [409, 'DISK_FULL'])
    }
    for (const [name, next] of [
      ['a.png', 'd.png'],
      ['b.png', 'e.png'],
    ] as const) {
      assert.equal((await cluster.deleteEverywhere(name)).status, 200)
      const { status, body } = await cluster.upload(next, 'bytes')
      assert.equal(status, 200, `there is room at once: ${JSON.stringify(body)}`)
    }
    assert.deepEqual([...(await agreement(cluster)).keys()], ['c.png', 'd.png', 'e.png'])
  })

  test('on a full disk, an upload can repeatedly reuse the space of a picture that was just deleted', {
    skip,
  }, async () => {
    await using disk = await mountDisk(8)
    await using cluster = await startOn(disk, 'grpc-node1')
    const most = Buffer.alloc(3_500_000, 'p')
    for (let round = 0; round < 10; round++) {
      assert.equal((await cluster.upload('big.png', most)).status, 200, `round ${round}`)
      assert.equal((await cluster.deleteEverywhere('big.png')).status, 200)
    }
  })

  test('all in-doubt transactions are decided even if the disk fills up, also after a restart', {
    skip,
  }, async () => {
    await using disk = await mountDisk(24)
    await using cluster = await startOn(disk, 'grpc-node1')
    const child = cluster.participant('grpc-node1')
    await cluster.coordinator.end('SIGKILL') // it would presume them aborted
    let client = pictureClient(cluster, child.name)
    const deadline = { deadlineMs: 30_000 }
    const names = Array.from({ length: 700 }, (_, index) => `${index}-`.padEnd(200, 'x'))
    const votes = await Promise.all(
      names.map(async (filename) => {
        await client.unary('Upload', { filename, data: Buffer.from('x') }, deadline)
        const ref = { transactionId: filename.slice(0, 100), coordinatorId: 'http-node1', filename }
        return { ref, ...(await client.unary('VoteRequest', ref, deadline)) }
      }),
    )
    const inDoubt = votes.filter(({ voteGranted }) => voteGranted).map(({ ref }) => ref)
    assert.ok(inDoubt.length >= 100)
    disk.fill()
    const half = inDoubt.length / 2
    for (const [index, ref] of inDoubt.entries()) {
      if (index === Math.floor(half)) {
        await child.end('SIGKILL')
        const from = child.lines.length
        child.start()
        await child.line(/serves on port/, { from })
        // The client may not have noticed yet that its connection is closed.
        client.close()
        client = pictureClient(cluster, child.name)
        await client.ready(30_000)
      }
      // One after the other, so that each decision needs a forced write.
      const ack = await client.unary('GlobalCommit', ref, deadline)
      assert.ok(ack.success)
    }
    const { inDoubtTotal } = await client.unary('Status', {}, deadline)
    assert.equal(inDoubtTotal, 0)
    client.close()
  })

  test('a coordinator can start on a full disk and resolve a participant’s in-doubt transaction', {
    skip,
  }, async () => {
    await using disk = await mountDisk(4)
    await using cluster = await startOn(disk, 'http-node1')
    assert.equal((await cluster.upload('a.png', 'bytes')).status, 200)
    await cluster.coordinator.end('SIGKILL')
    const child = cluster.participant('grpc-node1')
    const client = pictureClient(cluster, child.name)
    const ref = { transactionId: 'left', coordinatorId: 'http-node1', filename: 'a.png' }
    const vote = await client.unary('VoteRequest', ref, { deadlineMs: 5000 })
    assert.ok(vote.voteGranted)
    client.close()
    disk.fill()
    const from = cluster.coordinator.lines.length
    cluster.coordinator.start()
    await cluster.coordinator.line(/serves on port/, { from })
    await child.line(/No longer in doubt: left is aborted, says http-node1/)
    disk.free()
    await cluster.ready()
    assert.equal((await cluster.deleteEverywhere('a.png')).status, 200)
  })

  test('a coordinator on a full disk refuses uploads and likes but allows deletes, and recovers once space is freed', {
    skip,
  }, async () => {
    await using disk = await mountDisk(4)
    await usedCoordinator(disk.path)
    await using cluster = await startOn(disk, 'http-node1')
    const { pid } = cluster.coordinator
    for (const name of ['a.png', ...SMALL]) {
      assert.equal((await cluster.upload(name, 'bytes')).status, 200)
    }
    disk.fill()
    let last: Answer | null = null
    await eventually(
      'nothing is begun',
      async (see) => {
        const answers = see(await Promise.all(SMALL.map((name) => cluster.like(name))))
        last = answers.find(({ status }) => status === 503) ?? null
        return last !== null
      },
      60_000,
    )
    assert.equal((last as Answer | null)?.body['code'], 'DISK_FULL')
    const ready = await cluster.get('/readyz')
    assert.deepEqual([ready.status, ready.body['disk_full']], [200, true])
    assert.equal((await cluster.get('/livez')).status, 200)
    const refusal = await cluster.upload('b.png', 'b')
    assert.deepEqual([refusal.status, refusal.body['code']], [503, 'DISK_FULL'])
    const files = await blobs(cluster)
    for (let batch = 0; batch < 10; batch += 1) {
      const refused = SMALL.map((name) => cluster.upload(name, 'more bytes'))
      for (const { status } of await Promise.all(refused)) assert.equal(status, 503)
    }
    assert.equal(await blobs(cluster), files, 'a refused upload leaves files at the participants')
    // The pictures may be on the same disk, so deletes can make room.
    assert.equal((await cluster.deleteEverywhere('small-0.png')).status, 200)
    assert.deepEqual(await cluster.holders('a.png'), ['grpc-node1'])
    const likes = (await cluster.get('/search/a.png')).body['likes']
    disk.free()
    await eventually('the disk has room again', async (see) => {
      return see(await cluster.get('/readyz')).body['disk_full'] === false
    })
    assert.equal((await cluster.like('a.png')).body['likes'], Number(likes) + 1)
    assert.equal((await cluster.deleteEverywhere('a.png')).status, 200)
    assert.equal(cluster.coordinator.pid, pid, 'it was restarted')
  })
})
