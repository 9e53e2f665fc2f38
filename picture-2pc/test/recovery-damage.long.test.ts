import assert from 'node:assert/strict'
import { readdir, readFile, rename, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { concurrency } from '../../test/runner/budget.ts'
import type { Child } from '../../test/support/child.ts'
import type { ParticipantRecord } from '../protocol/participant-records.ts'
import { type ParticipantSnapshot, ParticipantState } from '../protocol/participant-state.ts'
import { WriteAheadLog } from '../shell/storage/write-ahead-log.ts'
import { PictureCluster } from './cluster.ts'
import { holdings, pictureClient } from './crash-cluster.ts'

const SEGMENT = '00000000000000000001.log'

async function flip(path: string, at: (size: number) => number): Promise<void> {
  const bytes = await readFile(path)
  const position = at(lastUsed(bytes))
  bytes.writeUInt8(bytes.readUInt8(position) ^ 0x10, position)
  await writeFile(path, bytes)
}

/** Segments are preallocated: what is used ends at the last byte that is not zero. */
function lastUsed(bytes: Uint8Array): number {
  return bytes.findLastIndex((byte) => byte !== 0)
}

/** The process must refuse to start, and name the damaged file in one line. */
async function refusesToStart(child: Child, file: string): Promise<void> {
  const from = child.lines.length
  child.start()
  assert.deepEqual(await child.exit, { code: 74, signal: null })
  const said = child.lines.slice(from)
  assert.equal(said.length, 1, said.join('\n'))
  assert.match(said[0] ?? '', /FATAL .* is damaged( at byte \d+)?: .*restore this node/)
  assert.ok(said[0]?.includes(file), said[0])
}

describe('real processes with damaged disks', { concurrency }, () => {
  test('a coordinator or participant with one flipped byte in its log exits with 74 and a clear error', async () => {
    await using cluster = await PictureCluster.start()
    for (const name of ['a.png', 'b.png', 'c.png']) {
      assert.equal((await cluster.upload(name, `bytes of ${name}`)).status, 200)
    }
    await Promise.all(cluster.all.map((child) => child.end()))
    const [participant] = cluster.participants
    assert.ok(participant !== undefined)
    for (const child of [participant, cluster.coordinator]) {
      const path = join(cluster.folder, child.name, SEGMENT)
      await flip(path, (size) => Math.floor(size / 2))
      await refusesToStart(child, path)
      await refusesToStart(child, path) // it was not "repaired"
      await flip(path, (size) => Math.floor(size / 2))
    }
    const identity = join(cluster.folder, 'http-node1', 'identity.json')
    const sound = await readFile(identity)
    await writeFile(identity, sound.subarray(0, 20))
    await refusesToStart(cluster.coordinator, identity)
    await writeFile(identity, sound)
    for (const child of cluster.all) child.start()
    await cluster.ready()
    assert.equal((await cluster.deleteEverywhere('b.png')).status, 200)
  })

  test('a 2PC node refuses to start on a disk whose log is missing, and deletes nothing', async () => {
    await using cluster = await PictureCluster.start({ participants: 1 })
    const [child] = cluster.participants
    assert.ok(child !== undefined)
    assert.equal((await cluster.upload('a.png', 'bytes')).status, 200)
    await Promise.all(cluster.all.map((each) => each.end()))
    for (const process of cluster.all) {
      const log = join(cluster.folder, process.name, SEGMENT)
      await rename(log, join(cluster.folder, 'lost'))
      for (let time = 0; time < 2; time += 1) {
        const from = process.lines.length
        process.start()
        assert.equal((await process.exit).code, 74)
        assert.match(process.lines.slice(from).join('\n'), /its log is gone/)
      }
      await rename(join(cluster.folder, 'lost'), log)
    }
    const pictures = join(cluster.folder, child.name, 'pictures')
    assert.equal((await readdir(pictures)).length, 1)
    for (const each of cluster.all) each.start()
    await cluster.ready()
    assert.equal((await cluster.get('/download/a.png')).body['text'], 'bytes')
  })

  test('a 2PC node truncates a torn record at the end of its log, and keeps all earlier ones', async () => {
    await using cluster = await PictureCluster.start({ participants: 1 })
    const [child] = cluster.participants
    assert.ok(child !== undefined)
    assert.equal((await cluster.upload('a.png', 'bytes')).status, 200)
    const before = [...(await holdings(cluster, child.name))]
    const client = pictureClient(cluster, child.name)
    assert.equal((await client.unary('Like', { filename: 'a.png' }, { deadlineMs: 2000 })).likes, 1)
    client.close()
    await child.end('SIGKILL')
    // The record of the like loses its end, as in a power cut while it was written.
    const path = join(cluster.folder, child.name, SEGMENT)
    const bytes = await readFile(path)
    const end = lastUsed(bytes) + 1
    await writeFile(path, bytes.fill(0, end - 12, end))
    for (const signal of ['SIGKILL', 'SIGTERM'] as const) {
      child.start()
      await child.line(/serves on port/, { from: child.lines.length })
      assert.deepEqual([...(await holdings(cluster, child.name))], before)
      await child.end(signal)
    }
    child.start()
    await cluster.ready()
    assert.equal((await cluster.like('a.png')).body['likes'], 1)
  })

  test('a node with a damaged checkpoint exits with 74 and names the file, and starts once it is restored', async () => {
    await using cluster = await PictureCluster.create({ participants: 1 })
    const [child] = cluster.participants
    assert.ok(child !== undefined)
    child.start()
    await child.line(/serves on port/)
    await child.end()
    const directory = join(cluster.folder, child.name)
    const opened = await WriteAheadLog.open<ParticipantRecord, ParticipantSnapshot>(directory)
    await opened.wal.checkpoint(new ParticipantState(null).snapshot())
    await opened.wal.close()
    const path = join(directory, 'checkpoint.json')
    await flip(path, (size) => size - 5)
    await refusesToStart(child, path)
    await flip(path, (size) => size - 5)
    const from = child.lines.length
    child.start()
    await child.line(/serves on port/, { from })
  })

  test('a participant reports a missing or corrupt picture file, and downloads of that picture are served by another participant', async () => {
    await using cluster = await PictureCluster.start()
    const [child] = cluster.participants
    assert.ok(child !== undefined)
    const pictures = join(cluster.folder, child.name, 'pictures')
    assert.equal((await cluster.upload('gone.png', 'bytes of gone')).status, 200)
    const [gone = ''] = await readdir(pictures)
    assert.equal((await cluster.upload('rotten.png', 'bytes of rotten')).status, 200)
    const [rotten = ''] = (await readdir(pictures)).filter((name) => name !== gone)
    await child.end()
    await rm(join(pictures, gone))
    await flip(join(pictures, rotten), () => 3)
    child.start()
    await child.line(
      /ERROR the bytes of gone\.png are gone from this disk: delete the picture, upload it again, or run the repair/,
    )
    await cluster.ready()
    for (const name of ['gone', 'rotten']) {
      const { status, body } = await cluster.get(`/download/${name}.png?node=${child.name}`)
      assert.equal(status, 500)
      assert.equal(body['code'], 'DAMAGED_PICTURE')
      const fromAnother = await cluster.get(`/download/${name}.png`)
      assert.equal(fromAnother.body['text'], `bytes of ${name}`)
      assert.equal((await cluster.upload(`${name}.png`, 'new bytes')).status, 200)
      const healed = await cluster.get(`/download/${name}.png?node=${child.name}`)
      assert.equal(healed.body['text'], 'new bytes')
      assert.equal((await cluster.deleteEverywhere(`${name}.png`)).status, 200)
    }
  })
})
