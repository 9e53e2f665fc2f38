import assert from 'node:assert/strict'
import { test } from 'node:test'
import { MemoryDisk } from '../../../common/record-log/test/memory-disk.ts'
import { RaftNode } from '../../raft/node.ts'
import { encodeEntry } from '../entry-codec.ts'
import { RaftStorage, type RecoveredState } from './raft-storage.ts'
import { configuration, metadata, positions, run, save } from './test/build.ts'

const open = (fileSystem: MemoryDisk) =>
  RaftStorage.open({ directory: '/disk', fileSystem, segmentBytes: 4096 })

function restarted(storage: RaftStorage, { hardState, entries }: RecoveredState): RaftNode {
  const { current: snapshot } = storage.snapshot
  return new RaftNode(
    { id: 1, random: () => 0, encodeEntry },
    { hardState, entries, snapshot, initialConfiguration: configuration },
  )
}

/** Writes what the core wants to save. Its messages do not matter here. */
async function pay(core: RaftNode, storage: RaftStorage): Promise<void> {
  for (let ready = core.ready(); ready !== null; ready = core.ready()) {
    if (ready.save === null) continue
    await storage.save([ready.save])
    core.step({ kind: 'saved', id: ready.save.id })
  }
}

/** A leader of term 3 sends a snapshot up to `index`, and the entry after it. */
async function install(disk: MemoryDisk, index: number, then = run(index + 1, index + 1, 3)) {
  const { storage } = await open(disk)
  const chunks = async function* () {
    yield Buffer.from('the state')
  }
  const announced = { ...metadata(index, Buffer.from('the state')), lastIncludedTerm: 3 }
  const snapshot = await storage.snapshot.receive(announced, chunks())
  const hardState = { currentTerm: 3, votedFor: null, recovering: 0 }
  await storage.save([save({ hardState, snapshot, discardLog: true, entries: then })])
  await storage.close()
}

/** The log of the node when the snapshot comes, and its last index. */
const beginnings = {
  'a log that ends before it': async () => {
    const disk = new MemoryDisk()
    const { storage } = await open(disk)
    const hardState = { currentTerm: 1, votedFor: 1, recovering: 0 }
    await storage.save([save({ hardState, entries: run(1, 4, 1) })])
    await storage.close()
    return { disk, lastIndex: 4 }
  },
  'an earlier snapshot and no entry': async () => {
    const disk = new MemoryDisk()
    await install(disk, 5, [])
    return { disk, lastIndex: 5 }
  },
}

const ends = {
  'power is cut': (disk: MemoryDisk) => disk.crash(),
  'power is cut, and some of what was not forced is there': (disk: MemoryDisk) => {
    let turn = 0
    return disk.crash(() => {
      turn += 1
      return turn % 3 === 0
    })
  },
  'the process is killed': (disk: MemoryDisk) => disk.kill(),
}

for (const [before, begin] of Object.entries(beginnings)) {
  for (const [what, left] of Object.entries(ends)) {
    test(`installing a snapshot over ${before} leaves a usable disk if, at any step, ${what}`, async () => {
      const begun = await begin()
      const seen = new Set<number>()
      for (let at = 1, isOver = false; !isOver; at += 1) {
        const disk = begun.disk.clone()
        let changes = 0
        disk.fault = ({ name }) => {
          if (name !== 'read') changes += 1
          return changes >= at ? 'crash' : undefined
        }
        isOver = await install(disk, 9).then(
          () => true,
          () => false,
        )
        const after = left(disk)
        const { storage: second, found } = await open(after)
        const core = restarted(second, found)
        await pay(core, second)
        const { lastIndex, currentTerm } = core.status()
        seen.add(lastIndex)
        assert(currentTerm >= (second.snapshot.current?.lastIncludedTerm ?? 0), `step ${at}`)
        // And it goes on from there, again and again.
        await second.save([save({ entries: run(lastIndex + 1, lastIndex + 2, 3) })])
        await second.close()
        const { storage: third, found: kept } = await open(after)
        const expected = positions(run(lastIndex + 1, lastIndex + 2, 3))
        assert.deepEqual(positions(kept.entries.slice(-2)), expected, `step ${at}`)
        await third.close()
      }
      assert.deepEqual([...seen], [begun.lastIndex, 9, 10])
    })
  }
}
