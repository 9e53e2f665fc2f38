import assert from 'node:assert/strict'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import fc from 'fast-check'
import { DiskFull } from '../../../common/disk/storage-errors.ts'
import { RecordLog } from '../../../common/record-log/record-log.ts'
import { MemoryDisk } from '../../../common/record-log/test/memory-disk.ts'
import { eventually } from '../../../test/support/child.ts'
import type { Entry, SnapshotMetadata } from '../../raft/messages.ts'
import type { HardState, Save } from '../../raft/ready.ts'
import { Disk } from '../../raft/test/disk.ts'
import { RaftStorage } from './raft-storage.ts'
import { configuration, metadata, positions, run, save } from './test/build.ts'

const SEGMENT_BYTES = 4096
/** The tests that every storage must pass. */
interface Storage {
  save(save: Save): Promise<void>
  release(index: number): Promise<void>
  keep(snapshot: SnapshotMetadata, bytes: Uint8Array): Promise<void>
  /** Receives a snapshot with these bytes from a leader. Returns its description, for `save`. */
  receive(snapshot: SnapshotMetadata, bytes: Uint8Array): Promise<SnapshotMetadata | null>
  /** The machine loses power and starts again. */
  reopen(): Promise<{
    hardState: HardState | null
    entries: readonly Entry[]
    snapshot: SnapshotMetadata | null
  }>
}

function memory(): Promise<Storage> {
  const disk = new Disk()
  return Promise.resolve({
    save: async (each) => disk.write(each),
    release: async (index) => disk.release(index),
    keep: async (snapshot, bytes) => disk.keep(snapshot, bytes),
    receive: async (snapshot) => snapshot,
    reopen: async () => disk.restart(configuration),
  })
}

async function files(directory: string): Promise<Storage> {
  let disk = new MemoryDisk()
  const open = () => RaftStorage.open({ directory, segmentBytes: SEGMENT_BYTES, fileSystem: disk })
  let { storage } = await open()
  return {
    save: (each) => storage.save([each]),
    release: (index) => storage.release(index),
    keep: async (snapshot, bytes) => void (await storage.takeSnapshot(snapshot, [bytes])),
    receive: (snapshot, bytes) =>
      storage.snapshot.receive(
        snapshot,
        (async function* () {
          yield bytes
        })(),
      ),
    reopen: async () => {
      disk = disk.crash()
      const opened = await open()
      storage = opened.storage
      const { hardState, entries } = opened.found
      return { hardState, entries, snapshot: storage.snapshot.current }
    },
  }
}

for (const kind of ['memory', 'file'] as const) {
  describe(`storage: ${kind}`, () => {
    let folder: string
    let count = 0
    before(async () => {
      folder = await mkdtemp(join(tmpdir(), 'raft-storage-'))
    })
    after(() => rm(folder, { recursive: true }))
    const open = async (): Promise<Storage> => {
      if (kind === 'memory') return memory()
      count += 1
      const directory = join(folder, String(count))
      await import('node:fs/promises').then(({ mkdir }) => mkdir(directory))
      return files(directory)
    }

    test('RaftStorage: new storage has no hard state, entries or snapshot', async () => {
      const storage = await open()
      const { hardState, entries, snapshot } = await storage.reopen()
      assert.deepEqual([hardState, entries, snapshot], [null, [], null])
    })

    test('RaftStorage stores hard state and entries, and truncates and appends to the log', async () => {
      const storage = await open()
      const hardState = { currentTerm: 3, votedFor: 2, recovering: 0 }
      await storage.save(save({ hardState, entries: run(1, 9, 1) }))
      await storage.save(save({ truncateFrom: 5, entries: run(5, 6, 3) }))
      const found = await storage.reopen()
      assert.deepEqual(found.hardState, hardState)
      assert.deepEqual(positions(found.entries), [
        ...positions(run(1, 4, 1)),
        ...positions(run(5, 6, 3)),
      ])
      assert.deepEqual(
        found.entries.map(({ encoded }) => Buffer.from(encoded).toString('hex')),
        [...run(1, 4, 1), ...run(5, 6, 3)].map(({ encoded }) =>
          Buffer.from(encoded).toString('hex'),
        ),
      )
    })

    test('RaftStorage: a null votedFor and the marker of an unfinished recovery from disk loss survive reopening', async () => {
      const storage = await open()
      const hardState = { currentTerm: 7, votedFor: null, recovering: 2 ** 40 + 1 }
      await storage.save(save({ hardState }))
      assert.deepEqual((await storage.reopen()).hardState, hardState)
    })

    test('RaftStorage: a snapshot that a leader sent replaces the log', async () => {
      const storage = await open()
      await storage.save(save({ entries: run(1, 3, 1) }))
      const bytes = Buffer.alloc(1000, 7)
      const snapshot = await storage.receive(metadata(20, bytes), bytes)
      await storage.save(save({ snapshot, discardLog: true, entries: run(21, 22, 1) }))
      const found = await storage.reopen()
      assert.deepEqual(found.snapshot, metadata(20, bytes))
      assert.deepEqual(positions(found.entries), positions(run(21, 22, 1)))
    })

    test('RaftStorage: taking a snapshot deletes no entries, and compacting afterwards keeps the hard state and later entries', async () => {
      const storage = await open()
      const hardState = { currentTerm: 1, votedFor: 1, recovering: 0 }
      await storage.save(save({ hardState, entries: run(1, 200, 1) }))
      await storage.keep(metadata(150, Buffer.of(1)), Buffer.of(1))
      assert.equal((await storage.reopen()).entries.length, 200)
      await storage.release(140)
      await storage.save(save({ entries: run(201, 202, 1) }))
      const found = await storage.reopen()
      assert.deepEqual(found.hardState, hardState, 'what is said once does not go with the log')
      assert.deepEqual(positions(found.entries.slice(-62)), positions(run(141, 202, 1)))
    })

    test('RaftStorage: any sequence of saves is read back correctly', {
      skip: kind === 'memory' && 'the storage in memory is the model itself',
    }, async () => {
      const step = fc.record({
        grow: fc.integer({ min: 0, max: 30 }),
        cut: fc.option(fc.double({ min: 0, max: 1, noNaN: true }), { nil: null }),
        vote: fc.boolean(),
        release: fc.option(fc.double({ min: 0, max: 1, noNaN: true }), { nil: null }),
        reopen: fc.boolean(),
      })
      await fc.assert(
        fc.asyncProperty(fc.array(step, { maxLength: 12 }), async (steps) => {
          const storage = await open()
          const model = new Disk()
          let released = 0
          for (const [place, { grow, cut, vote, release, reopen }] of steps.entries()) {
            const term = place + 1
            const last = model.entries.at(-1)?.index ?? released
            const from =
              cut === null || last === released
                ? null
                : released + 1 + Math.floor(cut * (last - released))
            const first = Math.min(from ?? last + 1, last + 1)
            const each = save({
              hardState: vote ? { currentTerm: term, votedFor: place + 1, recovering: 0 } : null,
              truncateFrom: from !== null && from <= last ? from : null,
              entries: run(first, first + grow - 1, term),
            })
            await storage.save(each)
            model.write(each)
            if (release !== null) {
              const end = model.entries.at(-1)?.index ?? released
              const to = released + Math.floor(release * Math.max(0, end - 1 - released))
              if (to > released) await storage.keep(metadata(to, Buffer.of()), Buffer.of())
              await storage.release(to)
              model.release(to)
              released = Math.max(released, to)
              model.snapshot = { ...metadata(released, Buffer.of()), lastIncludedIndex: released }
            }
            if (!reopen) continue
            const found = await storage.reopen()
            assert.deepEqual(found.hardState, model.hardState)
            const kept = found.entries.filter(({ index }) => index > released)
            assert.deepEqual(positions(kept), positions(model.entries))
          }
        }),
        { numRuns: 60 },
      )
    })
  })
}

describe('storage on files', () => {
  let folder: string
  before(async () => {
    folder = await mkdtemp(join(tmpdir(), 'raft-storage-'))
  })
  after(() => rm(folder, { recursive: true }))
  const open = (disk: MemoryDisk) =>
    RaftStorage.open({ directory: folder, segmentBytes: SEGMENT_BYTES, fileSystem: disk })

  test('RaftStorage: a crash at any disk operation keeps every confirmed save, and leaves no partial save', async () => {
    const saves = [
      save({ hardState: { currentTerm: 1, votedFor: 1, recovering: 0 }, entries: run(1, 10, 1) }),
      save({ entries: run(11, 40, 1) }),
      save({ hardState: { currentTerm: 2, votedFor: null, recovering: 0 }, truncateFrom: 30 }),
      save({ entries: run(30, 60, 2) }),
      save({ truncateFrom: 45, entries: run(45, 80, 2) }),
      save({ hardState: { currentTerm: 3, votedFor: 2, recovering: 0 } }),
    ]
    const model = new Disk()
    const states = ['null ']
    for (const each of saves) {
      model.write(each)
      states.push(stateOf(model.hardState, model.entries))
    }
    for (let at = 1; ; at += 1) {
      const disk = new MemoryDisk()
      disk.fault = ({ index }) => (index === at ? 'crash' : undefined)
      let confirmed = 0
      let crashed = false
      try {
        const { storage } = await open(disk)
        for (const each of saves) {
          await storage.save([each])
          confirmed += 1
        }
        await storage.close()
      } catch {
        crashed = true
      }
      const { storage, found } = await open(disk.crash())
      const state = stateOf(found.hardState, found.entries)
      const place = states.lastIndexOf(state)
      assert(place >= confirmed, `operation ${at}: ${state} after ${confirmed} saves`)
      await storage.close()
      if (!crashed) break
      assert(at < 1000)
    }
  })

  test('RaftStorage: queued saves are batched into one forced write', async () => {
    const { storage } = await open(new MemoryDisk())
    const before = storage.forcedWrites
    await storage.save([
      save({ entries: run(1, 5, 1) }),
      save({ truncateFrom: 4, entries: run(4, 6, 2) }),
      save({ hardState: { currentTerm: 2, votedFor: 1, recovering: 0 } }),
    ])
    assert.equal(storage.forcedWrites, before + 1)
    await storage.close()
  })

  test('RaftStorage: a batch of entries too large for one log segment file is still stored completely', async () => {
    const disk = new MemoryDisk()
    const { storage } = await open(disk)
    await storage.save([save({ entries: run(1, 500, 1) })])
    await storage.close()
    const { storage: again, found } = await open(disk.crash())
    assert.equal(found.entries.length, 500)
    await again.close()
  })

  test('RaftStorage: a save waits on a full disk, and completes when there is space', async () => {
    const disk = new MemoryDisk()
    const { storage } = await open(disk)
    disk.limit = SEGMENT_BYTES * 2
    let saved = false
    const saving = storage.save([save({ entries: run(1, 300, 1) })]).then(() => {
      saved = true
    })
    await eventually('it waits for space', () => storage.waitsForSpace)
    assert.equal(saved, false)
    assert.equal(storage.hasReserve(1), false)
    disk.limit = Number.POSITIVE_INFINITY
    await saving
    assert.equal(storage.waitsForSpace, false)
    await storage.close()
    const { storage: again, found } = await open(disk.crash())
    assert.equal(found.entries.length, 300)
    await again.close()
  })

  test('RaftStorage: close() fails a write that is waiting for free disk space, instead of hanging', async () => {
    const disk = new MemoryDisk()
    const { storage } = await open(disk)
    disk.limit = SEGMENT_BYTES * 2
    const saving = storage.save([save({ entries: run(1, 300, 1) })])
    saving.catch(() => undefined)
    await eventually('it waits for space', () => storage.waitsForSpace)
    await storage.close()
    await assert.rejects(saving, DiskFull)
  })

  test('RaftStorage: a newly learned cluster id is stored with the next log write, and survives log compaction and a crash', async () => {
    const disk = new MemoryDisk()
    const { storage } = await open(disk)
    storage.adoptCluster('one')
    await storage.save([save({ entries: run(1, 200, 1) })])
    await storage.takeSnapshot(metadata(195, Buffer.of()), [])
    await storage.release(190)
    const { storage: again, found } = await open(disk.crash())
    assert.equal(found.clusterId, 'one')
    assert((found.entries[0]?.index ?? 0) > 1, 'segments were deleted')
    await again.close()
  })

  test('RaftStorage: the cluster id is persisted before any snapshot, local or received', async () => {
    for (const isOwn of [true, false]) {
      const disk = new MemoryDisk()
      const { storage } = await open(disk)
      storage.adoptCluster('one')
      disk.fault = ({ name, path }) =>
        name === 'rename' && path.endsWith('/snapshot') ? 'crash' : undefined
      const point = metadata(9, Buffer.of())
      const chunks = async function* () {}
      const taken = isOwn
        ? storage.takeSnapshot(point, [])
        : storage.snapshot
            .receive(point, chunks())
            .then((snapshot) => storage.save([save({ snapshot, discardLog: true })]))
      await assert.rejects(taken)
      const { storage: again, found } = await open(disk.crash())
      assert.equal(found.clusterId, 'one')
      await again.close()
    }
  })

  test('RaftStorage refuses to open a compacted log whose snapshot file is missing, and deletes no log file', async () => {
    for (const emptied of [false, true]) {
      const disk = new MemoryDisk()
      const { storage } = await open(disk)
      const hardState = { currentTerm: 1, votedFor: 1, recovering: 0 }
      await storage.save([save({ hardState, entries: run(1, 200, 1) })])
      await storage.takeSnapshot(metadata(200, Buffer.of()), [])
      await storage.release(emptied ? 200 : 150)
      await storage.close()
      disk.lose(`${folder}/snapshot`)
      const before = disk.paths
      await assert.rejects(
        open(disk),
        /the log needs a snapshot up to entry \d+, and there is none/,
      )
      const logs = (paths: readonly string[]) => paths.filter((path) => path.endsWith('.log'))
      assert.deepEqual(logs(disk.paths), logs(before))
    }
  })

  test('RaftStorage: a save blocked by a full disk completes once a snapshot and log compaction free space', async () => {
    const disk = new MemoryDisk()
    const { storage } = await open(disk)
    const hardState = { currentTerm: 1, votedFor: 1, recovering: 0 }
    await storage.save([save({ hardState, entries: run(1, 300, 1) })])
    await eventually('a spare segment lies ready', () => storage.hasReserve(SEGMENT_BYTES))
    const used = disk.paths.reduce((sum, path) => sum + disk.bytes(path).length, 0)
    disk.limit = used + 1000
    const saving = storage.save([save({ entries: run(301, 600, 1) })])
    await eventually('it waits for space', () => storage.waitsForSpace)
    assert(await storage.takeSnapshot(metadata(300, Buffer.of()), [Buffer.alloc(100)]))
    await storage.release(300)
    await saving
    await storage.close()
    const { storage: again, found } = await open(disk.crash())
    assert.equal(found.entries.at(-1)?.index, 600)
    assert.deepEqual(found.hardState, hardState)
    await again.close()
  })

  test('RaftStorage: a full disk is detected without writing to it', async () => {
    const disk = new MemoryDisk()
    const { storage } = await open(disk)
    const saving = storage.save([save({ entries: run(1, 300, 1) })])
    await saving
    await eventually('a spare segment lies ready', () => storage.hasReserve(SEGMENT_BYTES))
    disk.limit = disk.paths.reduce((sum, path) => sum + disk.bytes(path).length, 0)
    const waiting = storage.save([save({ entries: run(301, 900, 1) })])
    await eventually('it waits for space', () => storage.waitsForSpace)
    let writes = 0
    disk.fault = ({ name }) => {
      if (name === 'write') writes += 1
      return undefined
    }
    for (let look = 0; look < 5; look += 1) {
      assert.equal(await storage.tryReserve(), false)
      await new Promise((resolve) => setTimeout(resolve, 100))
    }
    assert.equal(writes, 0)
    disk.limit = Number.POSITIVE_INFINITY
    await waiting
    await storage.close()
  })

  test('RaftStorage: an append that skips a log index is rejected, and none of its entries is written', async () => {
    const disk = new MemoryDisk()
    const { storage } = await open(disk)
    await storage.save([save({ entries: run(1, 3, 1) })])
    await assert.rejects(storage.save([save({ entries: run(5, 6, 1) })]), /entry 5 stands for 4/)
    const { storage: again, found } = await open(disk.crash())
    assert.equal(found.entries.length, 3)
    await again.close()
  })
})

function stateOf(hardState: HardState | null, entries: readonly Entry[]): string {
  const vote = hardState === null ? null : `${hardState.currentTerm}:${hardState.votedFor}`
  return `${vote} ${positions(entries).join(' ')}`
}

test('RaftStorage: an unknown record type is reported as coming from a newer build, not as corruption', async () => {
  const fileSystem = new MemoryDisk()
  const options = { directory: '/disk', segmentBytes: SEGMENT_BYTES, fileSystem }
  const log = await RecordLog.open({ ...options, onRecord: () => undefined })
  await log.append([Buffer.of(0, 99, 1, 2, 3)])
  await log.close()
  const refused = { name: 'ConfigError', message: /written by a newer build/ }
  await assert.rejects(RaftStorage.open(options), refused)
})

test('RaftStorage stays usable if every write fails with ENOSPC while it compacts the log after a snapshot', async () => {
  const fileSystem = new MemoryDisk()
  const options = { directory: '/disk', segmentBytes: SEGMENT_BYTES, fileSystem }
  const { storage } = await RaftStorage.open(options)
  const hardState = { currentTerm: 1, votedFor: null, recovering: 0 }
  await storage.save([save({ hardState, entries: run(1, 60, 1) })])
  await storage.takeSnapshot(metadata(50, Buffer.of(1)), [Buffer.of(1)])
  fileSystem.fault = ({ name }) => (name === 'write' ? 'ENOSPC' : undefined)
  await storage.release(50)
  fileSystem.fault = () => undefined
  await storage.save([save({ entries: run(61, 70, 1) })])
  await storage.close()
  const { found } = await RaftStorage.open(options)
  assert.equal(found.entries.at(-1)?.index, 70)
})
