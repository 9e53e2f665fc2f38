// NFS reports a full disk at a later write, and only once (close(2)). The bytes of the earlier write are gone then.
import assert from 'node:assert/strict'
import { type TestContext, test } from 'node:test'
import { nodeFileSystem } from '../../../common/disk/file-system.ts'
import { systemError } from '../../../common/record-log/test/memory-disk.ts'
import { eventually } from '../../../test/support/child.ts'
import type { NodeOf } from '../../library/index.ts'
import { Cluster } from './cluster.ts'
import { MEGABYTE, machine } from './notes.ts'

/** After `arm`, the first write of the next snapshot is lost, and the second write fails. Call this before a node opens. */
function mockNfs(context: TestContext) {
  const { open, write } = nodeFileSystem
  const paths = new Map<number, string>()
  let due: ('lose' | 'report')[] = []
  nodeFileSystem.open = async (path, mode) => {
    const fd = await open(path, mode)
    paths.set(fd, path)
    return fd
  }
  nodeFileSystem.write = async (fd, bytes, position) => {
    const fault = /snapshot\.\d+\.tmp$/.test(paths.get(fd) ?? '') ? due.shift() : undefined
    if (fault === 'report') throw systemError('ENOSPC')
    return fault === 'lose' ? bytes.byteLength : write(fd, bytes, position)
  }
  context.after(() => Object.assign(nodeFileSystem, { open, write }))
  return {
    arm() {
      due = ['lose', 'report']
    },
    assertTookEffect: () => assert.deepEqual(due, []),
  }
}

/** A snapshot of this state has several chunks. */
async function keepNotes(node: NodeOf<typeof machine>): Promise<void> {
  for (const _ of [1, 2, 3]) await node.write('keep', MEGABYTE)
}

async function assertNotes(node: NodeOf<typeof machine>): Promise<void> {
  await node.ready()
  assert.equal(await node.read((notes) => notes.filter((note) => note === MEGABYTE).length), 3)
}

test('library: close takes no snapshot with a hole, and a second attempt takes a whole one', async (context) => {
  const nfs = mockNfs(context)
  const cluster = await Cluster.start(context, machine, 1)
  await keepNotes(cluster.node(1))
  nfs.arm()
  await assert.rejects(cluster.node(1).close({ snapshot: true }), /no snapshot/)
  nfs.assertTookEffect()
  await assertNotes(await cluster.open(1))
  await cluster.node(1).close({ snapshot: true })
  await assertNotes(await cluster.open(1))
})

test('library: a node repeats its own snapshot by itself, also without further writes', async (context) => {
  const nfs = mockNfs(context)
  const cluster = await Cluster.start(context, machine, 1)
  const node = cluster.node(1)
  await keepNotes(node)
  nfs.arm()
  for (let left = 32; left > 0; left -= 1) await node.write('fill', MEGABYTE)
  await cluster.logs(/no space for a snapshot/)
  nfs.assertTookEffect()
  await eventually('it has a snapshot', (see) => see(node.status()).snapshotIndex > 0)
  assert.equal(node.status().snapshotFailure, undefined)
  await node.close()
  await assertNotes(await cluster.open(1))
})

test('library: a leader sends its snapshot again by itself', async (context) => {
  const nfs = mockNfs(context)
  const cluster = await Cluster.start(context, machine, 3)
  await keepNotes(cluster.node(1))
  await cluster.wipe(3)
  await Promise.all([1, 2].map((id) => cluster.node(id).close({ snapshot: true })))
  await Promise.all([1, 2].map(async (id) => (await cluster.open(id)).ready()))
  nfs.arm()
  await assertNotes(await cluster.open(3, { join: true }))
  nfs.assertTookEffect()
  await cluster.node(3).close()
  await assertNotes(await cluster.open(3))
})
