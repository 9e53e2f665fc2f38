import assert from 'node:assert/strict'
import { mkdir, readdir, stat, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, type TestContext, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { concurrency } from '../../test/runner/budget.ts'
import { eventually } from '../../test/support/child.ts'
import type { CoordinatorSnapshot } from '../coordinator/driver.ts'
import { writeNewState } from '../participant/new-state.ts'
import type { CoordinatorRecord } from '../protocol/coordinator-io.ts'
import type { ParticipantRecord } from '../protocol/participant-records.ts'
import type { ParticipantSnapshot } from '../protocol/participant-state.ts'
import { WriteAheadLog } from '../shell/storage/write-ahead-log.ts'
import { PictureCluster } from './cluster.ts'
import { metric, pictureClient, settled } from './crash-cluster.ts'

/** As many as a participant takes at a time. */
const DOUBTS = 512
/** Pictures in the checkpoint. Only a long list is written over several lines. */
const OLD = 2500
/** The coordinator's first incarnation, and the participant's. */
const RUN = { type: 'start', incarnation: 'c.1' } as const
const LISTENS = { log: 'c.1', incarnation: 'c.1', position: 1 }

/** Makes the disk of a participant that has voted yes on many deletes and then lost its coordinator. */
async function prepareMany(directory: string): Promise<void> {
  await mkdir(join(directory, 'pictures'), { recursive: true })
  await writeFile(join(directory, 'pictures', 'same'), 'x') // one file stands for all of them
  const picture = { size: 1, sha256: '00', blob: 'same', likes: 0, uploadTime: 1 }
  const pictures = Array.from({ length: OLD }, (_, index) => [`old-${index}.png`, picture] as const)
  await writeNewState(directory, 'grpc-node1', {
    ...{ pictures, prepared: [], committed: [], heuristicDecisions: [] },
    lacksPictures: false,
  })
  const { wal } = await WriteAheadLog.open<ParticipantRecord, ParticipantSnapshot>(directory)
  const indexes = Array.from({ length: DOUBTS }, (_, index) => index)
  await wal.append([
    { type: 'start', incarnation: 'n.1' },
    { type: 'accept', coordinatorId: 'http-node1', logPosition: LISTENS },
  ])
  await wal.append(
    indexes.flatMap((index): ParticipantRecord[] => [
      { type: 'upload', filename: `p-${index}.png`, picture },
      {
        type: 'prepare',
        transaction: {
          ...transaction(index),
          participants: [{ name: 'grpc-node1', incarnation: 'n.1' }],
          coordinatorId: 'http-node1',
          blob: null,
          preparedAt: 1,
        },
      },
    ]),
  )
  await wal.close()
}

function transaction(index: number) {
  return {
    transactionId: `t-${index}`,
    filename: `p-${index}.png`,
    origin: { log: 'c.1', incarnation: 'c.1', number: index + 1 },
    operation: { kind: 'delete' },
  } as const
}

/** Makes the disk of that coordinator. It has committed every second delete, and no end was written. */
async function commitHalf(directory: string): Promise<void> {
  await mkdir(directory, { recursive: true })
  const { wal } = await WriteAheadLog.open<CoordinatorRecord, CoordinatorSnapshot>(directory)
  await wal.append([RUN])
  const indexes = Array.from({ length: DOUBTS / 2 }, (_, index) => index * 2)
  await wal.append(
    indexes.map((index) => ({
      type: 'commit',
      ...transaction(index),
      participants: ['grpc-node1'],
      likes: 0,
      requestKey: null,
      positions: [0],
    })),
  )
  await wal.close()
}

async function logBytes(directory: string): Promise<number> {
  const names = (await readdir(directory)).filter((name) => name.endsWith('.log'))
  const sizes = await Promise.all(
    names.map((name) =>
      stat(join(directory, name)).then(
        ({ size }) => size,
        () => 0,
      ),
    ),
  )
  return sizes.reduce((sum, size) => sum + size, 0)
}

async function descriptorsOf(pid: number): Promise<number> {
  return (await readdir(`/proc/${pid}/fd`)).length
}

/** Waits so long that the pauses between attempts have grown. Somebody asks all the time. */
async function away(cluster: PictureCluster, t: TestContext): Promise<void> {
  t.diagnostic('away for 6 s')
  for (let second = 0; second < 6; second++) {
    await sleep(1000)
    assert.equal((await cluster.get('/readyz')).status, 503)
  }
}

describe('recovery of real processes with many transactions or long outages', {
  concurrency,
}, () => {
  test('a participant with the maximum number of in-doubt transactions resolves them all soon after the coordinator starts', async (t) => {
    await using cluster = await PictureCluster.create({ participants: 1 })
    await prepareMany(join(cluster.folder, 'grpc-node1'))
    await commitHalf(join(cluster.folder, 'http-node1'))
    const [child] = cluster.participants
    assert.ok(child !== undefined)
    child.start()
    await child.line(
      new RegExp(`serves on port \\d+: ${OLD + DOUBTS} pictures, ${DOUBTS} transactions in doubt`),
    )
    const client = pictureClient(cluster, child.name)
    const began = performance.now()
    cluster.coordinator.start()
    await cluster.coordinator.line(new RegExp(`${DOUBTS / 2} commits to deliver`))
    await cluster.ready()
    await settled(cluster, 60_000)
    t.diagnostic(`${DOUBTS} in doubt settled in ${Math.round(performance.now() - began)} ms`)
    const { pictures } = await client.unary('Status', {}, { deadlineMs: 5000 })
    client.close()
    assert.equal(pictures, OLD + DOUBTS / 2) // every even one was deleted, by its commit
    assert.deepEqual(await cluster.holders('old-7.png'), ['grpc-node1'])
    assert.deepEqual(await cluster.holders('p-4.png'), [])
    assert.deepEqual(await cluster.holders('p-5.png'), ['grpc-node1'])
    assert.equal((await cluster.deleteEverywhere('p-5.png')).status, 200)
  })

  test('over thousands of transactions, a participant’s open files and log size stay bounded, and no request is rejected', async (t) => {
    await using cluster = await PictureCluster.start({
      participants: 1,
      env: { LOG_LEVEL: 'warn' },
    })
    const [child] = cluster.participants
    assert.ok(child !== undefined)
    assert.equal((await cluster.upload('a.png', 'bytes')).status, 200)
    const directory = join(cluster.folder, child.name)
    const client = pictureClient(cluster, child.name)
    const descriptors = await descriptorsOf(child.pid)
    // The records have five kilobytes, so that a few thousand fill the log more than once.
    const participants = Array.from({ length: 64 }, (_, index) => ({
      name: `${index}`.padStart(63, 'n'),
    }))
    const rounds = 3000
    let largest = 0
    const run = async (lane: number) => {
      const filename = `lane-${lane}.png`
      const data = Buffer.from('x')
      await client.unary('Upload', { filename, data }, { deadlineMs: 10_000 })
      for (let round = 0; round < rounds / 16; round++) {
        const ids = { transactionId: `${lane}-${round}`, coordinatorId: 'http-node1', filename }
        const vote = { ...ids, operation: 'LIKE', participants } as const
        const reply = await client.unary('VoteRequest', vote, { deadlineMs: 10_000 })
        assert.ok(reply.voteGranted, `refused: ${reply.reason}`)
        await client.unary('GlobalCommit', ids, { deadlineMs: 10_000 })
        if (round % 20 === 0) largest = Math.max(largest, await logBytes(directory))
      }
    }
    await Promise.all(Array.from({ length: 16 }, (_, lane) => run(lane)))
    client.close()
    largest = Math.max(largest, await logBytes(directory))
    t.diagnostic(`${rounds} transactions, log at most ${largest} bytes`)
    assert.ok(largest < 12 * 1024 * 1024, `the log grew to ${largest} bytes`)
    assert.ok((await readdir(directory)).includes('checkpoint.json'))
    assert.equal((await readdir(join(directory, 'pictures'))).length, 17)
    assert.ok((await descriptorsOf(child.pid)) <= descriptors + 20)
    await child.end('SIGKILL')
    child.start()
    // /readyz may still say 200, because the coordinator has not yet noticed the kill.
    const search = () => cluster.get('/search/lane-3.png')
    await eventually(
      'the picture is found',
      async (see) => see(await search()).body['found'] === true,
    )
    const { body } = await search()
    assert.equal(body['likes'], Math.ceil(rounds / 16))
  })

  test('the coordinator reconnects within 10 s to a participant that restarts after a long outage', async (t) => {
    await using cluster = await PictureCluster.start()
    assert.equal((await cluster.upload('a.png', 'bytes')).status, 200)
    const [child] = cluster.participants
    assert.ok(child !== undefined)
    await child.end('SIGKILL')
    await away(cluster, t)
    assert.equal((await cluster.deleteEverywhere('a.png')).status, 409)
    const from = child.lines.length
    child.start()
    await child.line(/serves on port/, { from })
    const began = performance.now()
    // grpc-js by itself would by now wait longer than this before it tries again.
    await eventually(
      'it is contacted',
      async (see) =>
        see(await metric(cluster, 'picture_participant_connected{node="grpc-node1"}')) === 1,
      10_000,
    )
    t.diagnostic(`contacted ${Math.round(performance.now() - began)} ms after it was back`)
    assert.equal((await cluster.deleteEverywhere('a.png')).status, 200)
  })
})
