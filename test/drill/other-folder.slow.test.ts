// The data folder is copied, renamed, linked or deleted under `start`.

import assert from 'node:assert/strict'
import { mkdir, rename, rm, symlink, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { type Inventory, isLocal } from '../../common/operator/maintenance.ts'
import { StrangerAnswers } from '../../common/operator/strangers.ts'
import { maintenance as music } from '../../music-raft/operator/maintenance.ts'
import { maintenance as pictures } from '../../picture-2pc/operator/maintenance.ts'
import { eventually } from '../support/child.ts'
import { mountDisk, whyNoDisks } from '../support/disk-mount.ts'
import { filesBelow } from '../support/files-below.ts'
import { needsShell } from '../support/needs.ts'
import { MUSIC_NODES } from '../support/situations.ts'
import { copyDisk, emptyDisk } from './disks.ts'
import { untilIdle } from './idle.ts'
import { Installation } from './installation.ts'
import { inventoryOf } from './survey-check.ts'
import { missing, write } from './users.ts'

const CLUSTERS = ['2pc', 'raft'] as const
const NAMES = ['one', 'two', 'three']
const noDisks = (await whyNoDisks()) ?? false
// These tests share one installation, in this order.
let at: Installation

async function findingsIn(folder: string): Promise<string[]> {
  const { clusters } = await at.doctor('--verify', '--data', folder)
  return clusters.flatMap(({ findings }) => findings.map(({ code }) => code))
}

async function assertWhole(): Promise<void> {
  await eventually('both are healthy', async (see) => see(await at.doctor()).healthy)
  for (const cluster of CLUSTERS) assert.deepEqual(await missing(at, cluster, NAMES), [])
}

/** As a command in `folder` sees nodes that no `start` speaks for. */
function seenFrom(folder: string, inventory: Inventory): Inventory {
  const nodes = inventory.nodes.map((node) => ({
    ...node,
    env: { ...node.env, DATA_DIR: join(folder, node.name) },
  }))
  return { ...inventory, nodes }
}

describe('operator commands and the data folder that they act on', { skip: needsShell }, () => {
  before(async () => {
    at = await Installation.create()
    // An election would make the nodes write.
    Object.assign(at.settings, { ELECTION_TIMEOUT_MIN_MS: '5000', ELECTION_TIMEOUT_MAX_MS: '8000' })
    await at.start()
    for (const cluster of CLUSTERS) for (const name of NAMES) await write(at, cluster, name)
    await untilIdle(at)
  })
  after(() => at[Symbol.asyncDispose]())

  test('commands run on a copy of the data folder do not touch nodes running on the original, and print the original’s path', async () => {
    const copy = join(at.folder, 'copy')
    await copyDisk(at.data, copy)
    assert.deepEqual(await findingsIn(copy), ['other-data', 'other-data'])
    await at.succeed('backup', 'both.tar')
    for (const [cluster, half] of [
      ['raft', music],
      ['2pc', pictures],
    ] as const) {
      const inventory = seenFrom(copy, await inventoryOf(at, cluster))
      await assert.rejects(half.diagnose(inventory, { verify: true }), StrangerAnswers)
    }
    for (const words of [
      'doctor',
      'nodes',
      'nodes kill 1',
      'repair 1 --yes',
      'backup other.tar',
      'reset --cluster raft',
      'reset',
      'restore both.tar',
    ]) {
      const { text } = await at.run([...words.split(' '), '--data', copy])
      assert(text.includes(`It was started on ${at.data}.`), `${words}: ${text}`)
    }
    await assertWhole()
  })

  test('a symbolic link to the data folder is treated as that folder', async () => {
    await symlink(at.data, join(at.folder, 'link'))
    assert.match(
      await at.succeed('nodes', '--data', join(at.folder, 'link')),
      /raft-node1 +running/,
    )
    assert((await at.doctor('--data', join(at.folder, 'link'))).healthy)
  })

  test('if the data folder is renamed while nodes run, doctor advises a restart, and repair refuses and moves no file', async () => {
    const renamed = join(at.folder, 'renamed')
    const inventory = seenFrom(renamed, await inventoryOf(at, 'raft'))
    await untilIdle(at)
    await rename(at.data, renamed)
    assert.deepEqual(await findingsIn(renamed), ['folder-moved', 'folder-moved'])
    for (const node of ['raft-node1', 'grpc-node1']) {
      const { text } = await at.run(['repair', node, '--i-understand', '--data', renamed])
      assert.match(text, /needs a restart, and no repair/)
    }
    const files = filesBelow(renamed)
    const first = inventory.nodes.find(isLocal) ?? assert.fail()
    const { saveState } = await music.planRepair(inventory, first, { from: null })
    await assert.rejects(saveState ?? assert.fail(), /Nothing was set aside/)
    assert.deepEqual(filesBelow(renamed), files)
    await at.stop()
    await emptyDisk(at.data)
    await rename(renamed, at.data)
    await at.start()
    await assertWhole()
  })

  test('the doctor command reports a backup folder left over from an earlier repair only if it contains data', async () => {
    const kept = join(at.data, 'raft-node1/before-repair-1')
    await mkdir(join(kept, 'data-1'), { recursive: true })
    await writeFile(join(kept, 'current'), 'data-1')
    assert(!(await findingsIn(at.data)).includes('old-content'))
    await writeFile(join(kept, 'data-1/snapshot'), 'songs')
    assert((await findingsIn(at.data)).includes('old-content'))
  })

  test('restoring a backup and its --dry-run agree, to the megabyte, on whether the target disk is large enough', {
    skip: noDisks,
  }, async () => {
    for (const [cluster, tooFew] of [
      ['raft', 40],
      ['2pc', 4],
    ] as const) {
      for (const [megabytes, expected] of [
        [tooFew, 1],
        [tooFew + 1, 0],
      ] as const) {
        await using disk = await mountDisk(megabytes)
        await copyDisk(join(at.data, 'ports.json'), join(disk.path, 'ports.json'))
        for (const more of [['--dry-run'], []]) {
          const { code, text } = await at.run([
            'restore',
            'both.tar',
            '--cluster',
            cluster,
            '--data',
            disk.path,
            ...more,
          ])
          assert.equal(code, expected, text)
        }
        assert.doesNotMatch(Object.keys(filesBelow(disk.path)).join(), /spare/)
      }
    }
  })

  test('after data folders are deleted under running nodes, the repair command reports how many songs and pictures it can recover', async () => {
    await untilIdle(at)
    const lose = (node: string): Promise<void> => rm(join(at.data, node), { recursive: true })
    for (const node of MUSIC_NODES) await lose(node)
    assert.match(
      await at.succeed('repair', 'raft-node1', '--yes'),
      /raft-node1:\n {2}- Save the memory of .*\n {2}- Stop [\s\S]*now holds 3 tracks/,
    )
    await assertWhole()
    for (const node of ['grpc-node1', 'grpc-node2']) await lose(node)
    assert.match(
      await at.succeed('repair', 'grpc-node1', '--dry-run'),
      /Afterwards: .* 3 pictures\./,
    )
    await lose('grpc-node3')
    const said = await at.succeed('repair', 'grpc-node1', '--yes')
    assert.match(said, /Afterwards: .* 0 pictures, and the names of 3 whose files are lost/)
    assert.match(said, /now has 0 pictures/)
  })
})
