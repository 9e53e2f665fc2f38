// Without its identity, a participant cannot tell its orphans from the pictures of a lost checkpoint.
import assert from 'node:assert/strict'
import {
  cpSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { Installation } from '../../test/drill/installation.ts'
import { write } from '../../test/drill/users.ts'
import { eventually } from '../../test/support/child.ts'

const NODE = 'grpc-node1'

function diskOf(at: Installation) {
  const path = (name = '') => join(at.data, NODE, name)
  return {
    path,
    files: () => readdirSync(path('pictures')).length,
    leaveOrphan: () => writeFileSync(path('pictures/orphan'), 'half an upload'),
    /** As `cp -r` does, this gives each file a new time. */
    copy() {
      cpSync(path(), join(at.folder, 'copy'), { recursive: true })
      rmSync(path(), { recursive: true })
      renameSync(join(at.folder, 'copy'), path())
    },
    stop: () => at.succeed('nodes', 'stop', NODE),
    starts: async () => (await at.run(['nodes', 'start', NODE])).code === 0,
  }
}

test('a participant that has lost its identity starts if its log names all files, and removes later orphans', async () => {
  await using at = await Installation.create()
  const disk = diskOf(at)
  await at.start('2pc')
  await write(at, '2pc', 'picture')
  await disk.stop()
  rmSync(disk.path('identity.json'))
  assert.deepEqual([await disk.starts(), disk.files()], [true, 1])
  await disk.stop()
  disk.leaveOrphan()
  disk.copy()
  assert.deepEqual([await disk.starts(), disk.files()], [true, 1])
})

test('one that finds a file which its log does not name refuses and keeps it, until it is repaired', async () => {
  await using at = await Installation.create()
  const disk = diskOf(at)
  await at.start('2pc')
  await write(at, '2pc', 'picture')
  await disk.stop()
  rmSync(disk.path('identity.json'))
  disk.leaveOrphan()
  assert.deepEqual([await disk.starts(), disk.files()], [false, 2])
  await at.succeed('repair', NODE, '--yes')
  await eventually('it is healthy', async (see) => see(await at.doctor('--cluster', '2pc')).healthy)
})

test('one that has also lost its checkpoint refuses, and keeps its files, whatever their times are', async () => {
  await using at = await Installation.create()
  const disk = diskOf(at)
  await at.start('2pc')
  await write(at, '2pc', 'restored')
  await at.succeed('repair', NODE, '--from', 'grpc-node2', '--yes')
  await eventually('it is healthy', async (see) => see(await at.doctor('--cluster', '2pc')).healthy)
  const restored = readdirSync(disk.path('pictures'))
  for (const name of ['later', 'latest']) await write(at, '2pc', name)
  await disk.stop()
  for (const name of ['identity.json', 'checkpoint.json']) rmSync(disk.path(name))
  // A copy may write the files in any order.
  const rewrite = (order: (names: string[]) => string[]) => () => {
    for (const name of order(readdirSync(disk.path('pictures')))) {
      const path = disk.path(`pictures/${name}`)
      const later = Date.now() + 20
      while (Date.now() < later) writeFileSync(path, readFileSync(path))
    }
  }
  const orders = [0, 1, 2].map((by) =>
    rewrite((names) => [...names.slice(by), ...names.slice(0, by)]),
  )
  const wrongClock = () => {
    const tomorrow = new Date(Date.now() + 86_400_000)
    for (const name of restored) utimesSync(disk.path(`pictures/${name}`), tomorrow, tomorrow)
  }
  for (const change of [() => undefined, wrongClock, disk.leaveOrphan, ...orders]) {
    change()
    const before = disk.files()
    assert.deepEqual([await disk.starts(), disk.files()], [false, before])
  }
  assert.match(readFileSync(join(at.data, 'logs', `${NODE}.log`), 'utf8'), /its checkpoint is gone/)
})
