import assert from 'node:assert/strict'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { writeIdentity } from '../../../common/disk/identity.ts'
import { CodedError } from '../../../common/errors.ts'
import { MemoryDisk } from '../../../common/record-log/test/memory-disk.ts'
import { eventually } from '../../../test/support/child.ts'
import { NOTHING_KNOWN } from '../integrity/stale-disk-detector.ts'
import { dataFolder } from '../storage/data-folder.ts'
import { emptyDisk } from '../storage/identity.ts'
import { RaftStorage } from '../storage/raft-storage.ts'
import { run, save } from '../storage/test/build.ts'
import { lonelyNode } from '../test/open-node.ts'

test('a node that is still starting already tells peers the term and last log index on its disk', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'before-begin-'))
  const folder = await dataFolder(directory)
  const { storage } = await RaftStorage.open({ directory: folder })
  const hardState = { currentTerm: 3, votedFor: 2, recovering: 0 }
  await storage.save([save({ hardState, entries: run(1, 1, 3) })])
  await storage.close()
  const initialConfiguration = { voters: [{ id: 1, address: '127.0.0.1:1' }], learners: [] }
  await writeIdentity(folder, { ...emptyDisk(1), hasBegun: true, initialConfiguration })
  const { node, endpoint } = await lonelyNode({ directory }, 3)
  const { lastIndex, term, hasNoWrites } = await endpoint.position(2, null, '')
  assert.deepEqual([lastIndex, term, hasNoWrites], [1, 3, false])
  await node.stop()
  await rm(directory, { recursive: true })
})

test('until an empty node has decided whether to bootstrap or join, it adopts no cluster id and rejects Raft messages', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'before-begin-'))
  const { node, endpoint } = await lonelyNode({ directory }, 3)
  node.member.membership.adoptCluster('another')
  assert.equal(node.member.membership.clusterId(), '')
  const message = { type: 'TimeoutNow', from: 2, to: 1, term: 9, sequence: 1 } as const
  assert.throws(
    () => endpoint.receive(message),
    (error) => error instanceof CodedError && error.code === 'STARTING',
  )
  await node.stop()
  await rm(directory, { recursive: true })
})

test('a new node with an empty disk that learns the cluster id from a peer still has that id after a crash', async () => {
  const fileSystem = new MemoryDisk()
  const { node, wire } = await lonelyNode({ directory: '/data', fileSystem }, 3)
  const log = { lastIndex: 1, term: 1, hasNoWrites: false, absentAt: 0 }
  wire.position = { clusterId: 'c', ...log, ...NOTHING_KNOWN }
  node.start()
  await eventually('it has begun', () => node.member.loop !== null)
  const again = await lonelyNode({ directory: '/data', fileSystem: fileSystem.crash() }, 3)
  await Promise.all([node.stop(), again.node.stop()])
  assert.equal(again.node.status().clusterId, 'c')
})
