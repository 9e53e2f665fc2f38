import assert from 'node:assert/strict'
import { test } from 'node:test'
import { systemClock } from '../../../common/clock.ts'
import { OlderCopy } from '../../../common/disk/storage-errors.ts'
import { MemoryDisk } from '../../../common/record-log/test/memory-disk.ts'
import { openDisk } from '../storage/disk.ts'
import type { DiskLogPosition } from '../storage/identity.ts'
import { type Identity, readIdentity } from '../storage/identity.ts'
import { IdentityFile } from '../storage/identity-file.ts'
import { ListMachine } from '../test/list-machine.ts'
import {
  NOTHING_KNOWN,
  StaleDiskDetector,
  type StaleDiskDetectorDependencies,
} from './stale-disk-detector.ts'

/** What node 1 knows. `again` is node 1 after a restart. */
async function node1(
  fileSystem = new MemoryDisk(),
  deps: Partial<StaleDiskDetectorDependencies> = {},
) {
  const disk = await openDisk(1, new ListMachine(), {
    directory: '/node1',
    fileSystem,
    segmentBytes: 2048,
  })
  disk.storage.adoptCluster('c')
  const identity = new IdentityFile(disk, fileSystem, (error) => assert.fail(String(error)))
  const known = new StaleDiskDetector({
    identity,
    storage: disk.storage,
    peers: { position: async () => null },
    clock: systemClock,
    fatal: (error) => assert.fail(String(error)),
    ...deps,
  })
  const configuration = { voters: [{ id: 3, address: 'c' }], learners: [] }
  const start = () => known.checkAtStartup(() => ({ configuration, lastApplied: 0 }))
  await start() // its disk has no position yet, so it asks nobody
  const confirms = (term: number, matchIndex: number) =>
    known.received({
      ...{ type: 'AppendEntriesResponse', from: 3, to: 1, sequence: 1, term, matchIndex },
      ...{ success: true, conflictIndex: 0, conflictTerm: 0, recovering: 0 },
    })
  /** Whether node 3 takes part with this disk, after what node 1 has told it. */
  const accepts = async (place: DiskLogPosition, isNamed = true) => {
    const { isReplaced, knownTerm, knownIndex } = await known.handlePosition(3, place, isNamed)
    const isOlder = place.term < knownTerm || (place.term === knownTerm && place.index < knownIndex)
    return !isReplaced && !isOlder
  }
  return {
    disk,
    identity,
    start,
    accepts,
    confirms,
    known,
    again: () => node1(fileSystem.kill()),
    fileSystem,
  }
}

test('a disk that lacks acknowledged entries is detected as rolled back, even after the peers restart', async () => {
  const { accepts, confirms, identity, again } = await node1()
  assert.equal(await accepts({ disk: 'a', term: 2, index: 4 }), true)
  assert.equal(await accepts({ disk: 'a', term: 2, index: 3 }), false, 'it has told of more')
  confirms(2, 7)
  assert.equal(await accepts({ disk: 'a', term: 2, index: 7 }), true)
  assert.equal(await accepts({ disk: 'a', term: 2, index: 6 }), false)
  assert.equal(await accepts({ disk: 'a', term: 3, index: 6 }), true, 'a later leader replaced it')
  assert.equal(await accepts({ disk: 'a', term: 2, index: 99 }), false)
  confirms(3, 8)
  await identity.save()
  const restarted = await again()
  assert.equal(await restarted.accepts({ disk: 'a', term: 3, index: 7 }), false)
  assert.equal(await restarted.accepts({ disk: 'a', term: 3, index: 8 }), true)
})

test('a peer that has rejoined with a new disk is rejected if it later comes back with its previous disk', async () => {
  const { accepts, again } = await node1()
  assert.equal(await accepts({ disk: 'a', term: 2, index: 9 }), true)
  assert.equal(await accepts({ disk: 'b', term: 2, index: 10 }), true)
  assert.equal(await accepts({ disk: 'a', term: 9, index: 9 }), false)
  assert.equal(await (await again()).accepts({ disk: 'a', term: 9, index: 9 }), false)
})

test('an impostor that uses a member’s id with another disk does not cause the real member’s disk to be rejected as outdated', async () => {
  const { accepts } = await node1()
  assert.equal(await accepts({ disk: 'a', term: 2, index: 9 }), true)
  assert.equal(await accepts({ disk: 'stranger', term: 1, index: 1 }, false), true)
  assert.equal(await accepts({ disk: 'a', term: 2, index: 9 }), true)
})

test('a node persists each peer’s last reported disk id, term and log index, to recognize later that the peer’s disk was rolled back', async () => {
  const { accepts, fileSystem } = await node1()
  const before = (await readIdentity('/node1', fileSystem)) as Identity
  await accepts({ disk: 'a', term: 2, index: 9 })
  const heard = { 3: { disk: 'a', term: 2, index: 9, replaced: [] } }
  assert.deepEqual(await readIdentity('/node1', fileSystem), { ...before, cluster: 'c', heard })
})

test('a peer that was briefly started on a wrong, outdated disk is accepted again when it returns with its correct disk', async () => {
  const { accepts } = await node1()
  await accepts({ disk: 'right', term: 2, index: 9 })
  await accepts({ disk: 'old', term: 2, index: 3 })
  assert.equal(await accepts({ disk: 'right', term: 2, index: 9 }), true)
})

test('a running node stops if a peer that was unreachable at startup later reveals that the node’s disk was rolled back', async () => {
  for (const knownIndex of [0, 5]) {
    const log = { clusterId: 'c', lastIndex: 5, term: 2, hasNoWrites: false, absentAt: 0 }
    const answers = [null, { ...log, ...NOTHING_KNOWN, knownTerm: 2, knownIndex }]
    let end: (how: unknown) => void = () => undefined
    const ended = new Promise((resolve) => {
      end = resolve
    })
    const peers = { position: async () => answers.shift() ?? null }
    const { known, start, disk } = await node1(new MemoryDisk(), { peers, fatal: end })
    await disk.storage.bootstrap(1, 2)
    await start()
    known.afterCheck(3, () => end('taken'))
    assert.deepEqual(await ended, knownIndex === 0 ? 'taken' : new OlderCopy())
  }
})

test('a peer’s disk is detected as rolled back if its log lacks entries that it has already acknowledged', async () => {
  const { accepts, confirms } = await node1()
  confirms(1, 4)
  assert.equal(await accepts({ disk: 'a', term: 1, index: 3 }), false)
  assert.equal(await accepts({ disk: 'a', term: 1, index: 4 }), true)
})

test('a node refuses to start if a former peer reveals that its disk is an old copy, even after it was forced to become a one-node cluster', async () => {
  const log = { clusterId: 'c', lastIndex: 5, term: 2, hasNoWrites: false, absentAt: 0 }
  const known = { ...log, ...NOTHING_KNOWN, knownTerm: 2, knownIndex: 5 }
  const peers = { position: async (id: number) => (id === 4 ? known : null) }
  const node = await node1(new MemoryDisk(), { peers })
  node.disk.identity = { ...node.disk.identity, awaited: [4] }
  await node.disk.storage.bootstrap(1, 2)
  await assert.rejects(node.start(), OlderCopy)
})

test('a node refuses to start, as its disk must be stale, if the disk says term 0 but a peer has seen that node in a later term', async () => {
  const log = { clusterId: 'c', lastIndex: 7, term: 1, hasNoWrites: false, absentAt: 0 }
  for (const knownTerm of [0, 1]) {
    const peers = { position: async () => ({ ...log, ...NOTHING_KNOWN, knownTerm }) }
    const { start, disk } = await node1(new MemoryDisk(), { peers })
    await disk.storage.bootstrap(1, 0)
    if (knownTerm === 0) await start()
    else await assert.rejects(start(), OlderCopy)
  }
})
