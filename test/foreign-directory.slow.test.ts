// Another cluster's directory is put under each kind of running node. The node ends at its first change of a file, so
// each cause of such a change has a run of its own.
import assert from 'node:assert/strict'
import { cpSync, existsSync, readFileSync, renameSync } from 'node:fs'
import { join } from 'node:path'
import { before, describe, test } from 'node:test'
import { openDataDirectory } from '../common/disk/data-directory.ts'
import { exampleMachine } from '../music-raft/library/test/example.ts'
import { type Node, RaftCluster } from '../music-raft/test/cluster.ts'
import { Cluster } from '../music-raft/test/library/cluster.ts'
import { writeSavedState } from '../picture-2pc/shell/storage/saved-state.ts'
import { WriteAheadLog } from '../picture-2pc/shell/storage/write-ahead-log.ts'
import { PictureCluster } from '../picture-2pc/test/cluster.ts'
import { type Child, eventually } from './support/child.ts'
import { filesBelow } from './support/files-below.ts'
import { temporaryFolder } from './support/leftovers.ts'
import { needsShell } from './support/needs.ts'

const NOTICED = /another disk has taken the place of/
const foreign = temporaryFolder('foreign-')
const directoryOf = (child: Child): string => child.environment['DATA_DIR'] ?? assert.fail()

/** Puts a copy of `other` at `path`, runs `provoke`, and finds the copy unchanged. */
async function underForeign(
  path: string,
  other: string,
  provoke: () => Promise<unknown>,
): Promise<void> {
  cpSync(other, `${path}-foreign`, { recursive: true })
  renameSync(path, `${path}-own`)
  renameSync(`${path}-foreign`, path)
  await provoke()
  assert.deepEqual(filesBelow(path), filesBelow(other))
}

/** Waits for the writes that follow a start: the spare segment of the log, and the identity with the last commit. */
async function untilSaved(node: Node): Promise<void> {
  await eventually('the log has a spare', () => existsSync(join(node.dataFolder, 'spare.tmp')))
  await eventually('it has saved its identity', async (see) => {
    const { committed } = JSON.parse(readFileSync(join(node.dataFolder, 'identity.json'), 'utf8'))
    return see(committed)?.index === see(await node.status()).commitIndex
  })
}

/** `request` is repeated until the node has ended. */
function assertExits(child: Child, request: () => Promise<unknown>): Promise<void> {
  return underForeign(directoryOf(child), join(foreign, child.name), async () => {
    await eventually(
      `${child.name} ends`,
      async () => {
        await request().catch(() => undefined)
        return !child.running
      },
      180_000,
    )
    assert.equal((await child.exit).code, 74)
    assert.match(child.lines.join('\n'), NOTICED)
  })
}

describe('a running node whose data directory is replaced by another cluster’s', {
  skip: needsShell,
}, () => {
  before(async () => {
    await using music = await RaftCluster.start({ size: 1, env: { SNAPSHOT_ENTRIES: '2' } })
    for (const id of 'abcde') await music.node(1).add(id)
    await using pictures = await PictureCluster.start({ participants: 1 })
    await pictures.upload('a', 'bytes')
    for (const child of [music.node(1).child, ...pictures.all]) {
      await child.end()
      cpSync(directoryOf(child), join(foreign, child.name), { recursive: true })
    }
    // A coordinator that stops brings its own saved state up to date.
    await writeSavedState(join(foreign, 'http-node1'), { core: { lineage: { log: 'other' } } })
  })

  test('a music node that receives requests does not modify the other cluster’s files', async () => {
    await using cluster = await RaftCluster.start({ size: 1 })
    await assertExits(cluster.node(1).child, () => cluster.node(1).add(`${Math.random()}`))
  })

  test('an idle music node notices the swapped directory at its next periodic snapshot, and exits without modifying the files in it', async () => {
    await using cluster = await RaftCluster.start({
      size: 1,
      env: { SNAPSHOT_INTERVAL_MS: '15000' },
    })
    await untilSaved(cluster.node(1))
    await assertExits(cluster.node(1).child, async () => undefined)
  })

  test('an idle music node is not ready within seconds, keeps running for a repair, and ends at the first write', async () => {
    await using cluster = await RaftCluster.start({ size: 1 })
    const node = cluster.node(1)
    await untilSaved(cluster.node(1))
    await assertExits(node.child, async () => {
      const isFound = (await node.http('/readyz')).status === 503
      if (isFound) await node.add('a')
    })
    assert(node.child.lines.some((line) => line.includes('runs RPC AddTrack')))
  })

  test('a participant that receives an upload does not modify the other cluster’s files', async () => {
    await using cluster = await PictureCluster.start({ participants: 1 })
    await assertExits(cluster.participant('grpc-node1'), () => cluster.upload('a', 'bytes'))
  })

  test('a participant that deletes a picture does not modify the other cluster’s files', async () => {
    await using cluster = await PictureCluster.start({ participants: 1 })
    await cluster.upload('a', 'bytes')
    await assertExits(cluster.participant('grpc-node1'), () => cluster.deleteEverywhere('a'))
  })

  for (const node of ['http-node1', 'grpc-node1']) {
    test(`${node} does not modify the other cluster’s files when its log grows`, async () => {
      await using cluster = await PictureCluster.start({ participants: 1 })
      const names = Array.from({ length: 40 }, (_, at) => `${at}`.padEnd(255, 'x'))
      for (const name of names) await cluster.upload(name, 'bytes')
      const child = cluster.all.find(({ name }) => name === node) ?? assert.fail()
      await assertExits(child, () => Promise.all(names.map((name) => cluster.like(name))))
    })
  }

  // A process would end at the new segment that comes before these.
  test('a write-ahead log’s checkpoint fails, and changes no file, if another cluster’s data directory has been swapped in', async () => {
    await using data = await openDataDirectory(join(temporaryFolder('own-'), 'data'), 'the test')
    const options = { fileSystem: data.fileSystem, segmentBytes: 1024 }
    const { wal } = await WriteAheadLog.open<string, object>(data.path, options)
    for (const letter of 'abc') await wal.append([letter.repeat(600)])
    await underForeign(data.path, join(foreign, 'grpc-node1'), async () => {
      await assert.rejects(wal.checkpoint({}), NOTICED)
      await wal.close()
    })
  })

  test('a music node, coordinator or participant that shuts down does not modify the other cluster’s files', async () => {
    await using pictures = await PictureCluster.start({ participants: 1 })
    await pictures.upload('a', 'bytes')
    await using music = await RaftCluster.start({ size: 1 })
    await music.node(1).add('a')
    for (const child of [music.node(1).child, ...pictures.all]) {
      await underForeign(directoryOf(child), join(foreign, child.name), () => child.end())
    }
  })

  test('a node of the Raft library stops, and writes nothing, if another cluster’s data directory is swapped in', async (context) => {
    const machine = await exampleMachine()
    const other = await Cluster.start(context, machine, 1)
    await other.close()
    const cluster = await Cluster.start(context, machine, 1)
    const [node, { dataDir }] = [cluster.node(1), cluster.options(1)]
    await eventually('the log has a spare', () => existsSync(join(dataDir, 'data-1/spare.tmp')))
    await underForeign(dataDir, other.options(1).dataDir, async () => {
      const value = 'x'.repeat(500_000)
      await assert.rejects(async () => {
        for (let count = 0; count < 100; count += 1) await node.write('put', { key: 'a', value })
      })
      await assert.rejects(node.stopped, NOTICED)
    })
  })
})
