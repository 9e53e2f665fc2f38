import assert from 'node:assert/strict'
import { join } from 'node:path'
import { test } from 'node:test'
import { DiskFull } from '../../common/disk/storage-errors.ts'
import { type Fault, MemoryDisk } from '../../common/record-log/test/memory-disk.ts'
import { seeded } from '../raft/test/random.ts'
import { dataFolder } from '../shell/storage/data-folder.ts'
import { recoverDirectory } from './command.ts'
import { readSurvivor } from './survivor.ts'
import { configOf, OLD_CLUSTER, oldDisk, SEGMENT_BYTES } from './test/disks.ts'

const DIRECTORY = '/no-such-place/data'
const config = configOf(DIRECTORY)
const order = { understood: true, despiteLostDisk: false }

const recoverOn = (fileSystem: MemoryDisk, uuid = 'new') =>
  recoverDirectory(DIRECTORY, config, order, {
    fileSystem,
    segmentBytes: SEGMENT_BYTES,
    out: () => undefined,
    uuid: () => uuid,
  })

/** The process dies in the step with this number. Only steps that change something count. */
function dieAt(disk: MemoryDisk, step: number): void {
  let changes = 0
  disk.fault = ({ name }): Fault => {
    if (name !== 'read') changes += 1
    return changes >= step ? 'crash' : undefined
  }
}

/** What a node finds when it starts with this disk. */
async function started(disk: MemoryDisk) {
  const found = await readSurvivor(await dataFolder(DIRECTORY, disk), config, disk)
  assert(found !== null)
  const { clusterId, machine, last, configuration } = found
  return { clusterId, hash: machine.stateHash(), last, voters: configuration.voters.length }
}

/** All files of a disk, without the LOCK. */
const contents = (disk: MemoryDisk, folder: string) =>
  disk.paths
    .filter((path) => path.startsWith(`${folder}/`))
    .map((path) => [path.slice(folder.length), disk.bytes(path).toString('latin1')])

async function oldOne() {
  const disk = new MemoryDisk()
  const { machine } = await oldDisk(DIRECTORY, { fileSystem: disk, snapshotAt: 5 })
  const whole = disk.clone()
  const last = { index: 13, term: 3 }
  const hash = machine.stateHash()
  return {
    whole,
    old: { clusterId: OLD_CLUSTER, hash, last, voters: 5 },
    recovered: { clusterId: 'new', hash, last, voters: 1 },
  }
}

const leftovers = {
  'a kill': (disk: MemoryDisk) => disk.kill(),
  'a power cut that loses what was not forced': (disk: MemoryDisk) => disk.crash(),
  'a power cut that loses some of it': (disk: MemoryDisk, random: () => number) =>
    disk.crash(() => random() < 0.5),
}

for (const [what, left] of Object.entries(leftovers)) {
  test(`forced recovery: after ${what} at any step, the disk has the complete old data or the complete new data`, async () => {
    const { whole, old, recovered } = await oldOne()
    const random = seeded(7)
    const seen = { old: 0, new: 0 }
    for (let step = 1, over = false; !over; step += 1) {
      const disk = whole.clone()
      dieAt(disk, step)
      over = await recoverOn(disk).then(
        () => true,
        () => false,
      )
      const remains = left(disk, random)
      const found = await started(remains)
      assert.deepEqual(found, found.clusterId === 'new' ? recovered : old, `step ${step}`)
      seen[found.clusterId === 'new' ? 'new' : 'old'] += 1
      // Runs it again, this time to the end.
      await recoverOn(remains)
      assert.deepEqual(await started(remains), recovered, `step ${step}, again`)
      const kept = join(DIRECTORY, 'data-1')
      assert.deepEqual(contents(remains, kept), contents(whole, kept), `step ${step}, kept`)
    }
    assert(seen.old > 10 && seen.new > 0, `old ${seen.old}, new ${seen.new}`)
  })
}

test('on a full disk, forced recovery fails with a reason and changes nothing', async () => {
  const { whole, old, recovered } = await oldOne()
  const size = whole.paths.reduce((sum, path) => sum + whole.bytes(path).byteLength, 0)
  const full = whole.clone()
  full.limit = size + 100
  await assert.rejects(recoverOn(full), DiskFull)
  assert.deepEqual(await started(full), old)
  full.limit = size * 4
  await recoverOn(full)
  assert.deepEqual(await started(full), recovered)
})
