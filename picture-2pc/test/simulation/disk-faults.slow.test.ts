import { strict as assert } from 'node:assert'
import { describe, test } from 'node:test'
import { CorruptLog } from '../../../common/disk/storage-errors.ts'
import { Random } from '../../../lab/world/random.ts'
import { Disk } from './disk.ts'

interface Note {
  readonly type: 'start'
  readonly text: string
}

async function written(count: number, synced: number): Promise<Disk<Note, null>> {
  const disk = new Disk<Note, null>('a', () => undefined)
  await disk.open()
  for (const note of notes(synced)) {
    disk.append([note])
    await disk.sync()
  }
  disk.append(notes(count).slice(synced))
  return disk
}

function notes(count: number): Note[] {
  return Array.from({ length: count }, (_, index) => ({
    type: 'start',
    text: `${index}`.repeat(1 + index * 40),
  }))
}

describe('the simulated disk', () => {
  test('a crash of the simulated disk keeps all synced log records, and leaves a prefix of the unsynced ones', async () => {
    const found = new Set<number>()
    for (let seed = 1; seed <= 300; seed += 1) {
      const disk = await written(12, 4)
      const random = new Random(seed, 'tears')
      await disk.crash({ keeps: () => seed % 3, tears: true, cutsPower: true, random })
      const { records } = await disk.open()
      assert.deepEqual(records, notes(12).slice(0, records.length))
      found.add(records.length)
    }
    assert.deepEqual([...found].sort(), [12, 4, 5, 6])
  })

  test('with any byte of the simulated disk damaged, the log is read completely or rejected', async () => {
    let refused = 0
    for (let seed = 1; seed <= 500; seed += 1) {
      const disk = await written(12, 12)
      const random = new Random(seed, 'rot')
      await disk.crash({ keeps: () => 0, tears: false, cutsPower: false, random })
      assert.ok(disk.rot(random))
      try {
        assert.deepEqual((await disk.open()).records, notes(12))
      } catch (error) {
        if (!(error instanceof CorruptLog)) throw error
        refused += 1
        disk.repair()
        assert.deepEqual((await disk.open()).records, notes(12))
      }
    }
    assert.ok(refused > 400)
  })
})
