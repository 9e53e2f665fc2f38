// Each test does what a message says, with the commands that it prints.
import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { eventually } from '../support/child.ts'
import { MUSIC_NODES, PICTURE_NODES } from '../support/situations.ts'
import { blamesOnlyDisksOf, displace, follow } from './advice.ts'
import { Installation } from './installation.ts'
import { Operator } from './operator.ts'
import { missing, write } from './users.ts'

const CLUSTERS = ['2pc', 'raft'] as const
const ALL = [...PICTURE_NODES, ...MUSIC_NODES]

for (const accident of ['copied, deleted and linked', 'deleted'] as const) {
  test(`all folders are ${accident}: doctor blames only the disks, and backup saves what is left, which restores`, async () => {
    await using at = await Installation.create()
    await at.start()
    for (const cluster of CLUSTERS) await write(at, cluster, 'one')
    // The leader loses its folder last. On a busy machine it might otherwise hand over in between.
    await at.succeed('client', 'transfer', '--to', '5')
    await displace(at, ALL, accident)
    const hasPictures = accident !== 'deleted'
    await blamesOnlyDisksOf(at, ALL)
    const { code, text } = await at.run(['backup', 'saved'])
    assert.deepEqual(
      [code, existsSync(join(at.folder, 'saved'))],
      [hasPictures ? 0 : 1, hasPictures],
      text,
    )
    if (!hasPictures) await follow(at, text, 'to save only the music')
    await at.stop()

    await using other = await Installation.create()
    const saved = hasPictures ? CLUSTERS : (['raft'] as const)
    await other.succeed('restore', join(at.folder, 'saved'))
    await other.start(...saved)
    for (const cluster of saved) {
      // A node that runs may not be connected yet. A write commits only when all participants are.
      await write(other, cluster, 'two')
      assert.deepEqual(await missing(other, cluster, ['one', 'two']), [], cluster)
    }
  })
}

test('if the logs of most nodes are replaced by copies, the advice of doctor keeps what was acknowledged', async () => {
  await using at = await Installation.create()
  await at.start()
  for (const cluster of CLUSTERS) await write(at, cluster, 'one')
  await at.succeed('client', 'transfer', '--to', '1')
  const nodes = ['http-node1', 'grpc-node2', 'raft-node1', 'raft-node2', 'raft-node3']
  await displace(at, nodes, 'log replaced by its copy')
  await eventually(
    'the leader has handed over, and nobody gets a majority',
    async (see) => !/ leader /.test(see(await at.succeed('client', 'status'))),
  )
  await blamesOnlyDisksOf(at, nodes)
  assert.match(
    (await at.run(['backup', '--cluster', 'raft'])).text,
    /Do not stop them.*\n +\$ npm run repair /,
  )
  const operator = new Operator(at, '')
  await operator.heal()
  assert.deepEqual([...operator.accepted], [])
  for (const cluster of CLUSTERS) assert.deepEqual(await missing(at, cluster, ['one']), [])
})
