import assert from 'node:assert/strict'
import { mkdir, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { afterEach, beforeEach, test } from 'node:test'
import { gzipSync } from 'node:zlib'
import {
  type Inventory,
  isLocal,
  RESTORE_MARKER,
  Refusal,
} from '../../common/operator/maintenance.ts'
import { freePorts } from '../../test/support/ports.ts'
import { restoreBackup } from './command.ts'
import { maintenance } from './maintenance.ts'
import { readAnyNode } from './read-disk.ts'
import { backupOf, configOf } from './test/disks.ts'

let folder: string
/** Three stopped nodes. */
let inventory: Inventory
const directoryOf = (id: number) => join(folder, `node${id}`)

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'music-operator-'))
  const [port] = await freePorts(1)
  const nodes = [1, 2, 3].map((id) => ({
    name: `raft-node${id}`,
    grpc: `127.0.0.1:${port}`,
    http: `http://127.0.0.1:${port}`,
    env: { NODE_ID: `${id}`, PEERS: '1=a:1,2=b:1,3=c:1', DATA_DIR: directoryOf(id) },
    exitCode: null,
  }))
  inventory = { nodes, progress: () => undefined }
})
afterEach(() => rm(folder, { recursive: true }))

const fromBackup = (file: Buffer) =>
  restoreBackup(configOf(directoryOf(1)), Readable.from([file]), { out: () => undefined })
const restore = (tracks: number) =>
  maintenance.restore(inventory, Readable.from([backupOf(tracks)]))
const faults = async () =>
  (await maintenance.diagnose(inventory, { verify: true })).map(({ code }) => code)

function plan(id: number, from: string | null = null) {
  const node = inventory.nodes.filter(isLocal)[id - 1]
  assert(node !== undefined)
  return maintenance.planRepair(inventory, node, { from })
}

test('--from-backup restores a node’s queue from an uncompressed backup file', async () => {
  await fromBackup(backupOf(3))
  assert.equal((await readAnyNode(directoryOf(1)))?.machine.size, 3)
})

test('--from-backup on a music node rejects a backup of the pictures, and writes nothing', async () => {
  await assert.rejects(fromBackup(gzipSync(Buffer.alloc(1024))), /a backup of the pictures/)
  assert.deepEqual(await readdir(folder), [])
})

test('a --from-backup restore that fails midway marks the data directory as half-restored, and a successful retry clears the mark', async () => {
  const file = backupOf(2000)
  await assert.rejects(fromBackup(file.subarray(0, -10)), /damaged or cut off/)
  assert((await readdir(directoryOf(1))).includes(RESTORE_MARKER))
  await fromBackup(file)
  assert(!(await readdir(directoryOf(1))).includes(RESTORE_MARKER))
  assert.equal((await readAnyNode(directoryOf(1)))?.machine.size, 2000)
})

test('verifying a backup counts its tracks, and rejects a file that is empty, truncated or has trailing bytes', async () => {
  const verify = (...parts: Buffer[]) =>
    maintenance.verify(Readable.from(parts)).then(({ contents }) => contents)
  const file = backupOf(501)
  assert.match(await verify(file), /^501 queued tracks, 0 played tracks and 0 remembered/)
  assert.match(await verify(backupOf(0)), /^0 queued tracks/)
  for (const parts of [[], [file.subarray(0, -1)], [file, file], [file, Buffer.alloc(64)]]) {
    await assert.rejects(verify(...parts), Refusal)
  }
})

test('restoring a backup gives all nodes the same cluster id, and is refused if a node’s disk already holds data', async () => {
  await maintenance.checkRestore(inventory)
  assert.deepEqual(await faults(), ['no-data'])
  assert.deepEqual(await readdir(folder), [], 'looking makes no folder')
  await restore(10)
  const disks = await Promise.all([1, 2, 3].map((id) => readAnyNode(directoryOf(id))))
  assert.equal(new Set(disks.map((disk) => disk?.clusterId)).size, 1)
  for (const disk of disks) {
    assert.deepEqual([disk?.machine.size, disk?.configuration.voters.length], [10, 3])
  }
  await assert.rejects(maintenance.checkRestore(inventory), /raft-node1 holds data/)
})

test('repairing a node fails with an explanation if every node’s disk is empty, so that there is nothing to recover from', async () => {
  await assert.rejects(plan(2), {
    message: /No readable disk holds the music/,
    next: [{ do: 'inspect', node: 'raft-node2' }],
  })
})

test('repairing a Raft node whose directory holds a 2PC node’s files moves them to a subfolder, and lets the node catch up from its peers', async () => {
  await restore(1)
  await rm(directoryOf(2), { recursive: true })
  await mkdir(join(directoryOf(2), 'pictures'), { recursive: true })
  await writeFile(join(directoryOf(2), 'identity.json'), '{"name":"grpc-node1"}')
  assert((await faults()).includes('foreign-disk'))
  const repair = await plan(2)
  assert.deepEqual(repair.losses, [])
  await repair.execute()
  const kept = await readdir(join(directoryOf(2), 'before-repair-1'))
  assert.deepEqual(kept.sort(), ['identity.json', 'pictures'])
  assert.equal((await readAnyNode(directoryOf(2)))?.recovering, true)
})

test('repairing a Raft node’s damaged data directory succeeds despite half-written files left by an earlier, killed attempt', async () => {
  await restore(1)
  await writeFile(join(directoryOf(2), 'current'), 'damaged')
  await mkdir(join(directoryOf(2), 'data-2'))
  await writeFile(join(directoryOf(2), 'data-2/identity.json.tmp'), '{')
  await (await plan(2)).execute()
  assert.deepEqual((await plan(2)).actions, [])
  assert((await readdir(join(directoryOf(2), 'before-repair-1/data-1'))).includes('snapshot'))
})

test('after most disks are lost, repair must first be run on a node whose disk survived, and warns that writes may be lost', async () => {
  await restore(4)
  for (const id of [1, 2]) await rm(directoryOf(id), { recursive: true })
  assert.deepEqual(await faults(), ['no-majority'])
  await assert.rejects(plan(1), { next: [{ do: 'repair', node: 'raft-node3' }] })
  const repair = await plan(3)
  assert.match(repair.losses.join(), /nobody can tell/)
  await repair.execute()
  const { machine, identity } = (await readAnyNode(directoryOf(3))) ?? assert.fail()
  assert.deepEqual([machine.size, identity.awaited], [4, [1, 2]])
  assert.deepEqual((await plan(3)).actions, [], 'it is not done twice')
})
